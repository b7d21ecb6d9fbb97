// Measures how much of a block has arrived in parts (docs/reference/protocol.md#block-parts). Each position counts
// once, so a block makes progress at most once for each BLOCK_PART_BYTES of its size.

import { BLOCK_PART_BYTES } from "@timecoin/protocol/types/limits";
import type { PartialBlock } from "./partial-block.ts";

export class Delivery {
  readonly #positions = new Set<number>();
  #sizeBytes = 0;

  /** Counts a part that `body` has accepted. True if the total has passed another BLOCK_PART_BYTES. */
  add(body: Pick<PartialBlock, "sizeBytesAt">, indices: readonly number[]): boolean {
    const partsBefore = Math.floor(this.#sizeBytes / BLOCK_PART_BYTES);
    for (const index of indices) {
      if (!this.#positions.has(index)) this.#sizeBytes += body.sizeBytesAt(index);
      this.#positions.add(index);
    }
    return this.#sizeBytes >= (partsBefore + 1) * BLOCK_PART_BYTES;
  }
}
