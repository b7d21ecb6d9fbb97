// Epochs: 60 heights in which one seed orders the leaders. Heights 1 to 60 are epoch 0; the seed of epoch e is
// the hash of the last block of epoch e - 2 (docs/reference/protocol.md#leaders).

import type { Height } from "../types/chain.ts";

export const EPOCH_BLOCKS = 60;

export const beginsEpoch = (height: Height): boolean => height % EPOCH_BLOCKS === 1;

/**
 * The first height at which a validator registered in block `height` may lead: the start of the first epoch whose seed
 * is the hash of a later block. Otherwise it could try keys until it gets the leader slot that it wants.
 */
export const leadsFrom = (height: Height): Height =>
  EPOCH_BLOCKS * (Math.floor(height / EPOCH_BLOCKS) + 2) + 1;

/** The heights for which leadsFrom() returns `leadHeight`. */
export const registrationHeightsOf = (leadHeight: Height): { first: Height; last: Height } => ({
  first: Math.max(1, leadHeight - 1 - 2 * EPOCH_BLOCKS),
  last: leadHeight - 2 - EPOCH_BLOCKS,
});
