// Admission rules for membership requests in the mempool (docs/reference/protocol.md#membership). A block takes one
// request per key, so only one per key may wait. Otherwise one key could fill the mempool and every leader's
// selection with requests that never pay a fee. A request that the next block would refuse is removed at once, on
// every node.
//
// Bound: two keys per pending request.

import { toHex } from "@timecoin/protocol/codec/hex";
import { refuseRequest } from "@timecoin/protocol/ledger/block-members";
import { requestIn } from "@timecoin/protocol/ledger/member-proofs";
import type { LedgerParams } from "@timecoin/protocol/ledger/params";
import { checkPaymentId, type IdentifiedTx } from "@timecoin/protocol/ledger/validate-transaction";
import type { HashHex } from "@timecoin/protocol/types/chain";
import type { MemberRequest } from "@timecoin/protocol/types/member-request";
import type { Mempool } from "../../mempool/mempool.ts";
import type { MempoolEntry } from "../../mempool/rate-order.ts";
import type { Store } from "../../ports.ts";
import type { AdmittedMembers } from "./admitted-members.ts";

export interface WaitingRequestsOptions {
  readonly mempool: Pick<Mempool, "get" | "getByPayment" | "has" | "remove">;
  readonly store: Pick<Store, "head" | "utxo">;
  readonly params: LedgerParams;
  readonly members: Pick<AdmittedMembers, "refuse">;
}

function keysOf(request: MemberRequest): HashHex[] {
  const { publicKey } = request;
  // A report has a slot of its own, or the culprit could keep it out with requests.
  if (request.kind === "report") return [`report ${toHex(publicKey)}`];
  if (request.kind === "register") return [publicKey, request.nodeKey].map(toHex);
  return (request.kind === "rotate" ? [publicKey, request.newKey] : [publicKey]).map(toHex);
}

export class WaitingRequests {
  readonly #options: WaitingRequestsOptions;
  /** By each key that a request names. The mempool may have dropped the entry since. */
  readonly #waiting = new Map<HashHex, MempoolEntry>();

  constructor(options: WaitingRequestsOptions) {
    this.#options = options;
  }

  /** Why a transaction's request is not admitted. The mempool checks its form and signatures. */
  refuse({ tx, witnessId, marker }: IdentifiedTx): string | undefined {
    const { mempool, store } = this.#options;
    const { payload } = tx.body;
    const request = payload.length === 0 ? undefined : requestIn(payload);
    // A caller that sends the very same transaction again learns that it waits.
    if (request?.ok !== true || mempool.has(toHex(witnessId))) return undefined;
    // The mempool judges another transaction of a final or pending payment.
    if (!checkPaymentId({ marker }, store).ok) return undefined;
    const previous = marker && mempool.getByPayment(marker);
    const waiting = keysOf(request.value).map((key) => this.#waiting.get(key));
    return waiting.some((entry) => entry !== previous && this.#waits(entry))
      ? "another request of this key waits for a block already"
      : this.#refusal(request.value);
  }

  /** A transaction has entered the pool. */
  admitted(entry: MempoolEntry): void {
    if (entry.request === undefined) return;
    for (const key of keysOf(entry.request)) this.#waiting.set(key, entry);
  }

  /** After a commit: removes the requests that the next block would refuse, with their descendants. */
  committed(): readonly MempoolEntry[] {
    const removed: MempoolEntry[] = [];
    for (const [key, entry] of this.#waiting) {
      if (this.#waits(entry)) {
        if (entry.request === undefined || this.#refusal(entry.request) === undefined) continue;
        removed.push(...this.#options.mempool.remove(entry.id));
      }
      this.#waiting.delete(key);
    }
    return removed;
  }

  #waits(entry: MempoolEntry | undefined): boolean {
    return entry !== undefined && this.#options.mempool.get(entry.id) === entry;
  }

  #refusal(request: MemberRequest): string | undefined {
    const { store, params, members } = this.#options;
    const head = store.head();
    if (head === undefined) return undefined;
    return refuseRequest(request, { head, view: store, params }) ?? members.refuse(request);
  }
}
