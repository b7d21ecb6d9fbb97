// The time that a validator set needs to exchange frames (docs/design/consensus.md#large-sets). When each of n validators
// sends a few frames to each other one, the work of a node grows with n. Validators that share a core also wait for each
// other's work. A node that reacts sooner with still more frames keeps the network overloaded permanently.

import type { GenesisProfile } from "@timecoin/protocol/genesis";
import { FAST_VALIDATORS } from "@timecoin/protocol/types/limits";

/** From this size on, `voteRelay: auto` relays if links are fast. */
export const RELAY_VALIDATORS = 10;
/** The CPU time that a node is granted for the frames of one link. */
const MS_PER_LINK = 2;
/** The smallest machine on which a whole test network must run without a setting. */
const TEST_MACHINE_CORES = 2;
/** The exchange of 100 validators on two cores. Above that size, the limit grows only with the set. */
const MAX_MS = 10_000;
const MAX_MS_PER_VALIDATOR = 100;

interface Sized {
  readonly length: number;
}

export interface CoreSharing {
  /** How many validators share one CPU core. Undefined if the whole set shares TEST_MACHINE_CORES. */
  readonly validatorsPerCore?: number | undefined;
}

/** Applies the default of `consensus.validatorsPerCore`: only Mainnet validators have cores of their own. */
export const coreSharingOf = (profile: GenesisProfile, configured: CoreSharing): CoreSharing => ({
  validatorsPerCore: configured.validatorsPerCore ?? (profile === "Mainnet" ? 1 : undefined),
});

export const isLargeSet = ({ length }: Sized): boolean => length > FAST_VALIDATORS;

export const isLargeOnSharedCores = (set: Sized, { validatorsPerCore }: CoreSharing): boolean =>
  isLargeSet(set) && validatorsPerCore !== 1;

/** The time that is granted to one exchange. For 50 validators it is 100 ms with a core each, and 2.5 s on two cores. */
export function allToAllMs({ length }: Sized, sharing: CoreSharing): number {
  const { validatorsPerCore = length / TEST_MACHINE_CORES } = sharing;
  const maxMs = Math.max(MAX_MS, MAX_MS_PER_VALIDATOR * length);
  return Math.min(maxMs, MS_PER_LINK * length * validatorsPerCore);
}

/** After this long without a frame a link counts as silent, and no further link is expected. */
export const quietMs = (set: Sized, sharing: CoreSharing): number => 4 * allToAllMs(set, sharing);

/**
 * The time between two dials of a large set's validator: 30 ms with a core each, and 1.5 s for 100 on two cores.
 * On a crowded machine, a new link costs its two ends about 30 ms of CPU time.
 */
export const dialIntervalMs = (set: Sized, sharing: CoreSharing): number =>
  (15 * allToAllMs(set, sharing)) / set.length;
