// Transactions that have expired, or have lost to another transaction of their payment. That can happen to thousands at
// once, and costs their sender nothing. Peers penalize a node that announces a transaction and does not deliver it, or
// delivers one whose parent is missing. So a node still delivers these, and excuses their children.
//
// Bounds: MAX_LAPSED txids and MAX_LAPSED_BYTES of transactions, the oldest dropped first, each for KEEP_BLOCKS.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { IdentifiedTx } from "@timecoin/protocol/ledger/validate-transaction";
import type { HashHex, Transaction } from "@timecoin/protocol/types/chain";

const MAX_LAPSED = 20_000;
const MAX_LAPSED_BYTES = 16 * 1024 * 1024;
const KEEP_BLOCKS = 600;

export type Deliverable = Pick<IdentifiedTx, "tx" | "sizeBytes">;

export class LapsedTransactions {
  /** By txid, the oldest first. The witness id is set if the transaction is kept. */
  readonly #txids = new Map<HashHex, { readonly untilBlock: number; readonly id?: HashHex }>();
  readonly #kept = new Map<HashHex, Deliverable>();
  #sizeBytes = 0;
  #blocks = 0;

  /** The transaction has left this node's mempool. */
  keep({ tx, id, txidHex, sizeBytes }: IdentifiedTx): void {
    this.#forget(txidHex);
    this.#txids.set(txidHex, { untilBlock: this.#blocks + KEEP_BLOCKS, id });
    this.#kept.set(id, { tx, sizeBytes });
    this.#sizeBytes += sizeBytes;
    this.#trim();
  }

  /** The transaction had lapsed when it arrived. It is not verified, so it is not delivered. */
  note(txid: HashHex): void {
    if (this.#txids.has(txid)) return;
    this.#txids.set(txid, { untilBlock: this.#blocks + KEEP_BLOCKS });
    this.#trim();
  }

  get(witnessId: HashHex): Deliverable | undefined {
    return this.#kept.get(witnessId);
  }

  hasParentOf({ body }: Transaction): boolean {
    return this.#txids.size > 0 && body.inputs.some(({ txid }) => this.#txids.has(toHex(txid)));
  }

  committed(): void {
    this.#blocks++;
    this.#trim();
  }

  #trim(): void {
    for (const [txid, { untilBlock }] of this.#txids) {
      const fits = this.#txids.size <= MAX_LAPSED && this.#sizeBytes <= MAX_LAPSED_BYTES;
      if (fits && untilBlock > this.#blocks) return;
      this.#forget(txid);
    }
  }

  #forget(txid: HashHex): void {
    const id = this.#txids.get(txid)?.id;
    this.#txids.delete(txid);
    if (id === undefined) return;
    this.#sizeBytes -= this.#kept.get(id)?.sizeBytes ?? 0;
    this.#kept.delete(id);
  }
}
