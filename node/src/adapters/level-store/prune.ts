// Prunes the oldest blocks and their index entries, in small batches.

import { storedBlockOf } from "@timecoin/protocol/crypto/ids";
import type { Height } from "@timecoin/protocol/types/chain";
import { type LevelDatabase, readBlock } from "./reads.ts";
import { KEYS } from "./records.ts";
import { blockDeletes, putBase, type Write } from "./writes.ts";

/** Per batch, so that pruning does not delay the next commit. */
const MAX_BLOCKS = 32;
const MAX_TXS = 500;

/** One batch that prunes blocks from `base` up to below `height`, and the new base. */
export function dropLowest(
  db: LevelDatabase,
  base: Height,
  height: Height,
): { readonly base: Height; readonly writes: Write[] } {
  const writes: Write[] = [];
  let txs = 0;
  let next = base;
  while (next < height && next - base < MAX_BLOCKS && txs < MAX_TXS) {
    const certified = readBlock(db, next);
    if (certified === undefined) {
      // A hole: its index entries stay, and point below the base.
      writes.push({ type: "del", key: KEYS.block(next) });
    } else {
      writes.push(...blockDeletes(storedBlockOf(certified)));
      txs += certified.block.transactions.length;
    }
    next++;
  }
  writes.push(putBase(next));
  return { base: next, writes };
}
