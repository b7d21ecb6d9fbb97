// The topic `transaction`: one event, when the transaction is final or if it is already.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import type { CertifiedBlock, HashHex } from "@timecoin/protocol/types/chain";
import type { EventOf } from "@timecoin/sdk/node/subscription-schema";
import { finalHeightOf, missingTransaction } from "../missing-transaction.ts";
import type { NodeApi } from "../node-api.ts";
import type { Feed, Pulled } from "./feed.ts";

export class TransactionFeed implements Feed {
  readonly topic = "transaction";
  readonly close: () => void;
  readonly #api: NodeApi;
  readonly #txid: HashHex;
  #next: Pulled = "load";

  constructor(api: NodeApi, txid: HashHex) {
    this.#api = api;
    this.#txid = txid;
    this.close = api.onFinal(txid, ({ certified }) => this.#foundIn(certified));
  }

  pull(): Pulled {
    const next = this.#next;
    if (typeof next === "object") this.#next = "over";
    return next;
  }

  /** @throws CodedError HISTORY_INCOMPLETE if it is final in a block whose header is pruned or lost. */
  load(): void {
    if (this.#next !== "load") return;
    this.#next = "wait";
    const txid = fromHex(this.#txid, 32);
    const height = finalHeightOf(this.#api, txid);
    if (height === undefined) return;
    const certified = this.#api.store.header(height);
    if (certified === undefined) throw missingTransaction(this.#api, txid);
    this.#foundIn(certified);
  }

  #foundIn({ certificate: { height, blockHash } }: Pick<CertifiedBlock, "certificate">): void {
    if (this.#next === "over") return;
    const event: EventOf<"transaction"> = { txid: this.#txid, height, blockhash: toHex(blockHash) };
    this.#next = { data: JSON.stringify(event) };
  }
}
