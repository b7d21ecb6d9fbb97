// The steps of a payment that the ledger knows by its payer and id (docs/design/payments.md#paying-once). At most one of
// its transactions becomes final, so signing another is always safe. What needs care is the result "never final", after
// which a user pays again under a new id. It is reported only if it holds for every attempt, whoever has signed it.

import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { isNamed, orderHashOf, paymentIdOf, UNNAMED } from "@timecoin/protocol/crypto/payment-id";
import type { PaymentTerms, UnixMs } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { UNNAMED_MARKER_MS } from "@timecoin/protocol/types/limits";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import { codeOf, isUnknownMethod } from "../client/error-code.ts";
import { getFeeRules } from "../draft/coin-offer.ts";
import {
  type DraftOrder,
  type DraftRequest,
  type FeeTerms,
  keyHashIn,
  linesOf,
  type PaymentIdentity,
  rulesTooOld,
} from "../draft/draft-transfer.ts";
import { notOwner, type PreparedTransfer } from "../draft/send-transfer.ts";
import type { Keyring } from "../keys/signer.ts";
import type { Delivery, PaymentSteps } from "./delivery.ts";
import {
  confirmFinal,
  confirmPayment,
  getPayment,
  getTransactionState,
  type PaymentQuery,
  type PaymentState,
  refuseUnprovable,
} from "./follow-transfer.ts";
import { createRetriedId, expiryAfter, hasOneAttempt, lifetimeFor } from "./payment-ids.ts";
import type { FinalTransfer, PaymentFacts, PaymentResult } from "./payment-result.ts";
import type { PaymentRoute } from "./payment-route.ts";
import { PlainPayment } from "./plain-payment.ts";
import { ChainSearch, lacksBlocks } from "./search-chain.ts";
import {
  checkSigned,
  type DecodedPayment,
  decodePayment,
  describeOrder,
  describeSigned,
  isCancellation,
  signersOf,
} from "./signed-payment.ts";

export interface LedgerPlan extends FeeTerms {
  /** Those of the keyring. */
  readonly addresses: readonly string[];
  /** Without it, only `given` is submitted. */
  readonly keyring?: Keyring | undefined;
  /** What the keyring pays. Without it, the keyring cancels. */
  readonly order?: DraftOrder | undefined;
  /** An attempt that an earlier call has signed, with the fee that its payer accepts. */
  readonly given?: PreparedTransfer | undefined;
  readonly named?: NamedPlan | undefined;
  /** Throws if the payment may be older than what the node remembers. */
  readonly refuseForgotten: (state: PaymentState) => Promise<void>;
  /** True once the caller cancels the payment. Nothing is submitted from then on. */
  readonly isWithdrawn?: (() => boolean) | undefined;
}

export interface NamedPlan {
  readonly idempotencyKey: string;
  /** The addresses under which the payment may exist. The first is the payer of a new one. */
  readonly payers: readonly string[];
  /** Called before the first signature, and when the node shows the payment. A returned error ends the call. */
  readonly claim: (payer: string) => Promise<Error | undefined>;
}

const CANCELLED_ORDER = orderHashOf([]);

/** As getPayment. @throws CodedError RULES_TOO_OLD at a node of 0.3.0. */
export async function getNamedPayment(
  route: PaymentRoute,
  query: PaymentQuery,
  waitMs = 0,
): Promise<PaymentState> {
  return await getPayment(route, query, waitMs).catch(async (error: unknown) => {
    if (!isUnknownMethod(error)) throw error;
    const { rulesVersion } = await getFeeRules(route.client);
    throw rulesVersion < PAYMENT_ID_RULES ? rulesTooOld("an idempotency key", rulesVersion) : error;
  });
}

export class LedgerPayment implements PaymentSteps {
  readonly #route: PaymentRoute;
  readonly #delivery: Delivery;
  readonly #plan: LedgerPlan;
  readonly #search: ChainSearch;
  /** What a final transaction must state to be this payment. Undefined if the call has no order. */
  readonly #orderHash: Uint8Array | undefined;
  /** The transactions that this call was given or has submitted, the newest last. */
  readonly #attempts: PreparedTransfer[] = [];
  /** The terms of the newest of them. */
  #terms: PaymentTerms | undefined;
  #state: PaymentState | undefined;
  /** The newest attempt that pays, as far as this call has seen one. */
  #paying: PreparedTransfer | undefined;
  /** Why the last attempt could not be drafted. */
  #lack: Error | undefined;
  #fatal: Error | undefined;
  /** Takes over if the chain has older rules. */
  #plain: PlainPayment | undefined;

  /** @throws CodedError ADDRESS_… */
  constructor(route: PaymentRoute, delivery: Delivery, plan: LedgerPlan) {
    [this.#route, this.#delivery, this.#plan] = [route, delivery, plan];
    this.#search = new ChainSearch(route);
    const { order, given, named } = plan;
    const lines = order && linesOf(order.spending, route.network);
    if (given !== undefined) this.#add(given);
    const givenHash = this.#paying && this.#terms?.orderHash;
    this.#orderHash = lines
      ? named
        ? orderHashOf(lines)
        : UNNAMED
      : this.#cancels
        ? undefined
        : givenHash;
  }

  get #cancels(): boolean {
    return this.#plan.keyring !== undefined && this.#plan.order === undefined;
  }

  #add(transfer: PreparedTransfer): void {
    const { body } = decodePayment(transfer.hex);
    this.#attempts.push(transfer);
    this.#terms = body.terms;
    if (!isCancellation(body)) this.#paying = transfer;
  }

  #factsOf(transfer: PreparedTransfer, isCancelled: boolean): PaymentFacts {
    const isResumed = transfer === this.#plan.given || !this.#attempts.includes(transfer);
    return { transfer, isCancelled, isResumed };
  }

  #describe(shown: DecodedPayment): PreparedTransfer {
    const own = this.#attempts.find(({ txid }) => txid === shown.txid);
    return own ?? describeSigned(shown, this.#route.network, this.#plan.order?.spending);
  }

  describeOpen(): PaymentFacts | undefined {
    if (this.#plain !== undefined) return this.#plain.describeOpen();
    const pending = this.#state?.status === "pending" ? this.#state : undefined;
    const newest = this.#attempts.at(-1);
    const shown = pending?.shown && this.#describe(pending.shown);
    const transfer = newest || shown ? (this.#paying ?? newest ?? shown) : undefined;
    return (
      transfer &&
      this.#factsOf(
        transfer,
        this.#cancels || pending?.cancelled === true || transfer !== this.#paying,
      )
    );
  }

  /** Undefined for an unnamed payment that has no id yet. */
  #query(): PaymentQuery | undefined {
    const { named } = this.#plan;
    const terms = this.#terms;
    const payer = terms && encodeAddress(terms.payer, this.#route.network);
    if (named === undefined)
      return terms && payer ? { payers: [payer], paymentId: toHex(terms.paymentId) } : undefined;
    return { payers: payer ? [payer] : named.payers, idempotencyKey: named.idempotencyKey };
  }

  async look(waitMs: number): Promise<PaymentResult | Error | undefined> {
    if (this.#plain !== undefined) return await this.#plain.look(waitMs);
    const query = this.#query();
    if (this.#fatal !== undefined || query === undefined) return this.#fatal;
    const found = await getNamedPayment(this.#route, query, waitMs);
    const own = this.#attempts.find(({ txid }) => txid === found.txid);
    const state =
      own && found.shown === undefined ? { ...found, shown: decodePayment(own.hex) } : found;
    const isOther = !state.cancelled && this.#isOtherOrder(state);
    const pays = state.status !== "unknown" && !state.cancelled && !isOther;
    const isPending = state.status === "pending";
    this.#state = state;
    this.#delivery.noteState({
      isPending,
      isOwn: own !== undefined && own === this.#attempts.at(-1),
      pays,
    });
    if (state.status === "unknown") return await this.#findEnd(state);
    // An attempt of this call may still win against a pending one.
    if (isOther && (!isPending || this.#attempts.length === 0)) return await this.#mismatch(state);
    // The ledger has the result, so a store that fails must not hide it.
    await this.#plan.named?.claim(state.payer).catch(() => undefined);
    if (!isPending) return await this.#conclude(state);
    if (pays && state.shown) this.#paying = this.#describe(state.shown);
    return undefined;
  }

  #isOtherOrder({ orderHash = toHex(UNNAMED), status }: PaymentState): boolean {
    return (
      status !== "unknown" && this.#orderHash !== undefined && orderHash !== toHex(this.#orderHash)
    );
  }

  async #mismatch(state: PaymentState): Promise<Error> {
    const { txid = "", status, shown } = state;
    if (status === "final") await confirmPayment(this.#route, { ...state, txid });
    const { amount, to, receivers } = shown
      ? describeSigned(shown, this.#route.network)
      : describeOrder(undefined);
    const what = shown ? ` of ${amount} TIME to ${receivers ? `${receivers} receivers` : to}` : "";
    const key = this.#plan.named ? `the key ${this.#plan.named.idempotencyKey}` : "its payment id";
    const reason = `${key} belongs to payment ${txid}${what}, which is ${status}. Its receivers or amounts differ from these`;
    return new CodedError("IDEMPOTENCY_MISMATCH", reason, { details: { txid } });
  }

  /** The result of a payment that has a marker, or that the history knows. */
  async #conclude(state: PaymentState): Promise<PaymentResult> {
    const { txid, shown, payer: from, paymentId } = state;
    if (txid === undefined) {
      const own = await this.#findOwn();
      if (typeof own === "object") return own;
      throw await lacksBlocks(
        this.#route.client,
        `whether block ${state.height} has the payment or its cancellation`,
      );
    }
    const final = await confirmPayment(this.#route, { ...state, txid });
    const known = { ...describeOrder(this.#plan.order?.spending), txid, from, paymentId };
    return this.#resultOf(shown ? this.#describe(shown) : known, state.cancelled, final);
  }

  #resultOf(transfer: PreparedTransfer, cancelled: boolean, final: FinalTransfer): PaymentResult {
    if (!cancelled) return { status: "final", ...final, ...this.#factsOf(transfer, false) };
    const facts = this.#factsOf(this.#paying ?? describeOrder(this.#plan.order?.spending), true);
    return { status: "conflict", conflictTxid: transfer.txid, ...facts };
  }

  /** Looks for these transactions by their txids. */
  async #findOwn(
    attempts: readonly PreparedTransfer[] = this.#attempts,
  ): Promise<PaymentResult | "absent" | "unsure"> {
    let absence: "absent" | "unsure" = "absent";
    for (const transfer of attempts) {
      const state = await getTransactionState(this.#route.client, transfer.txid);
      if (typeof state === "object") {
        const final = await confirmFinal(this.#route, transfer.txid, state);
        return this.#resultOf(transfer, isCancellation(decodePayment(transfer.hex).body), final);
      }
      if (state !== "absent") absence = "unsure";
    }
    return absence;
  }

  /** Whether no other call can have signed an attempt that pays. */
  #knowsAllAttempts(terms: PaymentTerms): boolean {
    const { given, named } = this.#plan;
    return given === undefined
      ? named === undefined
      : !isNamed(terms) && hasOneAttempt(terms) && this.#paying !== undefined;
  }

  /** The result of a payment that the node does not know. Undefined if it can still be made. */
  async #findEnd({ head }: PaymentState): Promise<PaymentResult | Error | undefined> {
    const [terms, { keyring }] = [this.#terms, this.#plan];
    if (terms === undefined) return undefined;
    const isExpired = head.timeMs >= terms.expiresAtMs;
    const signsAgain =
      keyring !== undefined && this.#lack === undefined && this.#route.leftMs() > 0;
    if (isExpired && !isNamed(terms)) return await this.#findExpiredEnd(terms, head);
    if (isExpired && keyring === undefined) {
      const reason =
        "this transaction has expired. Only a call with its idempotency key can end the payment";
      return this.#delivery.giveUp(new CodedError("TX_EXPIRED", reason));
    }
    this.#delivery.isLost ||= isExpired;
    if (signsAgain || (!this.#delivery.isLost && this.#lack === undefined)) return undefined;
    // With no attempt left, "this call has paid nothing" is true whatever other calls have signed.
    const endsWithLack = this.#lack !== undefined && !this.#cancels;
    if (!endsWithLack && !this.#knowsAllAttempts(terms)) return undefined;
    const conflict = await this.#findConflict();
    return conflict && endsWithLack ? this.#lack : conflict;
  }

  /** Undefined unless every attempt that pays has lost a coin to a final transaction. */
  async #findConflict(): Promise<PaymentResult | undefined> {
    let conflictTxid: string | undefined;
    for (const attempt of this.#attempts.map(({ hex }) => decodePayment(hex))) {
      if (isCancellation(attempt.body)) continue;
      conflictTxid = await this.#search.findConflict(attempt, []);
      if (conflictTxid === undefined) return undefined;
    }
    return (
      this.#paying && {
        status: "conflict",
        conflictTxid,
        ...this.#factsOf(this.#paying, this.#cancels),
      }
    );
  }

  /** An unnamed payment has one expiry, so it is final now or never. */
  async #findExpiredEnd(terms: PaymentTerms, head: PaymentState["head"]): Promise<PaymentResult> {
    const [route, paying] = [this.#route, this.#paying];
    if (route.prover === undefined) route.onFinal?.(head.height);
    let found =
      head.timeMs < terms.expiresAtMs + UNNAMED_MARKER_MS ? "absent" : await this.#findOwn();
    if (typeof found === "object") return found;
    const conflict = this.#knowsAllAttempts(terms) ? await this.#findConflict() : undefined;
    if (conflict !== undefined) return conflict;
    if (head.timeMs >= terms.expiresAtMs + UNNAMED_MARKER_MS && !this.#knowsAllAttempts(terms)) {
      const other = paying
        ? await this.#search.findAttempt(decodePayment(paying.hex), terms)
        : "unsure";
      const result =
        typeof other === "object" ? await this.#findOwn([this.#describe(other)]) : other;
      if (typeof result === "object") return result;
      found = other === "absent" ? "absent" : "unsure";
    }
    if (found !== "absent")
      throw await lacksBlocks(route.client, "whether the payment became final before it expired");
    refuseUnprovable(route, "that the payment has expired and was not made");
    const transfer = paying ?? describeOrder(undefined);
    return {
      status: "conflict",
      conflictTxid: undefined,
      ...this.#factsOf(transfer, this.#cancels),
    };
  }

  /** The pending transaction, if this call must replace it. */
  #findRival(): { readonly txid: string; readonly fee: bigint } | undefined {
    const state = this.#state;
    const fee = state?.shown?.body.terms?.fee;
    if (state?.status !== "pending" || state.txid === undefined || fee === undefined)
      return undefined;
    const isSameKind =
      state.cancelled === this.#cancels && (this.#cancels || !this.#isOtherOrder(state));
    const outbids = isSameKind ? (this.#plan.leastFee ?? 0n) > fee : this.#cancels;
    if (!outbids || this.#plan.keyring === undefined || state.shown === undefined) return undefined;
    // The replacement pays more than this fee, so the payer must have signed it.
    const signed = checkSigned(this.#route.genesisHash, state.shown.hex);
    if (signersOf(signed, this.#route.network)[0] === state.payer) return { txid: state.txid, fee };
    throw new CodedError(
      "RPC_BAD_ANSWER",
      `${this.#route.client.url} shows a transaction that its payer has not signed`,
    );
  }

  async act(): Promise<void> {
    if (this.#plain !== undefined) return await this.#plain.act();
    const { keyring, given, isWithdrawn } = this.#plan;
    const rival = this.#findRival();
    if ((this.#state?.status === "pending" && rival === undefined) || isWithdrawn?.()) return;
    const newest = this.#attempts.at(-1);
    const isSigned = newest !== undefined && newest !== given && !this.#delivery.isLost;
    const outbids = rival === undefined || (this.#terms?.fee ?? 0n) > rival.fee;
    const transfer =
      keyring === undefined || (isSigned && outbids) ? newest : await this.#sign(keyring, rival);
    if (transfer === undefined || isWithdrawn?.()) return this.#delivery.release();
    if (transfer.paymentId === undefined) {
      const plan = {
        attempts: [{ transfer }],
        isResumed: false,
        isCancelled: false,
        maySubmit: () => true,
      };
      this.#plain = new PlainPayment(this.#route, this.#delivery, plan);
    } else if (transfer !== newest) this.#add(transfer);
    await this.#delivery.submit(transfer, this.#plain !== undefined || transfer === this.#paying);
  }

  /** Undefined if the claim has ended the call. */
  async #sign(
    keyring: Keyring,
    replaces: { readonly txid: string; readonly fee: bigint } | undefined,
  ) {
    const { addresses, order, named, leastFee, maxFee } = this.#plan;
    const payer = this.#state?.payer ?? addresses[0] ?? "";
    if (!addresses.includes(payer)) return void (this.#fatal = notOwner(payer));
    if (this.#state?.status === "unknown") await this.#plan.refuseForgotten(this.#state);
    const request = {
      ...order,
      leastFee,
      maxFee,
      addresses,
      spending: this.#spending(payer),
      identify: (headTimeMs: UnixMs) => this.#identify(payer, headTimeMs),
      needsTerms: named
        ? "an idempotency key"
        : this.#terms && "a second transaction of this payment",
      replaces,
      // Small coins are the likeliest to be taken by another process.
      tidies: this.#attempts.length === 0,
    };
    try {
      this.#lack = undefined;
      return await this.#delivery.sign(keyring, request, async () => {
        this.#fatal = await named?.claim(payer);
        if (this.#fatal !== undefined) throw this.#fatal;
      });
    } catch (error) {
      if (error === this.#fatal) return undefined;
      if (
        error instanceof Error &&
        /^(FUNDS_|NOTHING_TO_MERGE|FEE_TOO_HIGH|SIGNER_FAILED)/.test(codeOf(error) ?? "")
      )
        this.#lack = error;
      // The last attempt may have lost its coin only to a transaction that never becomes final.
      if (this.#lack === undefined || this.#paying === undefined || this.#cancels || replaces)
        throw error;
      return this.#attempts.at(-1) ?? Promise.reject(error);
    }
  }

  #spending(payer: string): DraftRequest["spending"] {
    const { spending } = this.#plan.order ?? { spending: { kind: "cancel", to: payer } as const };
    // findAttempt() relies on all attempts having one receiver.
    return spending.kind === "merge" ? { ...spending, to: this.#paying?.to } : spending;
  }

  #identify(address: string, headTimeMs: UnixMs): PaymentIdentity {
    const [route, terms, { named }] = [this.#route, this.#terms, this.#plan];
    const payer = keyHashIn(address, route.network);
    const expiresAtMs = expiryAfter(headTimeMs, route.nowMs(), lifetimeFor(route.timeoutMs));
    if (named === undefined && !(terms && isNamed(terms)))
      return (
        terms ?? {
          payer,
          paymentId: createRetriedId(expiresAtMs - headTimeMs),
          expiresAtMs,
          orderHash: UNNAMED,
        }
      );
    const paymentId = terms?.paymentId ?? paymentIdOf(payer, named?.idempotencyKey ?? "");
    return { payer, paymentId, expiresAtMs, orderHash: this.#orderHash ?? CANCELLED_ORDER };
  }
}
