// Repeats the two steps of a payment, looking and acting, until it has a result or its time is over. No response to a
// submission decides anything: a request may arrive twice, and a rejection may be false. So a failure only leads to a
// pause, to another node, or to the result "open".

import { formatTime, parseTime } from "@timecoin/protocol/codec/amount";
import { codeOf, isUnclear } from "../client/error-code.ts";
import { isOperatingError, isPassing } from "../client/node-pool.ts";
import { busyDelayMs } from "../client/retry-busy.ts";
import { RemoteError } from "../client/rpc-client.ts";
import { SMALL_FEE } from "../draft/build-transfer.ts";
import { type Hold, notStarted } from "../draft/coin-queue.ts";
import { type Draft, type DraftRequest, draftTransfer } from "../draft/draft-transfer.ts";
import type { PreparedTransfer } from "../draft/send-transfer.ts";
import { type Keyring, signWithKeys } from "../keys/signer.ts";
import type { PaymentFacts, PaymentResult } from "./payment-result.ts";
import type { PaymentRoute } from "./payment-route.ts";
import { decodePayment, signersOf } from "./signed-payment.ts";

export interface PaymentSteps {
  /** Waits up to `waitMs` for a result. An error that it returns, rather than throws, is the result of the call. */
  look(waitMs: number): Promise<PaymentResult | Error | undefined>;
  /** Signs or submits, if the last look calls for it. */
  act(): Promise<void>;
  /** Undefined while no transaction is known that could pay, so that an error can mean "nothing was paid". */
  describeOpen(): PaymentFacts | undefined;
}

/** A transaction that no node has in fact shows only between waits, so the first ones are short. */
const FIRST_WAIT_MS = 500;
/** After so long without a result, the next node takes over. */
const MAX_WAIT_MS = 5_000;
const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 1_000;
const MAX_REFUSALS = 3;
/** The pauses between them add up to 4.5 s, in which a node behind a load balancer gets the block. */
const MAX_FAILED_PROOFS = 8;

/** Another transaction may succeed where this one has failed. */
const LOST = /^TX_(CONFLICT|INPUT_MISSING|EXPIRED|FEE_MISMATCH)$/;
/** A later block, or another node, may remove the reason. */
const WAITING = /^(TX_CHAIN_TOO_LONG|TX_PAYMENT_PENDING|TX_PAYMENT_ID_USED|MEMPOOL_FULL)$/;
/** Another node may have the blocks. */
const LOCAL = /^(COIN_UNPROVEN|HISTORY_INCOMPLETE)$/;

/** A fee that the payer has accepted replaces the node's default limit, which allows every small fee. */
function submissionOf({ hex, fee }: PreparedTransfer) {
  const satoshi = parseTime(fee);
  if (!satoshi.ok || satoshi.value <= SMALL_FEE) return { hex };
  return { hex, maxfeerate: formatTime((1_000n * satoshi.value) / BigInt(hex.length / 2) + 1n) };
}

export class Delivery {
  readonly #route: PaymentRoute;
  /** Calls for one payment have the same name. */
  readonly #name: unknown;
  #hold: Hold | undefined;
  #problem: Error | undefined;
  /** How often in a row a step has failed in a way that waiting does not fix. */
  #failures = 0;
  #isStuck = false;
  #isPending = false;
  #wasSeen = false;
  #isSilent = false;
  #atNodeSinceMs: number | undefined;
  /** Whether the node has refused the last transaction for its coins or its expiry. */
  isLost = false;

  constructor(route: PaymentRoute, name: unknown = Symbol()) {
    this.#route = route;
    this.#name = name;
  }

  /** @throws the signal's reason; CodedError PAYMENT_NOT_STARTED. */
  #refuseIfOver(): void {
    const { signal, timeoutMs, leftMs } = this.#route;
    signal?.throwIfAborted();
    if (timeoutMs > 0 && leftMs() <= 0) throw notStarted();
  }

  /**
   * Drafts and signs a transaction, and holds its coins.
   * @param onDrafted may throw, and then nothing is signed.
   */
  async sign(
    keyring: Keyring,
    request: Omit<DraftRequest, "name">,
    onDrafted?: (draft: Draft) => Promise<void>,
  ): Promise<PreparedTransfer> {
    this.release();
    const keys = await keyring.unlock();
    const draft = await draftTransfer(this.#route, { ...request, name: this.#name });
    this.#hold = draft.hold;
    try {
      this.#refuseIfOver();
      await onDrafted?.(draft);
      const transfer = await signWithKeys(draft, keys, this.#route.signal);
      this.#refuseIfOver();
      return transfer;
    } catch (error) {
      this.release();
      throw error;
    }
  }

  /** Lets other payments have the coins. */
  release(): void {
    this.#route.coins.release(this.#hold);
    this.#hold = undefined;
  }

  /** @param pays false for a cancellation. @throws the node's refusal. */
  async submit(transfer: PreparedTransfer, pays: boolean): Promise<void> {
    const { client, coins, network, onSubmitting, onSubmitted, monotonicMs } = this.#route;
    if (this.#hold === undefined) {
      const transaction = decodePayment(transfer.hex);
      this.#hold = coins.hold(this.#name, signersOf(transaction, network), transaction.body.inputs);
    }
    this.#atNodeSinceMs ??= monotonicMs();
    onSubmitting?.(transfer);
    try {
      await client.call("sendrawtransaction", submissionOf(transfer));
    } catch (error) {
      if (codeOf(error) !== "TX_KNOWN") {
        this.isLost = LOST.test(codeOf(error) ?? "");
        if (this.isLost) this.release();
        if (isOperatingError(error)) onSubmitted?.(error);
        throw error;
      }
    }
    this.#problem = undefined;
    this.noteState({ isPending: true, isOwn: true, pays });
    onSubmitted?.(undefined);
  }

  /**
   * Takes what a node has shown.
   * @param isOwn the transaction is the one whose coins are held.
   * @param pays it pays the order.
   */
  noteState({ isPending = false, isOwn = false, pays = false }): void {
    this.#isPending = isPending;
    this.#wasSeen ||= pays;
    if (!isPending) return;
    this.#atNodeSinceMs ??= this.#route.monotonicMs();
    [this.#isStuck, this.#failures] = [false, 0];
    this.isLost &&= !isOwn;
    if (isOwn) this.#route.coins.noteAccepted(this.#hold);
    else this.release();
  }

  /** Ends the delivery after the next look, because nothing can change this problem. */
  giveUp(problem: Error): undefined {
    [this.#problem, this.#isStuck] = [problem, true];
  }

  /** How often this error may occur before the call ends. */
  #triesFor(error: unknown, isOpen: boolean): number {
    const code = codeOf(error) ?? "";
    if (!isOperatingError(error)) return 1;
    if (isPassing(error) || LOST.test(code) || WAITING.test(code)) return Infinity;
    if (code === "CHAIN_UNPROVEN") return MAX_FAILED_PROOFS;
    if (LOCAL.test(code)) return this.#route.nodeCount ?? 1;
    if (!isOpen) return 1;
    return this.#wasSeen || code.startsWith("FUNDS_") ? Infinity : MAX_REFUSALS;
  }

  #noteFailure(error: unknown, isOpen: boolean): void {
    // The end of the time says less than the error before it.
    if (codeOf(error) !== "PAYMENT_NOT_STARTED" || this.#problem === undefined)
      this.#problem = error instanceof Error ? error : new Error(String(error));
    const tries = this.#triesFor(error, isOpen);
    if (tries === Infinity) return;
    this.#isStuck ||= ++this.#failures >= tries;
    if (isOpen || tries > 1) this.#route.leaveNode?.();
  }

  async #look(steps: PaymentSteps, round: number): ReturnType<PaymentSteps["look"]> {
    const { leftMs, onSilence } = this.#route;
    const waitMs = Math.min(FIRST_WAIT_MS * 2 ** (round - 1), MAX_WAIT_MS, Math.max(leftMs(), 0));
    let silence: Error | undefined;
    try {
      return await steps.look(this.#isPending ? waitMs : 0);
    } catch (error) {
      if (isPassing(error) && isUnclear(error)) silence = error;
      throw error;
    } finally {
      if (this.#isSilent !== (silence !== undefined)) onSilence?.(silence?.message);
      this.#isSilent = silence !== undefined;
    }
  }

  /** A pending payment needs no pause, unless the node ends its waits at once. */
  async #pause(round: number, startMs: number): Promise<void> {
    const { leftMs, monotonicMs, pause, leaveNode } = this.#route;
    const problem = this.#problem;
    const busyMs =
      !this.#isPending && problem instanceof RemoteError ? problem.retryAfterMs : undefined;
    const usualMs = Math.min(FIRST_PAUSE_MS * 2 ** round, MAX_PAUSE_MS) - (monotonicMs() - startMs);
    const pauseMs = Math.min(
      busyMs === undefined ? usualMs : busyDelayMs(busyMs, Math.random()),
      leftMs(),
    );
    if (pauseMs > 0) await pause(pauseMs);
    if (monotonicMs() - (this.#atNodeSinceMs ?? Infinity) < MAX_WAIT_MS) return;
    this.#atNodeSinceMs = monotonicMs();
    leaveNode?.();
  }

  async #repeat(
    steps: PaymentSteps,
    until: "accepted" | "final",
  ): Promise<PaymentResult | Error | undefined> {
    const { leftMs, monotonicMs } = this.#route;
    const isEnough = (): boolean => until === "accepted" && this.#wasSeen && this.#isPending;
    // The last step is a look, because an action may have ended the payment, or failed because another call has.
    for (let round = 0; this.#route.signal?.aborted !== true; round++) {
      const isLast = (): boolean => round > 0 && (leftMs() <= 0 || this.#isStuck);
      const [startMs, wasPending] = [monotonicMs(), this.#isPending];
      let hasActed = false;
      try {
        const result = await this.#look(steps, round);
        if (result !== undefined) return result;
        hasActed = !isLast() && !isEnough();
        if (hasActed) await steps.act();
      } catch (error) {
        this.#noteFailure(error, steps.describeOpen() !== undefined);
      }
      if (isEnough() || (isLast() && !hasActed)) break;
      if (!this.#isStuck && (wasPending || !this.#isPending)) await this.#pause(round, startMs);
    }
    return undefined;
  }

  /**
   * @param until with "accepted", it ends as open once a node has the payment.
   * @throws only if nothing was paid by this call, and nothing that it has sent can still pay.
   */
  async run(steps: PaymentSteps, until: "accepted" | "final"): Promise<PaymentResult> {
    const result = await this.#repeat(steps, until).finally(() => this.release());
    if (result instanceof Error) throw result;
    if (result !== undefined) return result;
    const [facts, problem] = [steps.describeOpen(), this.#problem];
    if (facts !== undefined) {
      const last = codeOf(problem) === "PAYMENT_NOT_STARTED" ? undefined : problem;
      return {
        ...facts,
        status: "open",
        wasSeen: this.#wasSeen,
        problem: last,
        isStuck: this.#isStuck,
      };
    }
    this.#route.signal?.throwIfAborted();
    throw problem ?? notStarted();
  }
}
