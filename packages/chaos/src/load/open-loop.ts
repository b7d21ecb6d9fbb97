// The load generator. It is open-loop: payments are due at a given rate, whatever happened to earlier ones. Each
// goes to one member. If it gets no response or is not final after a while, the same bytes go to the next member,
// because a member that dies loses the payments that only it had. A coin is spent again once its last payment is final,
// so no payment depends on one that only another member holds. A busy member names the time to retry.
// A payment that has expired, as in a long halt, is signed again and still counts as the same payment.

import { busyDelayMs } from "@timecoin/sdk/client/retry-busy";
import { MAX_BATCH } from "@timecoin/sdk/client/rpc-client";
import type { RunClock } from "../chaos-network.ts";
import type { Load } from "../plan/experiment.ts";
import type { LoadFacts, Payment, PaymentKind } from "../verdict/observations.ts";
import type { Accounts, OwnedCoin, SignedPayment } from "./accounts.ts";
import type { LoadNetwork, Submission } from "./load-network.ts";

const TURN_MS = 10;
/**
 * Open requests per member. Further payments wait here and go out in full batches. Otherwise a slow member would get
 * ever more requests, and respond to none in time.
 */
const MAX_REQUESTS = 8;
const FOLLOW_MS = 100;
/** An accepted payment is sent again if it is not final after this time. */
const RETRY_MS = 5_000;
/** A rejected payment is sent again after this time: the member may have lacked the last block. */
const REFUSED_RETRY_MS = 500;
/** The first tries of a payment use the waits above, as the next member may be up. After them each wait doubles. */
const QUICK_TRIES = 3;
/** The longest wait. Without a backoff a slow network would get ever more requests. */
const MAX_RETRY_MS = 10_000;

interface Sent {
  /** Its newest transaction. */
  signed: SignedPayment;
  readonly sign: () => SignedPayment;
  readonly kind: PaymentKind;
  readonly dueAtMs: number;
  rival?: Sent;
  isAccepted: boolean;
  refusal?: string;
  /** Its last response was RPC_BUSY. A try without a response does not change this. */
  isBusy?: boolean;
  tries: number;
  /** The member that received it last. */
  member?: number;
  /** Infinity while it is queued or awaits a response. */
  retryAtMs: number;
}

export interface OpenLoopOptions {
  readonly load: Load;
  readonly accounts: Accounts;
  readonly coins: readonly OwnedCoin[];
  readonly network: LoadNetwork;
  readonly clock: RunClock;
  /** Blocks up to this height contain none of its payments. */
  readonly fromHeight: number;
  /** The clock for the payments' due times. */
  readonly nowMs: () => number;
}

/** Shifts by half a period, so that conflicting and invalid payments at equal rates do not coincide. */
const shifted = (index: number, permille: number): number =>
  index + Math.floor(500 / Math.max(1, permille));

/** Selects `permille` of every thousand payments, evenly spread. */
const isTurn = (index: number, permille: number): boolean =>
  Math.floor(((index + 1) * permille) / 1_000) > Math.floor((index * permille) / 1_000);

/** From 0 to 1. Taken from the txid, so that a run with the same seed repeats. */
const jitterOf = ({ signed }: Sent): number =>
  Number.parseInt(signed.txid.slice(0, 4), 16) / 0xffff;

export class OpenLoop {
  readonly #options: OpenLoopOptions;
  /** Coins that may be spent now, the longest unused first. */
  readonly #free: OwnedCoin[];
  readonly #sent: Sent[] = [];
  /** Queued for sending. */
  readonly #ready: Sent[] = [];
  /** How many requests each member has open. */
  readonly #openRequests: number[];
  /** Not final yet, by txid. */
  readonly #open = new Map<string, Sent>();
  readonly #requests = new Set<Promise<void>>();
  readonly #offering = new AbortController();
  readonly #following = new AbortController();
  readonly #loops: readonly Promise<void>[];
  #withheld = 0;
  #busyResponses = 0;
  #acceptedInDrain = 0;
  #due = 0;
  /** The current rate, when it began, and how many payments it has made due. */
  #pace: { readonly ratePerSecond: number; readonly fromMs: number; made: number };
  /** The member that received the last new payment. */
  #turn = -1;
  #height: number;

  constructor(options: OpenLoopOptions) {
    this.#options = options;
    this.#free = [...options.coins];
    this.#openRequests = Array.from({ length: options.network.memberCount }, () => 0);
    this.#height = options.fromHeight;
    this.#pace = { ratePerSecond: options.load.ratePerSecond, fromMs: options.nowMs(), made: 0 };
    this.#loops = [this.#offer(), this.#follow()];
  }

  setRate(ratePerSecond: number): void {
    this.#keepPace();
    this.#pace = { ratePerSecond, fromMs: this.#options.nowMs(), made: 0 };
  }

  /** Stops offering, and waits for pending payments for `drainMs` or until `now` is aborted. */
  async stop(drainMs: number, now?: AbortSignal): Promise<LoadFacts> {
    const { nowMs, clock } = this.#options;
    this.#offering.abort();
    const endMs = nowMs() + drainMs;
    const hasTime = (): boolean => nowMs() < endMs && now?.aborted !== true;
    while (this.#isAwaited() && hasTime()) await clock.sleep(FOLLOW_MS, this.#following.signal);
    this.#following.abort();
    await Promise.all([...this.#loops, ...this.#requests]);
    const payments = this.#sent.map(
      ({ signed, kind, dueAtMs, isAccepted, refusal, rival, isBusy, member }): Payment => ({
        txid: signed.txid,
        kind,
        dueAtMs,
        isAccepted,
        refusal,
        // A payment that was never sent waited here behind those that a busy network held up.
        isBusy: isBusy ?? (member === undefined && this.#busyResponses > 0),
        ...(rival === undefined ? {} : { rival: rival.signed.txid }),
      }),
    );
    return {
      payments,
      withheld: this.#withheld,
      busyResponses: this.#busyResponses,
      acceptedInDrain: this.#acceptedInDrain,
    };
  }

  #isAwaited(): boolean {
    return [...this.#open.values()].some(({ kind }) => kind !== "Invalid");
  }

  async #offer(): Promise<void> {
    const { clock, nowMs, load } = this.#options;
    const { signal } = this.#offering;
    const startMs = nowMs();
    const { burst = { every: Number.POSITIVE_INFINITY, payments: 0 } } = load;
    let bursts = 1;
    while (!signal.aborted) {
      const passedMs = nowMs() - startMs;
      this.#keepPace();
      for (; bursts * burst.every <= passedMs; bursts++)
        for (let made = 0; made < burst.payments; made++)
          this.#makeDue(this.#due++, startMs + bursts * burst.every);
      this.#dispatch();
      await clock.sleep(TURN_MS, signal);
    }
  }

  #keepPace(): void {
    const pace = this.#pace;
    const { ratePerSecond, fromMs } = pace;
    const wanted = Math.floor(((this.#options.nowMs() - fromMs) * ratePerSecond) / 1_000);
    for (; pace.made < wanted; pace.made++)
      this.#makeDue(this.#due++, fromMs + (pace.made * 1_000) / ratePerSecond);
  }

  /** Signs a payment, or counts it as withheld if no coin is free. */
  #makeDue(index: number, dueAtMs: number): void {
    const { accounts, load } = this.#options;
    const conflicting = load.conflictingPermille;
    const coin = this.#free.shift();
    if (coin === undefined) {
      this.#withheld++;
      return;
    }
    if (isTurn(index, load.invalidPermille)) {
      this.#add(() => accounts.payFalsely(coin, index), "Invalid", dueAtMs);
      this.#free.push(coin);
    } else if (isTurn(shifted(index, conflicting), conflicting)) {
      const one = this.#add(() => accounts.pay(coin), "Conflicting", dueAtMs);
      one.rival = this.#add(() => accounts.pay(coin, 1n), "Conflicting", dueAtMs);
      one.rival.rival = one;
    } else this.#add(() => accounts.pay(coin), "Plain", dueAtMs);
  }

  #add(sign: () => SignedPayment, kind: PaymentKind, dueAtMs: number): Sent {
    const sent = {
      signed: sign(),
      sign,
      kind,
      dueAtMs,
      isAccepted: false,
      tries: 0,
      retryAtMs: Number.POSITIVE_INFINITY,
    };
    this.#sent.push(sent);
    this.#open.set(sent.signed.txid, sent);
    this.#ready.push(sent);
    return sent;
  }

  /** A member reports the expiry only if its chain has passed it without the payment, so the old one is in no block. */
  #signAgain(sent: Sent): void {
    if (!this.#open.delete(sent.signed.txid)) return;
    sent.signed = sent.sign();
    sent.tries = 0;
    this.#open.set(sent.signed.txid, sent);
  }

  /**
   * New payments go to the members in turn, so that the two of a pair go to different ones. A payment that goes out
   * again goes to the member after its last one, so that it meets each of them.
   */
  #dispatch(): void {
    while (this.#ready.length > 0) {
      const free = [...this.#openRequests.keys()].filter(
        (member) => this.#openRequests[member] !== MAX_REQUESTS,
      );
      if (free.length === 0) return;
      const batches = new Map<number, Sent[]>();
      for (const sent of this.#ready.splice(0, free.length * MAX_BATCH)) {
        const open = free.filter((member) => batches.get(member)?.length !== MAX_BATCH);
        const member = open.find((one) => one > (sent.member ?? this.#turn)) ?? open[0] ?? 0;
        if (sent.member === undefined) this.#turn = member;
        sent.member = member;
        batches.set(member, [...(batches.get(member) ?? []), sent]);
      }
      for (const [member, batch] of batches) this.#send(member, batch);
    }
  }

  #send(member: number, batch: readonly Sent[]): void {
    const hexes = batch.map(({ signed }) => signed.hex);
    this.#openRequests[member] = (this.#openRequests[member] ?? 0) + 1;
    const request: Promise<void> = this.#options.network
      .submit(member, hexes)
      .then((responses) => {
        for (const [index, sent] of batch.entries()) this.#onResponse(sent, responses[index] ?? {});
      })
      .finally(() => {
        this.#openRequests[member] = (this.#openRequests[member] ?? 0) - 1;
        this.#requests.delete(request);
      });
    this.#requests.add(request);
  }

  #onResponse(sent: Sent, { isAccepted = false, refusal, retryAfterMs }: Submission): void {
    const nowMs = this.#options.nowMs();
    if (retryAfterMs !== undefined) {
      sent.isBusy = true;
      this.#busyResponses++;
      sent.retryAtMs = nowMs + busyDelayMs(retryAfterMs, jitterOf(sent));
      return;
    }
    if (isAccepted || refusal !== undefined) sent.isBusy = false;
    if (refusal !== undefined) sent.refusal = refusal;
    if (isAccepted && !sent.isAccepted && this.#offering.signal.aborted) this.#acceptedInDrain++;
    if (isAccepted) sent.isAccepted = true;
    // An invalid payment needs no retry once it was rejected.
    else if (refusal !== undefined && sent.kind === "Invalid") this.#open.delete(sent.signed.txid);
    else if (refusal === "TX_EXPIRED") this.#signAgain(sent);
    const backoff = 2 ** Math.max(0, ++sent.tries - QUICK_TRIES);
    const waitMs = backoff * (isAccepted ? RETRY_MS : REFUSED_RETRY_MS);
    sent.retryAtMs = nowMs + Math.min(MAX_RETRY_MS, waitMs);
  }

  /** Queues the payments whose retry is due. */
  #renew(): void {
    const nowMs = this.#options.nowMs();
    for (const sent of this.#open.values()) {
      if (sent.retryAtMs > nowMs) continue;
      sent.retryAtMs = Number.POSITIVE_INFINITY;
      this.#ready.push(sent);
    }
  }

  async #follow(): Promise<void> {
    const { clock, network } = this.#options;
    const { signal } = this.#following;
    while (!signal.aborted) {
      const { height, txids } = await network.finalSince(this.#height);
      this.#height = height;
      for (const txid of txids) this.#settle(txid);
      this.#renew();
      // The offering loop has ended, so retries are sent from here.
      if (this.#offering.signal.aborted) this.#dispatch();
      await clock.sleep(FOLLOW_MS, signal);
    }
  }

  /** A final payment frees its coin, unless that is used up. Its rival can no longer become final. */
  #settle(txid: string): void {
    const sent = this.#open.get(txid);
    if (sent === undefined) return;
    this.#open.delete(txid);
    if (sent.rival !== undefined) this.#open.delete(sent.rival.signed.txid);
    const { coin } = sent.signed;
    if (this.#options.accounts.canPay(coin)) this.#free.push(coin);
  }
}
