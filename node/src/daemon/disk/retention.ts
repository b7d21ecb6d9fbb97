// What a node that prunes must keep. Whole blocks follow store.retainBlocks. Headers and certificates stay for the
// evidence age, in blocks and in time. That covers the trust period of light clients, which is two thirds of it. The
// validators of those heights are part of the state.

import { oldestEvidenceHeight } from "@timecoin/protocol/ledger/horizons";
import type { LedgerParams } from "@timecoin/protocol/ledger/params";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import type { Bases } from "../../adapters/level-store/pruning.ts";

export type Retention = Pick<NodeConfig["store"], "retainBlocks" | "keepHeaders">;

/**
 * The lowest heights to keep. Those below 1 keep all.
 * @param archivedHeight no block above it is pruned.
 */
export function basesToKeep(
  { height, validatorState }: ChainHead,
  { retainBlocks, keepHeaders }: Retention,
  parameters: Pick<LedgerParams, "maxEvidenceAgeBlocks">,
  archivedHeight = Number.POSITIVE_INFINITY,
): Bases {
  const base = retainBlocks === 0 ? 1 : Math.min(height - retainBlocks, archivedHeight) + 1;
  const needed = keepHeaders ? oldestEvidenceHeight(validatorState, height, parameters) : base;
  return { base, headerBase: Math.min(base, needed) };
}
