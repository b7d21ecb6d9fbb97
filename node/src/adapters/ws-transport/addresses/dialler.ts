// Keeps the node connected. Configured peers are dialled for ever, and a validator dials all other validators.
// Everybody else is dialled until targetPeers outbound links stand.
// Each address waits between attempts. The wait doubles from
// minBackoffMs, with jitter, up to maxBackoffMs, or maxStrangerBackoffMs for strangers. Only a link that lived
// for stableAfterMs resets it, so an address whose links keep breaking is dialled seldom. Where a validator or a
// configured peer is back that was lost, the others that were lost are dialled, too. While a validator reaches no
// quorum, the chain may stand still for want of one link: then these wait a second at most, and longer only where
// more than five are missing. Strangers are dialled
// at a bounded rate, whatever the book holds, and by chance: first by the source that announced them, then among those,
// so that many addresses from one source are not dialled more often than few. There is one timer, for the earliest
// address that is due.

import type { Clock, Random, Timer } from "../../../ports.ts";
import { TokenBucket } from "../../../types/token-bucket.ts";
import type { PeerLimits } from "../limits.ts";
import type { AddressBook } from "./address-book.ts";
import type { AddressEntry } from "./address-entry.ts";
import type { PeerAddress } from "./peer-address.ts";

export interface DiallerOptions {
  readonly book: AddressBook;
  readonly clock: Clock;
  readonly random: Random;
  readonly limits: Pick<
    PeerLimits,
    | "targetPeers"
    | "maxOutbound"
    | "maxDialing"
    | "minBackoffMs"
    | "maxBackoffMs"
    | "maxApartBackoffMs"
    | "maxStrangerBackoffMs"
    | "strangerDialsPerSec"
    | "strangerDialsAtOnce"
    | "stableAfterMs"
  >;
  /** This node holds a validator key. */
  readonly isValidator: boolean;
  /** Outbound links that stand. */
  readonly outboundLinks: () => number;
  /** A validator of the chain, or a configured peer. */
  readonly isProtected: (peerId: string) => boolean;
  /** This node is a validator that is linked with fewer than a quorum. */
  readonly isApart: () => boolean;
  /** Whether as many strangers of this group of addresses are linked as may be. */
  readonly isGroupFull: (group: string) => boolean;
  /** When a ban of the peer ends, or undefined. */
  readonly bannedUntil: (peerId: string) => number | undefined;
  /** Starts one attempt; its end is reported by dialled(). */
  readonly dial: (address: PeerAddress) => void;
}

/** Lost peers are dialled before their time this often at most. */
const HURRY_EVERY_MS = 1_000;
/**
 * Without a quorum, the longest wait grows by this for each missing peer: 8 s where 40 are missing. So a large
 * network that starts does not spend its processors on dials to members that are not there yet.
 */
const APART_MS_PER_MISSING_PEER = 200;

export class Dialler {
  readonly #options: DiallerOptions;
  readonly #strangerDials: TokenBucket;
  #timer: Timer | undefined;
  #dialing = 0;
  /** Outbound links, counted at each wake. */
  #outbound = 0;
  #isRunning = false;
  /** A peer whose link keeps breaking must not make this node dial all the others each time. */
  #hurryFromMs = -Infinity;

  constructor(options: DiallerOptions) {
    this.#options = options;
    const { strangerDialsPerSec, strangerDialsAtOnce } = options.limits;
    const nowMs = options.clock.monotonicMs();
    this.#strangerDials = new TokenBucket(strangerDialsPerSec, strangerDialsAtOnce, nowMs);
  }

  start(): void {
    this.#isRunning = true;
    this.wake();
  }

  stop(): void {
    this.#isRunning = false;
    this.#timer?.cancel();
  }

  /** A link to the peer stands, whoever dialled it. */
  linked(peerId: string): void {
    const { book, clock } = this.#options;
    const entry = book.get(peerId);
    if (entry === undefined) return;
    const isBack = this.#isLost(entry);
    entry.linkedSinceMs ??= clock.monotonicMs();
    entry.lastLinkedMs = clock.nowMs();
    entry.lastReason = undefined;
    if (isBack) this.#hurry();
  }

  /** The link to the peer is gone. */
  unlinked(peerId: string): void {
    const { book, clock, limits } = this.#options;
    const entry = book.get(peerId);
    if (entry?.linkedSinceMs !== undefined) {
      const livedMs = clock.monotonicMs() - entry.linkedSinceMs;
      entry.linkedSinceMs = undefined;
      entry.lastLinkedMs = clock.nowMs();
      if (livedMs >= limits.stableAfterMs) entry.failures = 0;
      this.#postpone(entry);
      entry.failures++;
    }
    if (this.#options.isApart()) this.#hurry();
    this.wake();
  }

  /** The attempt ended: `group` of the address that the id was proved at, or undefined where it failed. */
  dialled(peerId: string, group: string | undefined): void {
    const { book, clock } = this.#options;
    this.#dialing--;
    const entry = book.get(peerId);
    if (entry !== undefined) {
      entry.isDialing = false;
      if (group !== undefined) {
        book.proved(entry, group);
      } else {
        this.#postpone(entry);
        book.failed(entry, clock.nowMs());
      }
    }
    this.wake();
  }

  /** What parted this node from one peer may have parted it from others, and be over for all of them. */
  #hurry(): void {
    const { book, clock, limits } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#hurryFromMs) return;
    this.#hurryFromMs = nowMs + HURRY_EVERY_MS;
    for (const entry of book.entries()) {
      if (!this.#isLost(entry)) continue;
      const soonMs = nowMs + (limits.minBackoffMs * this.#below(256)) / 512;
      entry.nextDialMs = Math.min(entry.nextDialMs, soonMs);
    }
    this.wake();
  }

  /** A validator or a configured peer that once was linked, and is not. */
  #isLost(entry: AddressEntry): boolean {
    return this.#isSure(entry) && entry.lastLinkedMs > 0 && entry.linkedSinceMs === undefined;
  }

  #isSure(entry: AddressEntry): boolean {
    return entry.isConfigured || this.#options.isProtected(entry.address.id);
  }

  /** Dials what is due and sets the timer for what comes next. */
  wake(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (!this.#isRunning) return;
    const { clock } = this.#options;
    this.#outbound = this.#options.outboundLinks();
    const nowMs = clock.monotonicMs();
    const { sure, strangers, nextMs } = this.#due(nowMs);
    for (const entry of sure.toSorted(longestDueFirst)) {
      // Without room the end of a link or of an attempt wakes the dialler again.
      if (this.#hasRoom(this.#targetFor(entry))) this.#dial(entry);
    }
    const strangersMs = this.#dialStrangers(strangers, nowMs);
    const wakeMs = Math.min(nextMs, strangersMs);
    if (wakeMs === Infinity || this.#timer !== undefined) return;
    this.#timer = clock.startTimer(wakeMs - nowMs, () => this.wake());
  }

  /** What is to be dialled now, and when the next one will be due. */
  #due(nowMs: number) {
    const { book, isGroupFull } = this.#options;
    const sure: AddressEntry[] = [];
    const strangers: AddressEntry[] = [];
    let nextMs = Infinity;
    for (const entry of book.entries()) {
      if (entry.linkedSinceMs !== undefined || entry.isDialing) continue;
      if (!this.#hasRoom(this.#targetFor(entry))) continue;
      const isAnchor = entry.isAnchor && entry.failures === 0;
      const isSure = isAnchor || this.#isSure(entry);
      if (!isSure && isGroupFull(entry.group)) continue;
      // A new address goes to the end of the queue: anybody can tell new ones.
      entry.nextDialMs ||= nowMs;
      const atMs = this.#dueAt(entry);
      if (atMs > nowMs) nextMs = Math.min(nextMs, atMs);
      else (isSure ? sure : strangers).push(entry);
    }
    return { sure, strangers, nextMs };
  }

  /** Dials some of them; when the next one may be dialled, Infinity where something else must happen first. */
  #dialStrangers(strangers: readonly AddressEntry[], nowMs: number): number {
    const left = new Set(strangers);
    while (left.size > 0 && this.#hasRoom(this.#options.limits.targetPeers)) {
      const waitMs = this.#strangerDials.take(0, nowMs);
      if (waitMs > 0) return nowMs + waitMs;
      const entry = this.#draw([...left]);
      if (entry === undefined) return Infinity;
      left.delete(entry);
      this.#strangerDials.take(1, nowMs);
      this.#dial(entry);
    }
    return Infinity;
  }

  /** One of the tried in half of the draws; else a source by chance, then one of what it told. */
  #draw(entries: readonly AddressEntry[]): AddressEntry | undefined {
    const tried = entries.filter(({ isTried }) => isTried);
    const told = entries.filter(({ isTried }) => !isTried);
    const takesTried = told.length === 0 || (tried.length > 0 && this.#below(2) === 0);
    if (takesTried) return tried[this.#below(tried.length)];
    const sources = [...new Set(told.map(({ source }) => source))];
    const source = sources[this.#below(sources.length)];
    const ofSource = told.filter((entry) => entry.source === source);
    return ofSource[this.#below(ofSource.length)];
  }

  /** A number below `count`, by chance. */
  #below(count: number): number {
    const [high = 0, low = 0] = this.#options.random.bytes(2);
    return ((high << 8) | low) % count;
  }

  #dial(entry: AddressEntry): void {
    entry.isDialing = true;
    this.#dialing++;
    this.#options.dial(entry.address);
  }

  #dueAt(entry: AddressEntry): number {
    return Math.max(entry.nextDialMs, this.#options.bannedUntil(entry.address.id) ?? 0);
  }

  /** With so many outbound links this address is dialled no more. */
  #targetFor(entry: AddressEntry): number {
    const { limits, isValidator } = this.#options;
    const isNeeded = isValidator ? this.#isSure(entry) : entry.isConfigured;
    return isNeeded ? limits.maxOutbound : limits.targetPeers;
  }

  #hasRoom(target: number): boolean {
    const { limits } = this.#options;
    if (this.#dialing >= limits.maxDialing) return false;
    return this.#outbound + this.#dialing < Math.min(target, limits.maxOutbound);
  }

  #apartBackoffMs(): number {
    const { book, limits } = this.#options;
    const missing = [...book.entries()].filter(
      (entry) => entry.linkedSinceMs === undefined && this.#isSure(entry),
    );
    const sharedMs = Math.min(limits.maxBackoffMs, missing.length * APART_MS_PER_MISSING_PEER);
    return Math.max(limits.maxApartBackoffMs, sharedMs);
  }

  #postpone(entry: AddressEntry): void {
    const { clock, limits, random, isApart } = this.#options;
    const sureMs = isApart() ? this.#apartBackoffMs() : limits.maxBackoffMs;
    const mostMs = this.#isSure(entry) ? sureMs : limits.maxStrangerBackoffMs;
    const ceilingMs = Math.min(mostMs, limits.minBackoffMs * 2 ** Math.min(entry.failures, 16));
    const [byte = 0] = random.bytes(1);
    entry.nextDialMs = clock.monotonicMs() + ceilingMs * (0.5 + byte / 512);
  }
}

/**
 * The address that has been due longest goes first, so that peers whose handshakes hang cannot keep the others waiting.
 */
function longestDueFirst(a: AddressEntry, b: AddressEntry): number {
  return a.nextDialMs - b.nextDialMs || Number(b.isConfigured) - Number(a.isConfigured);
}
