// A load that does not wait for the network: so many payments a second are due, whatever became of the earlier ones.
// Each is handed to one member. A payment that gets no answer, or is not final after a while, is handed to the next
// member again, byte by byte the same, as a careful client does: a member that dies takes the payments along that only
// it had. A coin is spent again once its last payment is final.

import type { RunClock } from "../chaos-network.ts";
import type { Load } from "../plan/experiment.ts";
import type { LoadFacts, Payment, PaymentKind } from "../verdict/observations.ts";
import type { Accounts, OwnedCoin, SignedPayment } from "./accounts.ts";
import type { LoadNetwork, Submission } from "./load-network.ts";

const TURN_MS = 10;
/** What a node takes in one batch by default. */
const MOST_IN_BATCH = 10;
/**
 * Open at one member. More payments wait here, and go in full batches. Otherwise a slow member would get ever more
 * requests, and answer none in time.
 */
const MOST_REQUESTS = 8;
const FOLLOW_MS = 100;
/** A payment that was taken is handed out again after so long without being final. */
const AGAIN_MS = 5_000;
/** A refused payment is handed out again after this time: the member may have lacked the last block. */
const REFUSED_AGAIN_MS = 500;
/** The first tries of a payment use the waits above, as the next member may be up. After them each wait doubles. */
const QUICK_TRIES = 3;
/** The longest wait. Without a backoff a slow network would get ever more requests. */
const MOST_AGAIN_MS = 10_000;

/** A payment that is on its way. */
interface Sent {
  readonly signed: SignedPayment;
  readonly kind: PaymentKind;
  readonly dueAtMs: number;
  readonly rival?: string;
  isAccepted: boolean;
  refusal?: string;
  /** How often it was handed out. */
  tries: number;
  /** Who got it last. */
  member?: number;
  /** When it is handed out again; Infinity while it waits for its turn or its answer. */
  againMs: number;
}

export interface OpenLoopOptions {
  readonly load: Load;
  readonly accounts: Accounts;
  readonly coins: readonly OwnedCoin[];
  readonly network: LoadNetwork;
  readonly clock: RunClock;
  /** Blocks up to here hold none of its payments. */
  readonly fromHeight: number;
  /** The time that payments are told in. */
  readonly nowMs: () => number;
}

/** Half a period later, so that pairs and false ones of one rate do not fall on the same places. */
const shifted = (place: number, permille: number): number =>
  place + Math.floor(500 / Math.max(1, permille));

/** Whether the payment at this place is one of so many in a thousand, evenly spread. */
const isTurn = (place: number, permille: number): boolean =>
  Math.floor(((place + 1) * permille) / 1_000) > Math.floor((place * permille) / 1_000);

export class OpenLoop {
  readonly #options: OpenLoopOptions;
  /** Coins that may be spent now, the longest unused first. */
  readonly #free: OwnedCoin[];
  readonly #sent: Sent[] = [];
  /** To be handed out now. */
  readonly #ready: Sent[] = [];
  /** How many requests each member has open. */
  readonly #asked: number[];
  /** Not final yet, by txid. */
  readonly #open = new Map<string, Sent>();
  readonly #requests = new Set<Promise<void>>();
  readonly #offering = new AbortController();
  readonly #following = new AbortController();
  readonly #loops: readonly Promise<void>[];
  #withheld = 0;
  #due = 0;
  /** Who got the last new payment. */
  #turn = -1;
  #height: number;

  constructor(options: OpenLoopOptions) {
    this.#options = options;
    this.#free = [...options.coins];
    this.#asked = Array.from({ length: options.network.memberCount }, () => 0);
    this.#height = options.fromHeight;
    this.#loops = [this.#offer(), this.#follow()];
  }

  /** Offers no more, and gives what is on its way so long to become final, or until `now` is aborted. */
  async stop(drainMs: number, now?: AbortSignal): Promise<LoadFacts> {
    const { nowMs, clock } = this.#options;
    this.#offering.abort();
    const endMs = nowMs() + drainMs;
    const hasTime = (): boolean => nowMs() < endMs && now?.aborted !== true;
    while (this.#isAwaited() && hasTime()) await clock.sleep(FOLLOW_MS, this.#following.signal);
    this.#following.abort();
    await Promise.all([...this.#loops, ...this.#requests]);
    const payments = this.#sent.map(
      ({ signed, kind, dueAtMs, isAccepted, refusal, rival }): Payment => ({
        txid: signed.txid,
        kind,
        dueAtMs,
        isAccepted,
        refusal,
        ...(rival === undefined ? {} : { rival }),
      }),
    );
    return { payments, withheld: this.#withheld };
  }

  #isAwaited(): boolean {
    return [...this.#open.values()].some(({ kind }) => kind !== "Invalid");
  }

  async #offer(): Promise<void> {
    const { clock, nowMs, load } = this.#options;
    const { signal } = this.#offering;
    const startMs = nowMs();
    const { ratePerSecond, burst = { every: Number.POSITIVE_INFINITY, payments: 0 } } = load;
    let [even, bursts] = [0, 1];
    while (!signal.aborted) {
      const passedMs = nowMs() - startMs;
      for (; even < Math.floor((passedMs * ratePerSecond) / 1_000); even++)
        this.#makeDue(this.#due++, startMs + (even * 1_000) / ratePerSecond);
      for (; bursts * burst.every <= passedMs; bursts++)
        for (let made = 0; made < burst.payments; made++)
          this.#makeDue(this.#due++, startMs + bursts * burst.every);
      this.#handOut();
      await clock.sleep(TURN_MS, signal);
    }
  }

  /** Signs the payment of this place; without a coin it is withheld. */
  #makeDue(place: number, dueAtMs: number): void {
    const { accounts, load } = this.#options;
    const conflicting = load.conflictingPermille;
    const coin = this.#free.shift();
    if (coin === undefined) {
      this.#withheld++;
      return;
    }
    if (isTurn(place, load.invalidPermille)) {
      this.#add(accounts.payFalsely(coin, place), "Invalid", dueAtMs);
      this.#free.push(coin);
    } else if (isTurn(shifted(place, conflicting), conflicting)) {
      const [one, other] = [accounts.pay(coin), accounts.pay(coin, 1n)];
      this.#add(one, "Conflicting", dueAtMs, other.txid);
      this.#add(other, "Conflicting", dueAtMs, one.txid);
    } else this.#add(accounts.pay(coin), "Plain", dueAtMs);
  }

  #add(signed: SignedPayment, kind: PaymentKind, dueAtMs: number, rival?: string): void {
    const sent = {
      signed,
      kind,
      dueAtMs,
      isAccepted: false,
      tries: 0,
      againMs: Number.POSITIVE_INFINITY,
    };
    const whole: Sent = rival === undefined ? sent : { ...sent, rival };
    this.#sent.push(whole);
    this.#open.set(signed.txid, whole);
    this.#ready.push(whole);
  }

  /**
   * New payments go to the members in turn, so that the two of a pair go to different ones. A payment that goes out
   * again goes to the member after its last one, so that it meets each of them.
   */
  #handOut(): void {
    while (this.#ready.length > 0) {
      const free = [...this.#asked.keys()].filter(
        (member) => this.#asked[member] !== MOST_REQUESTS,
      );
      if (free.length === 0) return;
      const lots = new Map<number, Sent[]>();
      for (const sent of this.#ready.splice(0, free.length * MOST_IN_BATCH)) {
        const open = free.filter((member) => lots.get(member)?.length !== MOST_IN_BATCH);
        const member = open.find((one) => one > (sent.member ?? this.#turn)) ?? open[0] ?? 0;
        if (sent.member === undefined) this.#turn = member;
        sent.member = member;
        lots.set(member, [...(lots.get(member) ?? []), sent]);
      }
      for (const [member, lot] of lots) this.#send(member, lot);
    }
  }

  #send(member: number, batch: readonly Sent[]): void {
    const hexes = batch.map(({ signed }) => signed.hex);
    this.#asked[member] = (this.#asked[member] ?? 0) + 1;
    const request: Promise<void> = this.#options.network
      .submit(member, hexes)
      .then((answers) => {
        for (const [place, sent] of batch.entries()) this.#take(sent, answers[place] ?? {});
      })
      .finally(() => {
        this.#asked[member] = (this.#asked[member] ?? 0) - 1;
        this.#requests.delete(request);
      });
    this.#requests.add(request);
  }

  #take(sent: Sent, { isAccepted = false, refusal }: Submission): void {
    const nowMs = this.#options.nowMs();
    if (refusal !== undefined) sent.refusal = refusal;
    if (isAccepted) sent.isAccepted = true;
    // Once refused is enough: it must never become valid.
    else if (refusal !== undefined && sent.kind === "Invalid") this.#open.delete(sent.signed.txid);
    const backoff = 2 ** Math.max(0, ++sent.tries - QUICK_TRIES);
    const waitMs = backoff * (isAccepted ? AGAIN_MS : REFUSED_AGAIN_MS);
    sent.againMs = nowMs + Math.min(MOST_AGAIN_MS, waitMs);
  }

  /** Puts those whose time has come among the ready ones. */
  #renew(): void {
    const nowMs = this.#options.nowMs();
    for (const sent of this.#open.values()) {
      if (sent.againMs > nowMs) continue;
      sent.againMs = Number.POSITIVE_INFINITY;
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
      // Nobody else does once there are no new ones.
      if (this.#offering.signal.aborted) this.#handOut();
      await clock.sleep(FOLLOW_MS, signal);
    }
  }

  /** Its coin can be spent again until it is used up, and its rival never. */
  #settle(txid: string): void {
    const sent = this.#open.get(txid);
    if (sent === undefined) return;
    this.#open.delete(txid);
    if (sent.rival !== undefined) this.#open.delete(sent.rival);
    const { coin } = sent.signed;
    if (this.#options.accounts.canPay(coin)) this.#free.push(coin);
  }
}
