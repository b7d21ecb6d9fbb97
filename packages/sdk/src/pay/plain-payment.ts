// The steps of a payment whose transactions have version 1, and so no id and no expiry: one under rules before version 4,
// or one that a client of 0.3.0 has signed. Only a shared coin makes two such transactions exclude each other. So no
// second one is ever signed, and a cancellation spends the payment's coins.

import { outPointText } from "@timecoin/protocol/codec/out-point";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { UNNAMED } from "@timecoin/protocol/crypto/payment-id";
import { type FeeTerms, keyHashIn } from "../draft/draft-transfer.ts";
import { listCoins, MAX_UNSPENT } from "../draft/list-coins.ts";
import { notOwner, type PreparedTransfer } from "../draft/send-transfer.ts";
import type { Keyring } from "../keys/signer.ts";
import { blockHashAt, chainAt } from "../prove/check-block.ts";
import type { PlainRecord } from "../records/payment-records.ts";
import type { Delivery, PaymentSteps } from "./delivery.ts";
import { confirmFinal, getTransactionState } from "./follow-transfer.ts";
import { createSingleId, expiryAfter, lifetimeFor } from "./payment-ids.ts";
import type { FinalTransfer, PaymentFacts, PaymentResult } from "./payment-result.ts";
import type { PaymentRoute } from "./payment-route.ts";
import { ChainSearch, lacksBlocks } from "./search-chain.ts";
import { decodePayment, signersOf } from "./signed-payment.ts";

export interface PlainAttempt extends Pick<PlainRecord, "end"> {
  readonly transfer: PreparedTransfer;
}

export interface PlainPlan {
  /** Several only in a record of 0.3.0. The newest is last. */
  readonly attempts: readonly PlainAttempt[];
  readonly isResumed: boolean;
  readonly isCancelled: boolean;
  /** Whether the newest attempt may be submitted. If not, the attempts are cancelled if there is a way. */
  readonly maySubmit: () => Promise<boolean> | boolean;
  readonly cancelWith?: (FeeTerms & { readonly keyring: Keyring }) | undefined;
}

/** A cancellation spends at most this many coins of each attempt. One would exclude it, but may not pay the fee. */
const MAX_CANCELLED_COINS = 100;

/** A node that has pruned the recorded block may still have its hash. */
export async function findPlain(
  route: PaymentRoute,
  { transfer: { txid }, end }: PlainAttempt,
  waitMs = 0,
): Promise<FinalTransfer | "pending" | "absent" | "unsure"> {
  if (end && "height" in end && (await blockHashAt(route.client, end.height)) === end.blockhash) {
    route.onFinal?.(end.height);
    return end;
  }
  const state = await getTransactionState(route.client, txid, waitMs);
  return typeof state === "string" ? state : await confirmFinal(route, txid, state);
}

export class PlainPayment implements PaymentSteps {
  readonly #route: PaymentRoute;
  readonly #delivery: Delivery;
  readonly #plan: PlainPlan;
  readonly #search: ChainSearch;
  #cancellation: PreparedTransfer | undefined;
  #isPending = false;

  constructor(route: PaymentRoute, delivery: Delivery, plan: PlainPlan) {
    [this.#route, this.#delivery, this.#plan] = [route, delivery, plan];
    this.#search = new ChainSearch(route);
  }

  describeOpen(attempt = this.#plan.attempts.at(-1)): PaymentFacts | undefined {
    const { isCancelled, isResumed } = this.#plan;
    return attempt && { transfer: attempt.transfer, isCancelled, isResumed };
  }

  async look(waitMs: number): Promise<PaymentResult | undefined> {
    const { attempts, isCancelled, isResumed } = this.#plan;
    const { client } = this.#route;
    const cancelling =
      this.#cancellation && (await getTransactionState(client, this.#cancellation.txid, waitMs));
    this.#isPending = false;
    for (const attempt of attempts) {
      const waits = cancelling === undefined && attempt === attempts.at(-1);
      const state = await findPlain(this.#route, attempt, waits ? waitMs : 0);
      if (typeof state === "object")
        return { status: "final", ...state, transfer: attempt.transfer, isCancelled, isResumed };
      this.#isPending ||= state === "pending";
    }
    const isPending = this.#isPending || cancelling === "pending";
    this.#delivery.noteState({ isPending, isOwn: true, pays: this.#isPending });
    if (isPending) return undefined;
    const [facts, conflictTxid] = [this.describeOpen(), await this.#findConflicts()];
    if (facts && conflictTxid) return { status: "conflict", conflictTxid, ...facts };
    if (isResumed && this.#delivery.isLost && (await chainAt(client)).baseHeight > 1)
      throw await lacksBlocks(client, "what has spent the payment's coins");
    return undefined;
  }

  /** That of the newest attempt, if each attempt has one. */
  async #findConflicts(): Promise<string | undefined> {
    const { attempts } = this.#plan;
    const own = attempts.map(({ transfer }) => transfer.txid);
    let conflictTxid: string | undefined;
    for (const { transfer, end } of attempts) {
      // It may have excluded the attempt through an ancestor, which no search finds.
      const recorded = end && "conflictTxid" in end ? end.conflictTxid : undefined;
      const state = recorded && (await getTransactionState(this.#route.client, recorded));
      conflictTxid =
        recorded && typeof state === "object" && (await confirmFinal(this.#route, recorded, state))
          ? recorded
          : await this.#search.findConflict(decodePayment(transfer.hex), own);
      if (conflictTxid === undefined) return undefined;
    }
    return conflictTxid;
  }

  async act(): Promise<void> {
    const { attempts, maySubmit, cancelWith } = this.#plan;
    const newest = attempts.at(-1)?.transfer;
    if (this.#isPending || newest === undefined) return;
    if (this.#cancellation === undefined && (await maySubmit()))
      return await this.#delivery.submit(newest, true);
    if (cancelWith === undefined) return;
    if (this.#cancellation === undefined || this.#delivery.isLost)
      this.#cancellation = await this.#signCancellation(cancelWith);
    if (this.#cancellation === undefined) this.#delivery.isLost = true;
    else await this.#delivery.submit(this.#cancellation, false);
  }

  /** Undefined if the node shows none of the coins. */
  async #signCancellation({ keyring, ...fees }: FeeTerms & { readonly keyring: Keyring }) {
    const { client, network, nowMs } = this.#route;
    const signed = this.#plan.attempts.map(({ transfer }) => decodePayment(transfer.hex));
    const owners = signed.flatMap((one) => signersOf(one, network));
    const addresses = keyring.publicKeys
      .map((key) => addressOf(key, network))
      .filter((one) => owners.includes(one));
    if (addresses.length === 0) throw notOwner(owners[0] ?? "");
    const list = await listCoins({ client, addresses, limit: MAX_UNSPENT, pendingChange: true });
    const wanted = new Set(
      signed.flatMap(({ body }) => body.inputs.slice(0, MAX_CANCELLED_COINS).map(outPointText)),
    );
    const coins = list.coins.filter(({ outPoint }) => wanted.has(outPointText(outPoint)));
    const to = coins[0]?.address;
    if (to === undefined) return undefined;
    return await this.#delivery.sign(keyring, {
      ...fees,
      addresses,
      spending: { kind: "cancel", to, coins },
      identify: (headTimeMs) => ({
        payer: keyHashIn(to, network),
        paymentId: createSingleId(),
        expiresAtMs: expiryAfter(headTimeMs, nowMs(), lifetimeFor(this.#route.timeoutMs)),
        orderHash: UNNAMED,
      }),
    });
  }
}
