// Who is notified of commits: of each one, or of the one that makes a given transaction final. A
// commit costs one lookup for each of its transactions, however many calls wait. The RPC's limit on
// waiting calls bounds the number of listeners.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { CertifiedBlock, HashHex, Height } from "@timecoin/protocol/types/chain";

/** Where a final transaction is. */
export interface Inclusion {
  readonly certified: CertifiedBlock;
  readonly index: number;
}

type CommitListener = (height: Height, certified: CertifiedBlock) => void;

export class CommitListeners {
  readonly #ofAll = new Set<CommitListener>();
  readonly #byTxid = new Map<HashHex, Set<(inclusion: Inclusion) => void>>();

  /** Listeners of all commits, plus awaited transactions. */
  get size(): number {
    return this.#ofAll.size + this.#byTxid.size;
  }

  /** Returns the function that unsubscribes. */
  onCommit(listener: CommitListener): () => void {
    this.#ofAll.add(listener);
    return () => this.#ofAll.delete(listener);
  }

  /** Returns the function that unsubscribes. */
  onFinal(txid: HashHex, listener: (inclusion: Inclusion) => void): () => void {
    const listeners = this.#byTxid.get(txid) ?? new Set();
    this.#byTxid.set(txid, listeners.add(listener));
    return () => {
      if (listeners.delete(listener) && listeners.size === 0) this.#byTxid.delete(txid);
    };
  }

  /** @param txids of the block's transactions, in order. */
  notify(certified: CertifiedBlock, txids: readonly Uint8Array[]): void {
    for (const [index, txid] of txids.entries()) {
      if (this.#byTxid.size === 0) break;
      for (const listener of this.#byTxid.get(toHex(txid)) ?? []) listener({ certified, index });
    }
    for (const listener of this.#ofAll) listener(certified.block.header.height, certified);
  }
}
