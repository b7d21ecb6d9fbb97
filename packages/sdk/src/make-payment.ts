// The life of a payment, for the SDK, time-cli, the node's wallet and the faucet (docs/design/payments.md#paying-once).
// Two invariants make at most one of its transactions final, whatever nodes, proxies and browsers do:
// - A transaction is saved before it is sent, and only if no other run of the payment has saved one first.
// - The next transaction is signed only when a final transaction excludes the last one. A cancellation is signed
//   earlier, but spends the last one's coins, and pays no receiver.

import {
  type Delivered,
  type DeliveryTerms,
  deliverTransfer,
  type OpenDelivery,
  type PaymentRoute,
} from "./deliver-transfer.ts";
import type { Conflict } from "./find-conflict.ts";
import type { FinalTransfer } from "./follow-transfer.ts";
import type { PaymentResult } from "./internal/payment-result.ts";
import { isOperatingError, isPassing } from "./node-pool.ts";
import type { SignedPayment } from "./signed-payment.ts";

export interface PaymentState<T extends SignedPayment> {
  /** The newest transaction. Every earlier one can never be final. */
  readonly transfer: T;
  /** If true, it is not submitted again, and none follows it. */
  readonly isCancelled: boolean;
  /** Saved so that no node is needed to know the result again. */
  readonly end?: FinalTransfer | Conflict | undefined;
}

/** Where the state of one payment is kept. */
export interface PaymentJournal<T extends SignedPayment> {
  load(): Promise<PaymentState<T> | undefined>;
  /** False, and nothing is saved, if another run has saved since this one loaded or saved. */
  save(state: PaymentState<T>): Promise<boolean>;
}

export function memoryJournal<T extends SignedPayment>(transfer?: T): PaymentJournal<T> {
  let kept: PaymentState<T> | undefined = transfer && { transfer, isCancelled: false };
  return {
    load: () => Promise.resolve(kept),
    save(state) {
      kept = state;
      return Promise.resolve(true);
    },
  };
}

export interface Attempt<T> {
  readonly transfer: T;
  /** False if an equal payment from the same coins would be the same transaction. */
  readonly isDistinct: boolean;
}

export interface PaymentPlan<T extends SignedPayment> extends Pick<DeliveryTerms, "until"> {
  readonly journal: PaymentJournal<T>;
  /** Builds and signs a transaction, and sends nothing. Without it, the journal must have one. */
  readonly sign?: (() => Promise<Attempt<T>>) | undefined;
  readonly signCancellation?: ((transfer: T) => Promise<SignedPayment | undefined>) | undefined;
  /** Cancels the payment. */
  readonly cancels?: boolean;
  /** Called before a transaction may leave this process. */
  readonly onDelivery?: (transfer: T) => void;
}

export type { PaymentResult };

/** Before a payment that has lost its coin again is built once more. */
const REBUILD_MS = 100;

function endOf(delivered: Exclude<Delivered, OpenDelivery>): FinalTransfer | Conflict {
  return delivered.status === "final"
    ? { height: delivered.height, blockhash: delivered.blockhash }
    : { conflictTxid: delivered.conflictTxid, conflictHeight: delivered.conflictHeight };
}

class PaymentRun<T extends SignedPayment> {
  readonly #route: PaymentRoute;
  readonly #plan: PaymentPlan<T>;
  #state: PaymentState<T> | undefined;
  /** The newest transaction that this run has signed and saved. */
  #own: Attempt<T> | undefined;

  constructor(route: PaymentRoute, plan: PaymentPlan<T>) {
    this.#route = route;
    this.#plan = plan;
  }

  async run(): Promise<PaymentResult<T>> {
    this.#state = await this.#plan.journal.load();
    for (;;) {
      const state = this.#state;
      const result = state === undefined ? await this.#attempt() : await this.#advance(state);
      if (result !== undefined) return result;
    }
  }

  /** Undefined if the state has changed, and the payment goes on. */
  async #advance(state: PaymentState<T>): Promise<PaymentResult<T> | undefined> {
    const { cancels = false, sign } = this.#plan;
    const { end, isCancelled } = state;
    if (end !== undefined) this.#route.onFinal?.("height" in end ? end.height : end.conflictHeight);
    if (end !== undefined && !("conflictTxid" in end))
      return this.#result(state, { status: "final", wasKnown: false, ...end });
    if (cancels && !isCancelled) return await this.#cancel(state);
    if (end === undefined) return await this.#deliver(state);
    const excluded = this.#result(state, { status: "conflict", ...end });
    if (isCancelled || sign === undefined) return excluded;
    if (this.#own !== undefined) await this.#route.pause(REBUILD_MS);
    if (this.#own !== undefined && this.#route.leftMs() <= 0) return excluded;
    return await this.#attempt().catch((error: unknown) => {
      // Such as a lack of funds, which the caller must fix before it pays again.
      if (isOperatingError(error) && !isPassing(error) && this.#route.leftMs() > 0) throw error;
      return excluded;
    });
  }

  #result({ transfer, isCancelled }: PaymentState<T>, delivered: Delivered): PaymentResult<T> {
    const isResumed = this.#own?.transfer.txid !== transfer.txid;
    return { ...delivered, transfer, isCancelled, isResumed };
  }

  async #save(state: PaymentState<T>): Promise<boolean> {
    const { journal } = this.#plan;
    const isSaved = await journal.save(state);
    this.#state = isSaved ? state : await journal.load();
    return isSaved;
  }

  async #attempt(): Promise<undefined> {
    const { sign, journal } = this.#plan;
    const before = this.#state;
    if (sign === undefined)
      throw new TypeError("a payment needs a transaction, or a way to sign one");
    let attempt: Attempt<T>;
    try {
      attempt = await sign();
    } catch (error) {
      // The coins may be gone because another run of this payment has spent them.
      this.#state = await journal.load();
      if (this.#state?.transfer.txid === before?.transfer.txid) throw error;
      return undefined;
    }
    if (await this.#save({ transfer: attempt.transfer, isCancelled: false })) this.#own = attempt;
    return undefined;
  }

  async #cancel(state: PaymentState<T>): Promise<undefined> {
    await this.#save({ ...state, isCancelled: true });
    return undefined;
  }

  async #deliver(state: PaymentState<T>): Promise<PaymentResult<T> | undefined> {
    const { until, onDelivery, signCancellation } = this.#plan;
    const { transfer, isCancelled } = state;
    const isOwn = this.#own?.transfer === transfer;
    onDelivery?.(transfer);
    const delivered = await deliverTransfer(this.#route, transfer, {
      until: isCancelled ? "final" : until,
      isResumed: !isOwn,
      checksNovelty: isOwn && this.#own?.isDistinct === false,
      signCancellation: isCancelled ? async () => await signCancellation?.(transfer) : undefined,
    });
    if (delivered.status === "open") return this.#result(state, delivered);
    const ended = { ...state, end: endOf(delivered) };
    if (delivered.status === "final") {
      this.#route.onFinal?.(delivered.height);
      // The chain has the result too, so a journal that fails here must not hide it.
      await this.#plan.journal.save(ended).catch(() => false);
      return this.#result(state, delivered);
    }
    await this.#save(ended);
    return undefined;
  }
}

/**
 * Makes a payment, or continues the one in the journal.
 * @throws what the journal throws; what `sign` throws, and then no transaction of the payment can become final.
 */
export const makePayment = <T extends SignedPayment>(
  route: PaymentRoute,
  plan: PaymentPlan<T>,
): Promise<PaymentResult<T>> => new PaymentRun(route, plan).run();
