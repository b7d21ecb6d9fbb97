// The witness ids of transactions in valid blocks that are not decided yet. If the round fails, the transactions come
// back in another proposal or through the mempool, and their signatures are not verified again.
//
// Bounds: MAX_UNDECIDED ids, the oldest dropped first, each for KEEP_BLOCKS. A dropped id only costs a verification.

import type { HashHex, Height } from "@timecoin/protocol/types/chain";
import { MAX_BLOCK_TXS } from "@timecoin/protocol/types/limits";

/** Four full blocks; about 2.5 MB. */
export const MAX_UNDECIDED = 4 * MAX_BLOCK_TXS;
export const KEEP_BLOCKS = 32;

export class UndecidedPayments {
  /** The height of the first block that had it, the oldest first. */
  readonly #heights = new Map<HashHex, Height>();

  has(witnessId: HashHex): boolean {
    return this.#heights.has(witnessId);
  }

  /** A block of `height` with these transactions is valid, so all their signatures are. */
  validated(witnessIds: readonly HashHex[], height: Height): void {
    for (const id of witnessIds) if (!this.#heights.has(id)) this.#heights.set(id, height);
    this.#trim(height);
  }

  committed(witnessIds: readonly HashHex[], height: Height): void {
    for (const id of witnessIds) this.#heights.delete(id);
    this.#trim(height);
  }

  #trim(height: Height): void {
    for (const [id, firstHeight] of this.#heights) {
      if (this.#heights.size <= MAX_UNDECIDED && firstHeight + KEEP_BLOCKS > height) return;
      this.#heights.delete(id);
    }
  }
}
