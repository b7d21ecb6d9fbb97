// Takes one signed payment to its result: final, excluded by another final transaction, or still open. No response to a
// submission decides anything: a request may arrive twice, and a rejection may be false. Only the chain does. So a
// failure is a result, and whatever fails, only the same bytes are sent again.

import { formatTime, parseTime } from "@timecoin/protocol/codec/amount";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { codeOf } from "../client/error-code.ts";
import { isOperatingError, isPassing } from "../client/node-pool.ts";
import { unlessAborted } from "../client/pause.ts";
import { type BusyRetry, busyDelayMs } from "../client/retry-busy.ts";
import { RemoteError } from "../client/rpc-client.ts";
import { SMALL_FEE } from "../draft/build-transfer.ts";
import { chainAt } from "../prove/check-block.ts";
import { proverOf } from "../prove/payment-prover.ts";
import { type Conflict, ConflictSearch, type ConflictSource } from "./find-conflict.ts";
import { type FinalTransfer, finalIfPruned, pollOnce } from "./follow-transfer.ts";
import { type Ancestry, maySubmit, withLostAncestors } from "./lost-ancestors.ts";
import type { Delivered, OpenDelivery } from "./payment-result.ts";
import { lineageOf, type SignedPayment } from "./signed-payment.ts";

/** The network, and the time that a payment has on it. */
export interface PaymentRoute extends ConflictSource, BusyRetry {
  readonly monotonicMs: () => number;
  /** Ends the wait for a proof that another payment has begun. */
  readonly signal?: AbortSignal | undefined;
  /** Makes the client use another node, if it has one. */
  readonly leaveNode?: () => void;
  /** Called with the height of the block that decides a payment, so that later reads include it. */
  readonly onFinal?: (height: number) => void;
  /** Called after each submission, with the error if the node did not accept it. */
  readonly onSubmitted?: (refusal: Error | undefined) => void;
  /** Called with a reason when the node stops responding, and with undefined when it responds again. */
  readonly onSilence?: (reason: string | undefined) => void;
}

export type { Delivered, OpenDelivery };

export interface DeliveryTerms {
  /** With "accepted", it ends as open once a node has the payment. */
  readonly until: "accepted" | "final";
  /** Whether the bytes may have been submitted before. */
  readonly isResumed: boolean;
  /** Whether to report it, as `wasKnown`, if the node has the transaction at its first submission. */
  readonly checksNovelty?: boolean;
  /** If set, its transaction is submitted instead of the payment. It returns undefined if no coin is left to spend. */
  readonly signCancellation?:
    | ((payment: SignedPayment) => Promise<SignedPayment | undefined>)
    | undefined;
  /** Finds the ancestors that a restore has undone. They can prove a conflict, and are never submitted. */
  readonly ancestry?: Ancestry | undefined;
  /** The block in which an earlier run saw the result. Waiting at a node that has pruned it does not help. */
  readonly decidedHeight?: number | undefined;
}

/** A lost conflict shows only between polls, so the first ones are short. */
const FIRST_POLL_MS = 500;
/** After so long without a result, the next node takes over. */
const MAX_POLL_MS = 5_000;
const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 1_000;
/** A search for a conflict gets so long even if the time is over. */
const MIN_SEARCH_MS = 500;
const MAX_LASTING_PROBLEMS = 3;
/** The pauses between them add up to 4.5 s, in which a node behind a load balancer gets the block. */
const MAX_FAILED_PROOFS = 8;
/** A later block, or another node, may remove the reason. */
const PASSING_REJECTIONS = new Set([
  "TX_CONFLICT",
  "TX_INPUT_MISSING",
  "TX_CHAIN_TOO_LONG",
  "MEMPOOL_FULL",
]);

const isLasting = (error: Error): boolean =>
  !isPassing(error) && !PASSING_REJECTIONS.has(codeOf(error) ?? "");

const errorOf = (thrown: unknown): Error =>
  thrown instanceof Error ? thrown : new Error(String(thrown));

/** Returns an error of a node or of the connection. Anything else, such as an abort, ends the delivery. */
function operating(error: unknown): Error {
  if (isOperatingError(error)) return error;
  throw error;
}

interface Submission {
  readonly hex: string;
  readonly maxfeerate?: string;
}

/** A fee that the payer has accepted replaces the node's default limit, which allows every small fee. */
function submissionOf({ hex, fee = "0" }: SignedPayment): Submission {
  const [satoshi, sizeBytes] = [orThrow(parseTime(fee)), BigInt(hex.length / 2)];
  if (satoshi <= SMALL_FEE) return { hex };
  return { hex, maxfeerate: formatTime((1_000n * satoshi) / sizeBytes + 1n) };
}

class DeliveryRun {
  readonly #route: PaymentRoute;
  readonly #terms: DeliveryTerms;
  /** With the ancestors that may be submitted: those that were pending when it was signed, until it has a result. */
  readonly #sendable: SignedPayment;
  /** With the undone ancestors too. */
  #payment: SignedPayment;
  #prunedBelow: number | undefined;
  #search: ConflictSearch | undefined;
  #cancellation: SignedPayment | undefined;
  #submissions = 0;
  #lastingProblems = 0;
  #failedProofs = 0;
  #problem: Error | undefined;
  #wasSeen = false;
  #wasKnown = false;
  #isSilent = false;
  #atNodeSinceMs: number;

  constructor(route: PaymentRoute, payment: SignedPayment, terms: DeliveryTerms) {
    this.#route = route;
    const wasDecided = terms.decidedHeight !== undefined && terms.ancestry !== undefined;
    this.#sendable = wasDecided ? { ...payment, ancestors: [] } : payment;
    this.#payment = this.#sendable;
    this.#terms = terms;
    this.#atNodeSinceMs = route.monotonicMs();
  }

  open(thrown?: unknown): OpenDelivery {
    const problem = thrown === undefined ? this.#problem : errorOf(thrown);
    const isRefused = !this.#wasSeen && this.#lastingProblems >= MAX_LASTING_PROBLEMS;
    const isStuck = isRefused || this.#failedProofs >= MAX_FAILED_PROOFS;
    const pruned = this.#prunedBelow !== undefined && { prunedBelow: this.#prunedBelow };
    return { status: "open", wasSeen: this.#wasSeen, problem, isStuck, ...pruned };
  }

  async run(): Promise<Delivered> {
    const route = this.#route;
    const earlier = this.#terms.isResumed ? await this.#look(0, false) : undefined;
    if (earlier !== undefined) return earlier;
    for (let round = 0; ; round++) {
      const refusal = await this.#submit();
      const isAccepted = refusal === undefined;
      if (isAccepted && this.#terms.until === "accepted") return this.open();
      const retryAfterMs = refusal instanceof RemoteError ? refusal.retryAfterMs : undefined;
      if (retryAfterMs !== undefined && route.leftMs() > 0) {
        await this.#pause(busyDelayMs(retryAfterMs, Math.random()));
        continue;
      }
      const startMs = route.monotonicMs();
      const pollMs = isAccepted ? Math.min(FIRST_POLL_MS * 2 ** round, MAX_POLL_MS) : 0;
      const result = await this.#look(Math.min(pollMs, Math.max(route.leftMs(), 0)), isAccepted);
      if (result !== undefined) return result;
      const isEnough = this.#terms.until === "accepted" && this.#wasSeen;
      if (isEnough || route.leftMs() <= 0 || this.open().isStuck) return this.open();
      this.#leaveIfDue();
      const pauseMs = Math.min(FIRST_PAUSE_MS * 2 ** round, MAX_PAUSE_MS);
      await this.#pause(pauseMs - (route.monotonicMs() - startMs));
    }
  }

  #pause(delayMs: number): Promise<void> {
    return this.#route.pause(Math.max(0, Math.min(delayMs, this.#route.leftMs())));
  }

  #leaveIfDue(): void {
    const nowMs = this.#route.monotonicMs();
    if (this.#lastingProblems === 0 && nowMs - this.#atNodeSinceMs < MAX_POLL_MS) return;
    this.#atNodeSinceMs = nowMs;
    this.#route.leaveNode?.();
  }

  /** Undefined if the node accepted it. */
  async #submit(): Promise<Error | undefined> {
    const refusal = await this.#offer().then(() => undefined, operating);
    this.#problem = refusal;
    this.#route.onSubmitted?.(refusal);
    this.#prunedBelow = await this.#pruningBehind(refusal);
    const isPruned = (this.#terms.decidedHeight ?? Infinity) < (this.#prunedBelow ?? 0);
    const lasts = isPruned || (refusal !== undefined && isLasting(refusal));
    this.#lastingProblems = lasts ? this.#lastingProblems + 1 : 0;
    return refusal;
  }

  /** The node's lowest block, if the payment's coins are gone and a pruned block may have spent them. */
  async #pruningBehind(refusal: Error | undefined): Promise<number | undefined> {
    const { isResumed, signCancellation } = this.#terms;
    const lacksCoins =
      refusal === undefined
        ? signCancellation !== undefined && this.#cancellation === undefined
        : codeOf(refusal) === "TX_INPUT_MISSING";
    if (!isResumed || !lacksCoins) return undefined;
    const chain = await chainAt(this.#route.client).catch(operating);
    const base = chain instanceof Error ? 1 : chain.baseHeight;
    return base > 1 ? base : undefined;
  }

  async #findAncestors(): Promise<void> {
    const { ancestry } = this.#terms;
    if (ancestry === undefined) return;
    const longer = await withLostAncestors(this.#route.client, this.#payment, ancestry);
    if (longer !== this.#payment) [this.#payment, this.#search] = [longer, undefined];
  }

  /** @throws CodedError TX_INPUT_MISSING that names the oldest undone ancestor, if there is one. */
  #refuseUndoneAncestor(): void {
    const [oldest] = this.#payment === this.#sendable ? [] : lineageOf(this.#payment);
    if (oldest === undefined) return;
    const reason = `its coins descend from transaction ${oldest.txid}, which is not in the node's chain. If a restore has undone that transaction, repeat it or leave it undone first (docs/incidents/applications.md#if-a-payment-stays-open)`;
    throw new CodedError("TX_INPUT_MISSING", reason);
  }

  async #offer(): Promise<void> {
    const { signCancellation, checksNovelty = false } = this.#terms;
    if (signCancellation !== undefined) {
      if (this.#cancellation === undefined) await this.#findAncestors();
      this.#cancellation ??= await signCancellation(this.#sendable);
      if (this.#cancellation === undefined) return this.#refuseUndoneAncestor();
      return await this.#sendWithAncestors(this.#cancellation, false);
    }
    const onlyNew = checksNovelty && this.#submissions++ === 0;
    await this.#sendWithAncestors(this.#payment, onlyNew);
    this.#wasSeen = true;
  }

  async #sendWithAncestors(payment: SignedPayment, onlyNew: boolean): Promise<void> {
    try {
      return await this.#send(submissionOf(payment), onlyNew);
    } catch (error) {
      if (codeOf(error) !== "TX_INPUT_MISSING") throw error;
      await this.#findAncestors();
      if (!this.#sendable.ancestors?.length) {
        this.#refuseUndoneAncestor();
        throw error;
      }
    }
    const [{ client }, { ancestry }] = [this.#route, this.#terms];
    // A cancellation spends the payment's coins, so it has the same ancestors.
    const lineage = lineageOf({ ...payment, ancestors: this.#sendable.ancestors });
    for (const { txid, hex } of lineage.slice(0, -1)) {
      if (ancestry !== undefined && !(await maySubmit(client, txid, ancestry))) continue;
      // An ancestor was pending or final once, so its fee was accepted.
      const refusal = await this.#send({ hex, maxfeerate: "0" }, false).catch(operating);
      if (codeOf(refusal) === "TX_CHAIN_TOO_LONG") break;
    }
    await this.#send(submissionOf(payment), false);
  }

  async #send(params: Submission, onlyNew: boolean): Promise<void> {
    try {
      await this.#route.client.call("sendrawtransaction", {
        ...params,
        ...(onlyNew && { onlyNew }),
      });
    } catch (error) {
      if (codeOf(error) !== "TX_KNOWN") throw error;
      this.#wasKnown ||= onlyNew;
    }
  }

  /** Undefined if the node shows no result within `waitMs`. */
  async #look(waitMs: number, isAccepted: boolean): Promise<Delivered | undefined> {
    const { client } = this.#route;
    const { txid } = this.#payment;
    const cancelled = await this.#cancelled(waitMs);
    if (cancelled !== undefined) return { status: "conflict", ...cancelled };
    const seen = await pollOnce(client, txid, this.#cancellation === undefined ? waitMs : 0);
    this.#noteSilence(seen instanceof Error ? seen : undefined);
    if (seen instanceof Error) return undefined;
    this.#wasSeen ||= seen === "pending";
    if (seen === "pending") return undefined;
    const mayBePruned = isAccepted || this.#terms.isResumed;
    const final =
      typeof seen === "object" ? seen : mayBePruned && (await finalIfPruned(client, txid));
    if (final) return await this.#proven(final);
    const { leftMs, monotonicMs } = this.#route;
    const leastUntilMs = monotonicMs() + MIN_SEARCH_MS;
    const mayGoOn = (): boolean => leftMs() > 0 || monotonicMs() < leastUntilMs;
    const conflict = await this.#conflict((search) => search.find(mayGoOn));
    return conflict && { status: "conflict", ...conflict };
  }

  /** Undefined if a proof is needed, and this node gives none. */
  async #proven(claimed: FinalTransfer): Promise<Delivered | undefined> {
    const route = this.#route;
    const proof = proverOf(route)?.prove(route.client, { txid: this.#payment.txid, ...claimed });
    const final = proof ? await unlessAborted(proof, route.signal).catch(operating) : claimed;
    if (!(final instanceof Error)) return { status: "final", wasKnown: this.#wasKnown, ...final };
    this.#problem = final;
    if (isLasting(final)) this.#failedProofs++;
    route.leaveNode?.();
    return undefined;
  }

  async #cancelled(waitMs: number): Promise<Conflict | undefined> {
    const txid = this.#cancellation?.txid;
    if (txid === undefined) return undefined;
    const seen = await pollOnce(this.#route.client, txid, waitMs);
    const isFinal = typeof seen === "object" && !(seen instanceof Error);
    return isFinal ? await this.#conflict((search) => search.check(txid)) : undefined;
  }

  async #conflict(
    look: (search: ConflictSearch) => Promise<Conflict | undefined>,
  ): Promise<Conflict | undefined> {
    this.#search ??= new ConflictSearch(this.#route, this.#payment);
    try {
      return await look(this.#search);
    } catch (error) {
      this.#problem = operating(error);
      return undefined;
    }
  }

  #noteSilence(silence: Error | undefined): void {
    if (silence !== undefined) this.#problem = silence;
    if (this.#isSilent === (silence !== undefined)) return;
    this.#isSilent = silence !== undefined;
    this.#route.onSilence?.(silence?.message);
  }
}

/** Submits at least once, unless a resumed payment has its result already. It never throws. */
export function deliverTransfer(
  route: PaymentRoute,
  payment: SignedPayment,
  terms: DeliveryTerms,
): Promise<Delivered> {
  const delivery = new DeliveryRun(route, payment, terms);
  return delivery.run().catch((thrown: unknown) => delivery.open(thrown));
}
