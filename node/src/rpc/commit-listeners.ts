// Who is notified of commits: of each one, or of the one that makes a given transaction or payment final. A
// commit costs two lookups for each of its transactions, however many calls wait. The RPC's limit on
// waiting calls bounds the number of listeners.

import { toHex } from "@timecoin/protocol/codec/hex";
import { outPointKey } from "@timecoin/protocol/codec/out-point";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import type { CertifiedBlock, HashHex, Height, OutPoint } from "@timecoin/protocol/types/chain";

/** Where a final transaction is. */
export interface Inclusion {
  readonly certified: CertifiedBlock;
  readonly index: number;
}

type CommitListener = (height: Height, certified: CertifiedBlock) => void;

type InclusionListener = (inclusion: Inclusion) => void;

function listen(
  all: Map<string, Set<InclusionListener>>,
  key: string,
  listener: InclusionListener,
): () => void {
  const listeners = all.get(key) ?? new Set();
  all.set(key, listeners.add(listener));
  return () => {
    if (listeners.delete(listener) && listeners.size === 0) all.delete(key);
  };
}

export class CommitListeners {
  readonly #ofAll = new Set<CommitListener>();
  readonly #byTxid = new Map<HashHex, Set<InclusionListener>>();
  readonly #byMarker = new Map<string, Set<InclusionListener>>();

  /** Listeners of all commits, plus awaited transactions and payments. */
  get size(): number {
    return this.#ofAll.size + this.#byTxid.size + this.#byMarker.size;
  }

  /** Returns the function that unsubscribes. */
  onCommit(listener: CommitListener): () => void {
    this.#ofAll.add(listener);
    return () => this.#ofAll.delete(listener);
  }

  /** Returns the function that unsubscribes. */
  onFinal(txid: HashHex, listener: InclusionListener): () => void {
    return listen(this.#byTxid, txid, listener);
  }

  /** The same for any transaction of the payment with this marker. */
  onPaid(marker: OutPoint, listener: InclusionListener): () => void {
    return listen(this.#byMarker, outPointKey(marker), listener);
  }

  /** @param txids of the block's transactions, in order. */
  notify(certified: CertifiedBlock, txids: readonly Uint8Array[]): void {
    for (const [index, txid] of txids.entries()) {
      if (this.#byTxid.size === 0) break;
      for (const listener of this.#byTxid.get(toHex(txid)) ?? []) listener({ certified, index });
    }
    for (const [index, tx] of certified.block.transactions.entries()) {
      if (this.#byMarker.size === 0) break;
      const { marker } = idsOf(tx);
      const listeners = marker && this.#byMarker.get(outPointKey(marker));
      for (const listener of listeners ?? []) listener({ certified, index });
    }
    for (const listener of this.#ofAll) listener(certified.block.header.height, certified);
  }
}
