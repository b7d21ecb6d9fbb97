// Checks which blocks a node keeps: its retention, the blocks of the snapshots that it offers, and during a catch-up
// little more. The limits are stated here, and not imported: the product's may be the bug.

import type { Height } from "@timecoin/protocol/types/chain";
import type { PruningStore } from "../world/pruning-store.ts";

/** The blocks below a snapshot, and one write that pruning has not followed yet. */
const EXTRA_BLOCKS = 100 + 64;

export interface KeptBlocks {
  readonly store: PruningStore;
  /** 0 keeps all. */
  readonly retainBlocks: number;
  /** The lowest block that the node had at its start. */
  readonly firstBase: Height;
  readonly isCatchingUp: boolean;
}

export function retentionFault(kept: KeptBlocks): string | undefined {
  const { store, retainBlocks, firstBase, isCatchingUp } = kept;
  const base = store.base();
  const count = (store.head()?.height ?? 0) - base + 1;
  const wanted = retainBlocks === 0 ? Infinity : retainBlocks;
  if (base > (store.snapshots.oldestHeight ?? Infinity))
    return "offers a snapshot without its block";
  if (count < wanted && base > firstBase) return `keeps only ${count} blocks`;
  if (isCatchingUp && count > wanted + EXTRA_BLOCKS)
    return `keeps ${count} blocks in a catch-up, with a retention of ${wanted}`;
  return undefined;
}
