// The fault `rpc`: once the node has a payment, it runs each request, and closes the connection instead of responding.
// So a payer gets as far as its submission, and then cannot learn the result from this node.

import type { RequestListener } from "node:http";
import type { SpecOf } from "@timecoin/chaos/plan/fault-spec";
import type { NodeApi } from "../rpc/node-api.ts";
import type { Hits } from "./hits.ts";

export type PaymentSource = Pick<NodeApi, "mempool" | "store" | "onCommit">;

export class LostResponses {
  readonly #hits: Hits;
  #specs: readonly SpecOf<"rpc">[] = [];
  /** Since the fault began. */
  #hasHadPayment = false;

  constructor(hits: Hits) {
    this.#hits = hits;
  }

  follow(specs: readonly SpecOf<"rpc">[]): void {
    this.#specs = specs;
    if (specs.length === 0) this.#hasHadPayment = false;
  }

  around(app: RequestListener, { mempool, store, onCommit }: PaymentSource): RequestListener {
    onCommit((height) => {
      if (this.#specs.length === 0) return;
      this.#hasHadPayment ||= (store.block(height)?.block.transactions.length ?? 0) > 0;
    });
    const isLost = (): boolean =>
      this.#specs.length > 0 && (this.#hasHadPayment ||= mempool.size > 0);
    return (request, response) => {
      if (this.#specs.length > 0 && request.method === "POST") {
        const end = response.end.bind(response);
        response.end = (body?: unknown) => {
          if (!isLost()) return end(body);
          this.#hits.add(this.#specs);
          return response.destroy();
        };
      }
      app(request, response);
    };
  }
}
