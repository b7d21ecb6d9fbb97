// Splits the transactions of a proposed block into parts (docs/reference/protocol.md#block-parts). A receiver cannot
// tell one large frame that is slow from one that is withheld. Parts show it that the block is arriving.

import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import type { Block, Transaction } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import { BLOCK_PART_BYTES } from "@timecoin/protocol/types/limits";
import type { MessageOf } from "../feature.ts";

/** The transactions at these ascending positions. Each part but the last has at least BLOCK_PART_BYTES. */
export function partsOf(
  block: Block,
  positions: Iterable<number> = block.transactions.keys(),
): readonly MessageOf<"blockPart">[] {
  const { height, txRoot } = block.header;
  const parts: MessageOf<"blockPart">[] = [];
  let indices: number[] = [];
  let transactions: Transaction[] = [];
  let sizeBytes = Infinity;
  for (const index of positions) {
    const tx = block.transactions[index];
    invariant(tx !== undefined, "a part has only transactions of its block");
    if (sizeBytes >= BLOCK_PART_BYTES) {
      [indices, transactions, sizeBytes] = [[], [], 0];
      parts.push({ type: "blockPart", height, txRoot, indices, transactions });
    }
    indices.push(index);
    transactions.push(tx);
    sizeBytes += transactionSizeBytes(tx);
  }
  return parts;
}
