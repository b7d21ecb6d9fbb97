// Makes the payments of an application over a pool of nodes. make-payment.ts decides what is signed and sent. This adds
// what concurrent calls need: turns, the coins that open payments hold, and a deadline that holds at every step.

import { toHex } from "@timecoin/protocol/codec/hex";
import { outPointText } from "@timecoin/protocol/codec/out-point";
import { CodedError } from "@timecoin/protocol/types/errors";
import { codeOf } from "../client/error-code.ts";
import { type Budget, type NodePool } from "../client/node-pool.ts";
import { pause, unlessAborted } from "../client/pause.ts";
import { retryFor } from "../client/retry-busy.ts";
import type { RpcClient } from "../client/rpc-client.ts";
import {
  type AttemptTerms,
  draftAttempt,
  draftCancellation,
  signAttempt,
} from "../draft/draft-attempt.ts";
import type { PreparedTransfer } from "../draft/send-transfer.ts";
import type { ProofTerms } from "../prove/payment-prover.ts";
import { type PaymentStore, StoredPayment } from "../records/payment-store.ts";
import { AddressTurns, type Turn } from "./address-turns.ts";
import { advised, rethrowAdvised, withAdvice } from "./advice.ts";
import type { PaymentRoute } from "./deliver-transfer.ts";
import type { FinalTransfer } from "./follow-transfer.ts";
import {
  type Attempt,
  makePayment,
  memoryJournal,
  type PaymentJournal,
  type PaymentPlan,
  type PaymentResult,
} from "./make-payment.ts";
import { errorOfPayment } from "./payment-errors.ts";
import type {
  CheckedCancel,
  CheckedOrder,
  CheckedTerms,
  SignedBytes,
  Wait,
} from "./payment-order.ts";
import { routeOver } from "./pool-route.ts";
import { checkSigned, decodePayment, type SignedPayment } from "./signed-payment.ts";

/** A final payment. */
export type Receipt = Omit<PreparedTransfer, "ancestors"> &
  FinalTransfer & {
    /** Set if an earlier call with this idempotency key built the transaction. */
    readonly repeated?: true;
    /** Set if the node already had this transaction, and an equal payment of another process could be the same one. */
    readonly mayBeShared?: true;
  };

/** Which transaction became final: the payment, or one that excludes it. */
export type Cancellation =
  | ({ readonly status: "paid"; readonly txid: string } & FinalTransfer)
  | { readonly status: "cancelled"; readonly txid: string; readonly conflictTxid: string };

export interface PayerOptions extends ProofTerms {
  readonly pool: NodePool;
  readonly genesisHash: string;
  readonly timeoutMs: number;
  readonly store: PaymentStore | undefined;
  /** Nothing is sent before it has settled. */
  readonly whenReady: () => Promise<unknown>;
}

/** The time of one call. */
interface Call extends Budget {
  readonly timeoutMs: number;
  readonly callerSignal: AbortSignal | undefined;
}

/** A send that the store may not know yet. */
interface Starting {
  readonly idempotencyKey: string | undefined;
  /** Resolves when its transaction is in the store, or the call has ended. */
  readonly saved: PromiseWithResolvers<void>;
  isCancelled: boolean;
}

/** A request that is under way when the time is over gets so much longer, so that a last lookup can respond. */
const GRACE_MS = 1_000;
/** Only the store knows whether an aborted call has an open payment, so it gets so much longer. */
const STORE_GRACE_MS = 5_000;
/** The longest delay that a timer takes. */
const MAX_TIMER_MS = 2 ** 31 - 1;
/** How many transactions of earlier calls are remembered. */
const MAX_RECENT = 1_000;

/** Another node may keep the blocks that prove a coin. */
const isLocal = (error: unknown): boolean => codeOf(error) === "COIN_UNPROVEN";

const notStarted = ({ timeoutMs }: Call): CodedError =>
  new CodedError(
    "PAYMENT_NOT_STARTED",
    `the timeout of ${timeoutMs} ms was over before the payment could be sent. Nothing was paid`,
  );

async function soonAfterAbort<T>(
  work: Promise<T> | T,
  signal: AbortSignal | undefined,
): Promise<T> {
  try {
    return await unlessAborted(work, signal);
  } catch (error) {
    if (signal?.aborted !== true) throw error;
    return await unlessAborted(work, AbortSignal.timeout(STORE_GRACE_MS));
  }
}

export class Payer {
  readonly #options: PayerOptions;
  readonly #turns = new AddressTurns();
  /** The transactions that calls are waiting for. Their coins are not offered to other payments. */
  readonly #open = new Map<object, SignedPayment & { readonly coins: readonly string[] }>();
  readonly #starting = new Set<Starting>();
  /** By txid, the oldest first. A caller that has kept only the hex gets its ancestors from here. */
  readonly #recent = new Map<string, SignedPayment>();

  constructor(options: PayerOptions) {
    this.#options = options;
  }

  /** With a timeout of 0, each step is tried once. */
  async #timed<T>(wait: Wait, work: (call: Call) => Promise<T>): Promise<T> {
    const { timeoutMs = this.#options.timeoutMs, signal: callerSignal } = wait;
    const late = new AbortController();
    const signal = AbortSignal.any([late.signal, ...(callerSignal ? [callerSignal] : [])]);
    const call = { ...retryFor(timeoutMs, signal), signal, timeoutMs, callerSignal };
    const hasTimer = timeoutMs > 0 && timeoutMs + GRACE_MS <= MAX_TIMER_MS;
    const abort = (): void => late.abort(notStarted(call));
    const timer = hasTimer ? setTimeout(abort, timeoutMs + GRACE_MS) : undefined;
    try {
      if (this.#options.genesisHash === "")
        await this.#options.pool.client(call).call("getblockchaininfo", {});
      return await work(call).catch(rethrowAdvised);
    } finally {
      clearTimeout(timer);
    }
  }

  /** @throws the signal's reason; CodedError PAYMENT_NOT_STARTED. */
  #refuseIfOver(call: Call): void {
    call.signal?.throwIfAborted();
    if (call.timeoutMs > 0 && call.leftMs() <= 0) throw notStarted(call);
  }

  async #waitFor(event: Promise<unknown>, call: Call): Promise<void> {
    const came = new AbortController();
    const isLimited = call.timeoutMs < MAX_TIMER_MS;
    const over = isLimited
      ? [pause(Math.max(0, Math.ceil(call.leftMs())), came.signal).then(() => false)]
      : [];
    try {
      const isInTime = Promise.race([event.then(() => true), ...over]);
      if (!(await unlessAborted(isInTime, call.signal))) throw notStarted(call);
    } finally {
      came.abort();
    }
  }

  #termsAt(client: RpcClient, terms: CheckedTerms): AttemptTerms {
    const { genesis, genesisHash, isNodeTrusted } = this.#options;
    const open = [...this.#open.values()];
    return {
      client,
      genesis,
      genesisHash,
      isNodeTrusted,
      keys: terms.keys,
      leastFee: terms.leastFee,
      maxFee: terms.maxFee,
      randomBytes: (sizeBytes) => crypto.getRandomValues(new Uint8Array(sizeBytes)),
      reserved: new Set(open.flatMap(({ coins }) => coins)),
      ownPayment: (txid) => open.find((one) => one.txid === txid),
    };
  }

  async #sign(
    order: CheckedOrder,
    call: Call,
    claim?: (txid: string) => Promise<boolean> | boolean,
  ): Promise<Attempt<PreparedTransfer>> {
    const { pool } = this.#options;
    const draftAt = ({ url }: { readonly url: string }) =>
      draftAttempt(this.#termsAt(pool.clientOf(url, call.signal), order), order.spending, claim);
    const drafted = await pool.run(draftAt, call, isLocal);
    this.#refuseIfOver(call);
    const attempt = await signAttempt(drafted, order.keys, call.signal);
    this.#refuseIfOver(call);
    return attempt;
  }

  async #signCancellation(
    terms: CheckedTerms,
    payment: SignedPayment,
    call: Call,
  ): Promise<SignedPayment | undefined> {
    const client = this.#options.pool.client({ ...call, leftMs: () => 0 });
    const drafted = await draftCancellation(this.#termsAt(client, terms), payment);
    return drafted && (await signAttempt(drafted, terms.keys, call.signal)).transfer;
  }

  #remember({ txid, hex, fee, ancestors }: SignedPayment): void {
    this.#recent.set(txid, { txid, hex, fee, ancestors });
    const [oldest = ""] = this.#recent.keys();
    if (this.#recent.size > MAX_RECENT) this.#recent.delete(oldest);
  }

  async #run<T extends SignedPayment>(
    call: Call,
    plan: Omit<PaymentPlan<T>, "until">,
    onSubmitted?: () => void,
  ): Promise<PaymentResult<T>> {
    const { pool, genesis, genesisHash, isNodeTrusted, prover } = this.#options;
    const route: PaymentRoute = {
      ...routeOver(pool, call),
      genesis,
      genesisHash,
      isNodeTrusted,
      prover,
      ...(onSubmitted && { onSubmitted }),
    };
    const onDelivery = (transfer: T): void => {
      const coins = decodePayment(transfer.hex).body.inputs.map(outPointText);
      this.#open.set(call, { ...transfer, coins });
      this.#remember(transfer);
      plan.onDelivery?.(transfer);
    };
    try {
      return await makePayment(route, { ...plan, until: "final", onDelivery });
    } finally {
      this.#open.delete(call);
    }
  }

  #failure(
    result: Parameters<typeof errorOfPayment>[0],
    { callerSignal, signal }: Call,
    idempotencyKey?: string,
  ): unknown {
    const when = callerSignal?.aborted === true ? "before the wait was aborted" : "in time";
    const isAbort = result.status === "open" && result.problem === signal?.reason;
    const reported = isAbort ? { ...result, problem: undefined } : result;
    return advised(errorOfPayment(reported, { idempotencyKey, when }));
  }

  #storeFor({ signal }: Call): PaymentStore | undefined {
    const { store } = this.#options;
    return (
      store && {
        get: (name) => soonAfterAbort(store.get(name), signal),
        add: (name, text) => soonAfterAbort(store.add(name, text), signal),
      }
    );
  }

  #stored(idempotencyKey: string, call: Call): StoredPayment {
    const store = this.#storeFor(call);
    if (store !== undefined) return new StoredPayment(store, idempotencyKey);
    throw new CodedError("SDK_USAGE", "idempotencyKey needs the option store of connect()");
  }

  /** The payment that a key or signed bytes name. Bytes that the store knows stand for their whole payment. */
  async #find(
    named: CheckedCancel["payment"],
    call: Call,
  ): Promise<{ journal: PaymentJournal<SignedPayment>; idempotencyKey: string | undefined }> {
    const ofRecord = (stored: StoredPayment) => ({
      journal: stored.journal(this.#options.genesisHash, undefined),
      idempotencyKey: stored.idempotencyKey,
    });
    if (typeof named === "string") return ofRecord(this.#stored(named, call));
    const [payment, store] = [this.#checked(named), this.#storeFor(call)];
    const stored = store && (await StoredPayment.ofTransaction(store, payment.txid));
    if (stored !== undefined) return ofRecord(stored);
    const journal = store ? StoredPayment.journalOfBytes(store, payment) : memoryJournal(payment);
    return { journal, idempotencyKey: named.idempotencyKey };
  }

  /** @throws CodedError CODEC_MALFORMED, TX_WITNESS_COUNT or TX_SIGNATURE. */
  #checked(signed: Omit<SignedPayment, "txid">): SignedPayment {
    const payment = withAdvice(() => checkSigned(this.#options.genesisHash, signed));
    const known = this.#recent.get(payment.txid);
    const fee = payment.fee ?? known?.fee;
    return { ...(payment.ancestors?.length ? payment : (known ?? payment)), fee };
  }

  prepare(order: CheckedOrder): Promise<PreparedTransfer> {
    return this.#timed(order, async (call) => {
      const { transfer } = await this.#sign(order, call);
      if (transfer.ancestors !== undefined) this.#remember(transfer);
      return transfer;
    });
  }

  send(order: CheckedOrder): Promise<Receipt> {
    return this.#timed(order, async (call) => {
      const { idempotencyKey, spending, keys } = order;
      const stored = idempotencyKey === undefined ? undefined : this.#stored(idempotencyKey, call);
      const claim = (txid: string) => stored?.claim(txid) ?? !this.#recent.has(txid);
      let turn: Turn | undefined;
      const endTurn = (): void => turn?.end();
      const sign = async (): Promise<Attempt<PreparedTransfer>> => {
        endTurn();
        this.#open.delete(call);
        turn = this.#turns.take(keys.map(({ publicKey }) => toHex(publicKey)));
        await this.#waitFor(Promise.all([turn.ready, this.#options.whenReady()]), call);
        return await this.#sign(order, call, claim);
      };
      const starting = { idempotencyKey, saved: Promise.withResolvers<void>(), isCancelled: false };
      this.#starting.add(starting);
      const plan = {
        isWithdrawn: () => starting.isCancelled,
        onDelivery: () => starting.saved.resolve(),
        journal:
          stored?.journal(this.#options.genesisHash, spending) ?? memoryJournal<PreparedTransfer>(),
        sign,
        signCancellation: (payment: SignedPayment) => this.#signCancellation(order, payment, call),
      };
      const result = await this.#run(call, plan, endTurn).finally(() => {
        endTurn();
        this.#starting.delete(starting);
        starting.saved.resolve();
      });
      if (result.status !== "final") throw this.#failure(result, call, idempotencyKey);
      const { ancestors: _ancestors, ...facts } = result.transfer;
      return {
        ...facts,
        height: result.height,
        blockhash: result.blockhash,
        ...(result.isResumed && { repeated: true }),
        ...(result.wasKnown && { mayBeShared: true }),
      };
    });
  }

  /** Submits bytes that may have been submitted before. */
  submit(
    signed: SignedBytes | string,
    wait: Wait,
  ): Promise<FinalTransfer & { readonly txid: string }> {
    return this.#timed(wait, async (call) => {
      const bytes = typeof signed === "string" ? { hex: signed } : signed;
      const { journal, idempotencyKey } = await this.#find(bytes, call);
      // Others may have the bytes, so the payment is open even if this call ends here.
      await this.#waitFor(this.#options.whenReady(), call).catch(() => undefined);
      const result = await this.#run(call, { journal });
      if (result.status !== "final") throw this.#failure(result, call, idempotencyKey);
      return { txid: result.transfer.txid, height: result.height, blockhash: result.blockhash };
    });
  }

  /** Keeps the sends of this key from submitting what they are signing, and waits until there is a record to cancel. */
  async #withdraw(idempotencyKey: string, call: Call): Promise<void> {
    const sends = [...this.#starting].filter((send) => send.idempotencyKey === idempotencyKey);
    for (const send of sends) send.isCancelled = true;
    if (sends.length === 0 || (await this.#stored(idempotencyKey, call).read())) return;
    await this.#waitFor(Promise.all(sends.map(({ saved }) => saved.promise)), call).catch(
      (error: unknown) => {
        if (codeOf(error) !== "PAYMENT_NOT_STARTED") throw error;
        const reason = `the payment with the key ${idempotencyKey} still waits for its turn or its signer. This connection will not send it`;
        throw new CodedError("PAYMENT_NOT_STARTED", reason, { details: { isCancelling: true } });
      },
    );
  }

  cancel(order: CheckedCancel): Promise<Cancellation> {
    return this.#timed(order, async (call) => {
      if (typeof order.payment === "string") await this.#withdraw(order.payment, call);
      const { journal, idempotencyKey } = await this.#find(order.payment, call);
      const result = await this.#run(call, {
        journal,
        cancels: true,
        signCancellation: (transfer) => this.#signCancellation(order, transfer, call),
      });
      const { txid } = result.transfer;
      if (result.status === "open") throw this.#failure(result, call, idempotencyKey);
      return result.status === "final"
        ? { status: "paid", txid, height: result.height, blockhash: result.blockhash }
        : { status: "cancelled", txid, conflictTxid: result.conflictTxid };
    });
  }
}
