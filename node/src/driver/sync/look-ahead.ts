// Announces fetched blocks to the verify threads before their turn, so the threads keep working while this thread
// executes and writes the blocks before them (docs/design/performance.md#threads). An announcement changes no result.
//
// Bound: MAX_SIGNATURES beyond the last executed block, plus one block. These blocks are not verified yet, so only an
// executed block makes room for more.

import { countsOf } from "@timecoin/protocol/codec/transaction";
import type { Block, Height } from "@timecoin/protocol/types/chain";
import type { BlockSync } from "./block-sync.ts";

/** A quarter of the threads' queue, and more than they verify during one write. */
export const MAX_SIGNATURES = 2_048;

export interface LookAheadOptions {
  readonly sync: Pick<BlockSync, "waitingAt">;
  readonly chain: { verifyAhead(block: Block): void };
}

export class LookAhead {
  readonly #options: LookAheadOptions;
  /** The announced blocks that are not executed yet, without a gap. */
  readonly #announced: { readonly height: Height; readonly signatures: number }[] = [];
  #signatures = 0;

  constructor(options: LookAheadOptions) {
    this.#options = options;
  }

  /** The block of `height` is executed. */
  executed(height: Height): void {
    const { sync, chain } = this.#options;
    while ((this.#announced[0]?.height ?? Infinity) <= height)
      this.#signatures -= this.#announced.shift()?.signatures ?? 0;
    while (this.#signatures < MAX_SIGNATURES) {
      const next = height + this.#announced.length + 1;
      const block = sync.waitingAt(next)?.block;
      if (block === undefined) return;
      const signatures = block.transactions.reduce((sum, tx) => sum + countsOf(tx).witnesses, 0);
      this.#announced.push({ height: next, signatures });
      this.#signatures += signatures;
      chain.verifyAhead(block);
    }
  }
}
