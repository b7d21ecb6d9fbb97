// The life of a payment, for the SDK, time-cli, the node's wallet and the faucet (docs/design/payments.md#paying-once).
// Three invariants make at most one of its transactions final, whatever nodes, proxies and browsers do:
// - A transaction is saved before it is sent, and only if no other run of the payment has saved one first.
// - The next transaction is signed only when a final transaction excludes the last one. A cancellation is signed
//   earlier, but spends the last one's coins, and pays no receiver.
// - A restore can undo any block, so a saved result counts only if the chain shows it now. A transaction is sent only
//   once the chain excludes all others of its payment (docs/design/payments.md#restores).

import { isOperatingError, isPassing } from "../client/node-pool.ts";
import { blockHashAt } from "../prove/check-block.ts";
import {
  type Delivered,
  type DeliveryTerms,
  deliverTransfer,
  type OpenDelivery,
  type PaymentRoute,
} from "./deliver-transfer.ts";
import type { Conflict } from "./find-conflict.ts";
import { type FinalTransfer, pollOnce } from "./follow-transfer.ts";
import type { Ancestry } from "./lost-ancestors.ts";
import type { PaymentResult } from "./payment-result.ts";
import type { SignedPayment } from "./signed-payment.ts";

export interface PaymentState<T extends SignedPayment> {
  /** The newest transaction. Every earlier one was excluded by a final transaction. */
  readonly transfer: T;
  /** If true, it is not submitted again, and none follows it. */
  readonly isCancelled: boolean;
  /** The result that a run has seen. A restore may have undone it since. */
  readonly end?: FinalTransfer | Conflict | undefined;
}

/** Where the state of one payment is kept. */
export interface PaymentJournal<T extends SignedPayment> {
  load(): Promise<PaymentState<T> | undefined>;
  /** False, and nothing is saved, if another run has saved since this one loaded or saved. */
  save(state: PaymentState<T>): Promise<boolean>;
  /** The last state of each transaction that the payment has had, up to the last load or save. */
  attempts?(): Promise<readonly PaymentState<T>[]>;
  /** Keeps the `makers` of an attempt, for `ancestry`. */
  saveMakers?(txid: string, makers: readonly string[]): Promise<void>;
  readonly ancestry?: Ancestry;
  /** Called if a run ends before the payment is final or cancelled. It must not throw. */
  onUnpaid?(): Promise<void>;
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
  /** The hex of the final transactions that created its coins. */
  readonly makers?: readonly string[];
}

export interface PaymentPlan<T extends SignedPayment> extends Pick<DeliveryTerms, "until"> {
  readonly journal: PaymentJournal<T>;
  /** Builds and signs a transaction, and sends nothing. Without it, the journal must have one. */
  readonly sign?: (() => Promise<Attempt<T>>) | undefined;
  readonly signCancellation?: ((transfer: T) => Promise<SignedPayment | undefined>) | undefined;
  /** Cancels the payment. */
  readonly cancels?: boolean;
  /** Whether the payment was cancelled while `sign` ran. Its transaction is then never sent. */
  readonly isWithdrawn?: () => boolean;
  /** Called before a transaction may leave this process. */
  readonly onDelivery?: (transfer: T) => void;
}

export type { PaymentResult };

/** Before a payment that has lost its coin again is built once more. */
const REBUILD_MS = 100;

type End = FinalTransfer | Conflict;

const heightOf = (end: End): number => ("height" in end ? end.height : end.conflictHeight);

const isSame = (end: End, other: End | undefined): boolean =>
  JSON.stringify(end) === JSON.stringify(other);

function endOf(delivered: Exclude<Delivered, OpenDelivery>): End {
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
  /** The results that this run has seen on the chain, by txid. */
  readonly #ends = new Map<string, End>();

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
    const { isCancelled } = state;
    const end = this.#ends.get(state.transfer.txid) ?? (await this.#stillFinal(state));
    if (end !== undefined) this.#route.onFinal?.(heightOf(end));
    if (end !== undefined && !("conflictTxid" in end))
      return this.#result(state, { status: "final", wasKnown: false, ...end });
    if (cancels && !isCancelled) return await this.#cancel(state);
    if (end === undefined)
      return (await this.#excludeOthers(state)) ?? (await this.#deliver(state));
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

  /** Undefined in any doubt. The delivery then finds the result, and it reports a failure as an open payment. */
  async #stillFinal({ transfer, end }: PaymentState<T>): Promise<FinalTransfer | undefined> {
    if (end === undefined || "conflictTxid" in end) return undefined;
    this.#plan.onDelivery?.(transfer);
    const hash = await blockHashAt(this.#route.client, end.height).catch(() => undefined);
    return hash === end.blockhash ? end : undefined;
  }

  /**
   * If a restore has undone the conflict of an earlier transaction, that transaction is valid again, and is cancelled.
   * Undefined if the chain excludes all others, so that the state's transaction may be sent.
   */
  async #excludeOthers(state: PaymentState<T>): Promise<PaymentResult<T> | undefined> {
    const { journal, onDelivery } = this.#plan;
    const { txid } = state.transfer;
    if (this.#own?.transfer === state.transfer) return undefined;
    const attempts = (await journal.attempts?.()) ?? [];
    const others = attempts.filter(
      ({ transfer }) => transfer.txid !== txid && !this.#ends.has(transfer.txid),
    );
    if (others.length === 0) return undefined;
    onDelivery?.(state.transfer);
    const seen = await pollOnce(this.#route.client, txid, 0).catch(() => undefined);
    if (typeof seen === "object" && !(seen instanceof Error)) return undefined;
    for (const [index, other] of others.entries()) {
      const delivered = await this.#take({ ...other, isCancelled: true });
      if (delivered.status === "open") return this.#result(state, { ...delivered, wasSeen: false });
      if (delivered.status === "conflict") continue;
      // Someone has submitted it, so it is the payment now, and the rest must go.
      const paid = { ...other, isCancelled: state.isCancelled };
      for (const rest of [...others.slice(index + 1), state]) {
        const left = await this.#take({ ...rest, isCancelled: true });
        if (left.status === "open") return this.#result(paid, delivered);
      }
      return await this.#finish(paid, delivered);
    }
    return undefined;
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
    const { transfer, makers = [] } = attempt;
    if (makers.length > 0) await journal.saveMakers?.(transfer.txid, makers);
    const isCancelled = this.#plan.isWithdrawn?.() ?? false;
    if (await this.#save({ transfer, isCancelled })) this.#own = attempt;
    return undefined;
  }

  async #cancel(state: PaymentState<T>): Promise<undefined> {
    await this.#save({ ...state, isCancelled: true });
    return undefined;
  }

  /** Delivers the state's transaction, or its cancellation. */
  async #take({ transfer, isCancelled, end }: PaymentState<T>): Promise<Delivered> {
    const { until, signCancellation, journal } = this.#plan;
    const isOwn = this.#own?.transfer === transfer;
    const delivered = await deliverTransfer(this.#route, transfer, {
      until: isCancelled ? "final" : until,
      isResumed: !isOwn,
      checksNovelty: isOwn && this.#own?.isDistinct === false,
      signCancellation: isCancelled
        ? async ({ ancestors }) => await signCancellation?.({ ...transfer, ancestors })
        : undefined,
      ancestry: journal.ancestry,
      decidedHeight: end && heightOf(end),
    });
    if (delivered.status === "conflict") this.#ends.set(transfer.txid, endOf(delivered));
    return delivered;
  }

  async #deliver(state: PaymentState<T>): Promise<PaymentResult<T> | undefined> {
    this.#plan.onDelivery?.(state.transfer);
    const delivered = await this.#take(state);
    if (delivered.status === "open") return this.#result(state, delivered);
    if (delivered.status === "final") return await this.#finish(state, delivered);
    const end = endOf(delivered);
    if (!isSame(end, state.end)) await this.#save({ ...state, end });
    return undefined;
  }

  async #finish(
    state: PaymentState<T>,
    delivered: Delivered & { readonly status: "final" },
  ): Promise<PaymentResult<T>> {
    const end = endOf(delivered);
    this.#route.onFinal?.(delivered.height);
    // The chain has the result too, so a journal that fails here must not hide it.
    if (!isSame(end, this.#state?.end))
      await this.#plan.journal.save({ ...state, end }).catch(() => false);
    return this.#result(state, delivered);
  }
}

/**
 * Makes a payment, or continues the one in the journal.
 * @throws what the journal throws; what `sign` throws, and then no transaction of the payment can become final.
 */
export const makePayment = async <T extends SignedPayment>(
  route: PaymentRoute,
  plan: PaymentPlan<T>,
): Promise<PaymentResult<T>> => {
  const result = await new PaymentRun(route, plan).run();
  if (result.status !== "final" && !result.isCancelled) await plan.journal.onUnpaid?.();
  return result;
};
