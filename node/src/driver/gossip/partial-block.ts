// The transactions of a compact proposal that this node holds so far. The witness ids match the signed header, so each
// transaction can be verified as soon as it arrives.
//
// Bound: the transactions of a frame share its memory. They are kept that way only if all of them are new, so a peer
// that repeats positions cannot make one transaction hold a whole frame.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { detached, ParsedTransaction } from "@timecoin/protocol/codec/transaction";
import { witnessIdOf } from "@timecoin/protocol/crypto/ids";
import { identify } from "@timecoin/protocol/ledger/validate-transaction";
import type { Transaction } from "@timecoin/protocol/types/chain";
import type { TxPool } from "../transactions/waiting-transactions.ts";

type Pool = Pick<TxPool, "get" | "verifyAhead">;

export class PartialBlock {
  readonly #pool: Pool;
  readonly #witnessIds: readonly Uint8Array[];
  readonly #held: (Transaction | undefined)[];
  /** By position: whether a peer has delivered it, even if the pool had filled it. */
  readonly #isDelivered: boolean[];
  #heldCount = 0;
  #heldBytes = 0;

  constructor(witnessIds: readonly Uint8Array[], pool: Pool) {
    this.#pool = pool;
    this.#witnessIds = witnessIds;
    this.#held = witnessIds.map(() => undefined);
    this.#isDelivered = witnessIds.map(() => false);
    witnessIds.forEach((id, index) => {
      const entry = pool.get(toHex(id));
      if (entry !== undefined) this.#hold(index, entry.tx);
    });
  }

  get isComplete(): boolean {
    return this.#heldCount === this.#held.length;
  }

  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** The size of the transaction at this position; 0 if it is missing. */
  sizeBytesAt(index: number): number {
    const tx = this.#held[index];
    return tx === undefined ? 0 : transactionSizeBytes(tx);
  }

  /** The positions without a transaction, ascending. */
  missing(): readonly number[] {
    return [...this.#held.keys()].filter((index) => this.#held[index] === undefined);
  }

  transactions(): readonly Transaction[] {
    return this.#held.filter((tx) => tx !== undefined);
  }

  /**
   * Adds the transactions for these positions, unless they are not the block's: then it returns false. A position that
   * was delivered before is not checked again.
   */
  add(indices: readonly number[], transactions: readonly Transaction[]): boolean {
    if (indices.length !== transactions.length) return false;
    const fresh = transactions
      .map((tx, i) => ({ tx, index: indices[i] ?? -1 }))
      .filter(({ index }) => this.#isDelivered[index] !== true);
    if (!fresh.every(({ tx, index }) => this.#belongsAt(index, tx))) return false;
    const isAllNew = fresh.length === transactions.length;
    const gained: Transaction[] = [];
    for (const { tx, index } of fresh) {
      this.#isDelivered[index] = true;
      if (this.#held[index] !== undefined) continue;
      this.#hold(index, isAllNew ? tx : detached(tx));
      gained.push(tx);
    }
    // The workers verify while the other parts arrive, which takes 4 % of a payment off the main thread on loopback.
    // The ledger announces a complete block itself.
    if (!this.isComplete) this.#pool.verifyAhead?.(gained.map((tx) => identify(tx)));
    return true;
  }

  #belongsAt(index: number, tx: Transaction): boolean {
    const held = this.#held[index];
    // Comparing a payment with the pool's copy costs a tenth of computing its ids.
    if (held instanceof ParsedTransaction && tx instanceof ParsedTransaction)
      return equalBytes(held.bytes, tx.bytes);
    const id = this.#witnessIds[index];
    return id !== undefined && equalBytes(witnessIdOf(tx), id);
  }

  #hold(index: number, tx: Transaction): void {
    this.#held[index] = tx;
    this.#heldCount++;
    this.#heldBytes += transactionSizeBytes(tx);
  }
}
