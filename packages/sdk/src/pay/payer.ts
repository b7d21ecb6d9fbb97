// Makes the payments of an application over a pool of nodes. make-payment.ts decides what is signed and sent. This adds
// a deadline that holds at every step, and turns results into receipts and errors.

import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { codeOf } from "../client/error-code.ts";
import type { Budget, Chain, NodePool } from "../client/node-pool.ts";
import { MAX_TIMER_MS, unlessAborted } from "../client/pause.ts";
import { retryFor } from "../client/retry-busy.ts";
import { CoinQueue, notStarted, waitInTime } from "../draft/coin-queue.ts";
import type { PreparedTransfer } from "../draft/send-transfer.ts";
import type { PaymentStore } from "../records/payment-store.ts";
import { advised } from "./advice.ts";
import { type FoundPayment, findPayment } from "./find-payment.ts";
import { cancelPayment, makePayment, preparePayment, resumePayment } from "./make-payment.ts";
import { errorOfPayment } from "./payment-errors.ts";
import type { CheckedCancel, CheckedOrder, CheckedSigned, Wait } from "./payment-order.ts";
import type { FinalTransfer, PaymentResult } from "./payment-result.ts";
import type { PaymentRoute } from "./payment-route.ts";

/** A final payment. */
export type Receipt = PreparedTransfer &
  FinalTransfer & {
    /** Set if another call with this idempotency key built the transaction. */
    readonly repeated?: true;
  };

/** Which transaction became final: the payment, or one that excludes it. */
export type Cancellation =
  | ({ readonly status: "paid"; readonly txid: string } & FinalTransfer)
  /** `txid` is empty if no attempt was seen, and `conflictTxid` if the payment has expired. */
  | { readonly status: "cancelled"; readonly txid: string; readonly conflictTxid: string };

export interface PayerOptions extends Pick<PaymentRoute, "genesis" | "isNodeTrusted" | "prover"> {
  readonly pool: NodePool;
  readonly chain: Pick<Chain, "genesisHash" | "profile">;
  readonly timeoutMs: number;
  readonly store: PaymentStore | undefined;
  /** Nothing is sent before it has settled. */
  readonly whenReady: () => Promise<unknown>;
}

type Route = PaymentRoute & Budget;

/** A request that is under way when the time is over gets so much longer, so that a last lookup can respond. */
const GRACE_MS = 1_000;

/** Another node may keep the blocks that prove a coin or a payment. */
const isLocal = (error: unknown): boolean =>
  /^(COIN_UNPROVEN|CHAIN_UNPROVEN|HISTORY_INCOMPLETE)$/.test(codeOf(error) ?? "");

export class Payer {
  readonly #options: PayerOptions;
  readonly #coins = new CoinQueue();
  /** The running sends that have an idempotency key. */
  readonly #named = new Set<{
    readonly idempotencyKey: string | undefined;
    isWithdrawn: boolean;
  }>();

  constructor(options: PayerOptions) {
    this.#options = options;
  }

  #routeFor(timeoutMs: number, signal: AbortSignal): Route {
    const { pool, chain, store, genesis, isNodeTrusted, prover } = this.#options;
    const budget = { ...retryFor(timeoutMs, signal), signal };
    // The delivery does the waiting, so each of its requests passes over the nodes only once.
    const client = pool.client({ ...budget, leftMs: () => 0 });
    return {
      ...budget,
      client,
      timeoutMs,
      genesis,
      isNodeTrusted,
      prover,
      genesisHash: chain.genesisHash,
      network: addressNetworkOf(chain.profile),
      coins: this.#coins,
      store: store && {
        get: (name) => unlessAborted(store.get(name), signal),
        add: (name, text) => unlessAborted(store.add(name, text), signal),
      },
      nowMs: Date.now,
      monotonicMs: () => performance.now(),
      nodeCount: pool.size,
      leaveNode: () => pool.leave(client.url),
      onFinal: (height) => pool.noteFinal(height),
    };
  }

  async #timed<T>(wait: Wait, work: (route: Route) => Promise<T>): Promise<T> {
    const { timeoutMs = this.#options.timeoutMs } = wait;
    const late = new AbortController();
    const signal = AbortSignal.any([late.signal, wait.signal ?? []].flat());
    const hasTimer = timeoutMs > 0 && timeoutMs + GRACE_MS <= MAX_TIMER_MS;
    const timer = hasTimer
      ? setTimeout(() => late.abort(notStarted()), timeoutMs + GRACE_MS)
      : undefined;
    try {
      return await work(this.#routeFor(timeoutMs, signal));
    } catch (error) {
      // The store has not failed if the call has only stopped waiting for it.
      if (codeOf(error) === "PAYMENT_STORE") signal.throwIfAborted();
      throw advised(error);
    } finally {
      clearTimeout(timer);
    }
  }

  /** For work that sends nothing, and so can be repeated whole at the next node. */
  #atOneNode<T>(wait: Wait, work: (route: Route) => Promise<T>): Promise<T> {
    const { pool } = this.#options;
    return this.#timed(wait, (route) =>
      pool.run(
        ({ url }) => work({ ...route, client: pool.clientOf(url, route.signal) }),
        route,
        isLocal,
      ),
    );
  }

  #failure(
    result: Exclude<PaymentResult, { readonly status: "final" }>,
    { signal }: Route,
    {
      idempotencyKey,
      signal: callerSignal,
    }: Wait & { readonly idempotencyKey?: string | undefined },
  ): Error {
    const when = callerSignal?.aborted === true ? "before the wait was aborted" : "in time";
    const isAbort = result.status === "open" && result.problem === signal?.reason;
    return errorOfPayment(isAbort ? { ...result, problem: undefined } : result, {
      idempotencyKey,
      when,
    });
  }

  prepare(order: CheckedOrder): Promise<PreparedTransfer> {
    return this.#atOneNode(order, (route) => preparePayment(route, order));
  }

  find(payers: readonly string[], idempotencyKey: string, wait: Wait): Promise<FoundPayment> {
    return this.#atOneNode(wait, (route) => findPayment(route, payers, idempotencyKey));
  }

  async send(order: CheckedOrder): Promise<Receipt> {
    const running = { idempotencyKey: order.idempotencyKey, isWithdrawn: false };
    if (order.idempotencyKey !== undefined) this.#named.add(running);
    const receipt = this.#timed(order, async (route): Promise<Receipt> => {
      await waitInTime(this.#options.whenReady(), route);
      const result = await makePayment(route, { ...order, isWithdrawn: () => running.isWithdrawn });
      if (result.status !== "final") throw this.#failure(result, route, order);
      const { transfer, height, blockhash, isResumed } = result;
      return { ...transfer, height, blockhash, ...(isResumed && { repeated: true }) };
    });
    return await receipt.finally(() => this.#named.delete(running));
  }

  /** Submits bytes that may have been submitted before. */
  submit(signed: CheckedSigned, wait: Wait): Promise<FinalTransfer & { readonly txid: string }> {
    return this.#timed(wait, async (route) => {
      // Others may have the bytes, so the payment is open even if this call ends here.
      await waitInTime(this.#options.whenReady(), route).catch(() => undefined);
      const result = await resumePayment(route, signed);
      if (result.status !== "final") throw this.#failure(result, route, { ...wait, ...signed });
      return { txid: result.transfer.txid, height: result.height, blockhash: result.blockhash };
    });
  }

  cancel(order: CheckedCancel): Promise<Cancellation> {
    const { idempotencyKey } = order.payment;
    for (const send of this.#named) send.isWithdrawn ||= send.idempotencyKey === idempotencyKey;
    return this.#timed(order, async (route) => {
      const result = await cancelPayment(route, order.payment, order);
      if (result.status === "open")
        throw this.#failure(result, route, { ...order, idempotencyKey });
      const { txid } = result.transfer;
      return result.status === "final"
        ? { status: "paid", txid, height: result.height, blockhash: result.blockhash }
        : { status: "cancelled", txid, conflictTxid: result.conflictTxid ?? "" };
    });
  }
}
