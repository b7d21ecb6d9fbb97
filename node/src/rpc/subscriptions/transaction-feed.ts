// The topic `transaction`: one event, when the transaction is final or if it is already.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import type { CertifiedBlock, HashHex } from "@timecoin/protocol/types/chain";
import type { EventOf } from "@timecoin/sdk/node/subscription-schema";
import type { NodeApi } from "../node-api.ts";
import { storedBlock } from "../stored-block.ts";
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

  load(): void {
    if (this.#next !== "load") return;
    this.#next = "wait";
    const location = this.#api.store.transaction(fromHex(this.#txid, 32));
    const certified = location && storedBlock(this.#api, location.height);
    if (certified !== undefined) this.#foundIn(certified);
  }

  #foundIn({ certificate: { height, blockHash } }: CertifiedBlock): void {
    if (this.#next === "over") return;
    const event: EventOf<"transaction"> = { txid: this.#txid, height, blockhash: toHex(blockHash) };
    this.#next = { data: JSON.stringify(event) };
  }
}
