// Keeps the node connected.
// - Configured peers are always dialled, and a validator dials all other validators. Other peers
//   are dialled until there are targetPeers outbound links.
// - The address that has been due longest goes first. At a start all are due at once, and the coming
//   leaders go first: they collect the votes.
// - A validator of a large set spaces its dials to the others, so that handshakes leave CPU time for the chain.
// - Each address backs off exponentially, with jitter, from minBackoffMs up to maxBackoffMs
//   (maxUntrustedBackoffMs for untrusted peers). Only a link that lasts stableAfterMs resets the
//   backoff, so a flapping address is rarely dialled.
// - When a lost protected peer returns, the other lost ones are dialled at once, unless it has
//   restarted. Then the network was not at fault, and each of the others dials when it is up.
// - A validator of a large set that still has a quorum dials one lost validator every LOST_DIAL_MS. Each of them dials
//   when it is back, and more dials would take the CPU time that it needs to restart.
// - While a validator cannot reach a quorum, one missing link may be halting the chain, so
//   protected peers back off for at most a second (longer if more than five are missing).
// - Untrusted peers are dialled at a bounded rate and at random: first a source, then one of its
//   addresses, so a source gains nothing by advertising many.
// - Whatever a partner lists in the peers file, and whatever those nodes do, the other validators
//   are dialled within seconds, and every listed node in its turn. So links to listed nodes do not
//   count towards maxOutbound, those that are no validators have dial slots of their own, and on a
//   node with a peers file no dial holds a slot for more than SLOT_MS.
// - While no linked peer has the blocks that the node needs, a few more addresses are dialled in turn (search-links.ts).
//
// One timer serves the earliest due address.

import type { PeerAddress } from "@timecoin/runtime/peer-address";
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import type { Clock, Random, Timer } from "../../../ports.ts";
import type { PeerLimits } from "../limits.ts";
import type { AddressBook } from "./address-book.ts";
import { type AddressEntry, isConfigured, isFromFile } from "./address-entry.ts";
import { DialSlots } from "./dial-slots.ts";
import { SearchLinks } from "./search-links.ts";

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
    | "maxNoQuorumBackoffMs"
    | "maxUntrustedBackoffMs"
    | "untrustedDialsPerSec"
    | "untrustedDialsAtOnce"
    | "stableAfterMs"
  >;
  /** This node holds a validator key. */
  readonly isValidator: boolean;
  /** The number of open outbound links. */
  readonly outboundLinks: () => number;
  /** How many of them lead to nodes of the peers file. Undefined if there is no such file. */
  readonly listedLinks?: () => number | undefined;
  /** A validator of the chain. The book knows the configured peers. */
  readonly isProtected: (peerId: string) => boolean;
  /** The node ids of the validators, in the order in which they lead from now on. */
  readonly comingLeaders: () => readonly string[];
  /** If this node and that peer are both validators of a large set: the time between two dials to such peers. */
  readonly largeSetIntervalMs?: (peerId: string) => number | undefined;
  /** Whether this node is a validator that is linked to less than a quorum. */
  readonly lacksQuorum: () => boolean;
  /** Whether this address group has reached its limit of outbound links to untrusted peers. */
  readonly isGroupFull: (group: string) => boolean;
  /** When a ban of the peer ends, or undefined. */
  readonly bannedUntil: (peerId: string) => number | undefined;
  /** Starts one attempt; its end is reported by dialled(). */
  readonly dial: (address: PeerAddress) => void;
  /** Closes a link that search() has opened. */
  readonly close?: (peerId: string) => void;
}

/** Minimum interval between early redials of lost peers. */
const HURRY_EVERY_MS = 1_000;
/**
 * Without a quorum, the maximum backoff grows by this much per missing peer (8 s for 40). This
 * keeps a large network that is starting up from spending its CPU on dials to members that are not
 * up yet.
 */
const NO_QUORUM_MS_PER_MISSING_PEER = 200;
const LOST_DIAL_MS = 5_000;
const SLOT_MS = 1_000;

export class Dialler {
  readonly #options: DiallerOptions;
  readonly #untrustedDials: TokenBucket;
  #timer: Timer | undefined;
  readonly #slots: DialSlots;
  /** For the nodes of the peers file that are not known to be validators. */
  readonly #listedSlots: DialSlots;
  readonly #search = new SearchLinks();
  #dialing = 0;
  /** The dials to nodes of the peers file; a part of #dialing. */
  readonly #listedDials = new Set<string>();
  /** Outbound links, counted at each wake. */
  #outbound = 0;
  #listedLinks: number | undefined;
  #isRunning = false;
  /** Keeps a flapping peer from triggering a redial of all the others each time. */
  #hurryFromMs = -Infinity;
  #nextSetDialMs = 0;
  #nextLostDialMs = 0;

  constructor(options: DiallerOptions) {
    this.#options = options;
    const { untrustedDialsPerSec, untrustedDialsAtOnce, maxDialing } = options.limits;
    this.#slots = new DialSlots(maxDialing);
    this.#listedSlots = new DialSlots(Math.ceil(maxDialing / 2));
    const nowMs = options.clock.monotonicMs();
    this.#untrustedDials = new TokenBucket(untrustedDialsPerSec, untrustedDialsAtOnce, nowMs);
  }

  start(): void {
    this.#isRunning = true;
    this.wake();
  }

  stop(): void {
    this.#isRunning = false;
    this.#timer?.cancel();
  }

  /** A link to the peer opened, in either direction. `session` identifies the peer's process. */
  linked(peerId: string, session: string): void {
    const { book, clock } = this.#options;
    const entry = book.get(peerId);
    if (entry === undefined) return;
    const isBack = this.#isLost(entry) && entry.session === session;
    entry.session = session;
    entry.linkedSinceMs ??= clock.monotonicMs();
    entry.lastLinkedMs = clock.nowMs();
    entry.lastReason = undefined;
    if (isBack) this.#hurry();
  }

  /** The link to the peer closed. */
  unlinked(peerId: string): void {
    const { book, clock, limits } = this.#options;
    const entry = book.get(peerId);
    this.#search.delete(peerId);
    if (entry?.linkedSinceMs !== undefined) {
      const livedMs = clock.monotonicMs() - entry.linkedSinceMs;
      entry.linkedSinceMs = undefined;
      entry.lastLinkedMs = clock.nowMs();
      if (livedMs >= limits.stableAfterMs) entry.failures = 0;
      this.#postpone(entry);
      entry.failures++;
    }
    if (this.#options.lacksQuorum()) this.#hurry();
    this.wake();
  }

  /**
   * A dial ended. `group` is that of the address where the id was authenticated; undefined on
   * failure.
   */
  dialled(peerId: string, group: string | undefined): void {
    const { book, clock } = this.#options;
    this.#dialing--;
    this.#listedDials.delete(peerId);
    this.#slots.release(peerId);
    this.#listedSlots.release(peerId);
    if (group === undefined) this.#search.delete(peerId);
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

  /** One step of Transport.searchPeers. */
  search(isInUse: (peerId: string) => boolean): boolean {
    const { book, clock, limits, outboundLinks } = this.#options;
    if (!this.#isRunning || limits.targetPeers === 0) return false;
    const nowMs = clock.monotonicMs();
    const idle = [...book.entries()].filter(
      (entry) => entry.linkedSinceMs === undefined && !entry.isDialing && !this.#isNeeded(entry),
    );
    const due = this.#search.due(idle, nowMs).filter((entry) => this.#dueAt(entry) <= nowMs);
    const hasUntried = due.some((entry) => !this.#search.hasTried(entry));
    const isAtLimit = (): boolean =>
      this.#search.isFull || outboundLinks() + this.#dialing >= limits.maxOutbound;
    const left = new Set(due);
    while (left.size > 0 && !this.#slots.isFull && this.#untrustedDials.take(0, nowMs) === 0) {
      if (isAtLimit()) this.#endTrial(isInUse, nowMs);
      const entry = isAtLimit() ? undefined : this.#draw([...left]);
      if (entry === undefined) break;
      left.delete(entry);
      this.#untrustedDials.take(1, nowMs);
      this.#search.add(entry, nowMs);
      this.#dial(entry);
    }
    const canDial = this.#search.size > 0 || !isAtLimit();
    return (hasUntried && canDial) || this.#search.awaitsFirstReport(nowMs);
  }

  /** Whether search() has dialled this peer. Such a link may exceed the limit of its address group. */
  isSearching(peerId: string): boolean {
    return this.#search.has(peerId);
  }

  /** Closes one link of the search, if one has brought nothing. */
  #endTrial(isInUse: (peerId: string) => boolean, nowMs: number): void {
    const id = this.#search.pastTrial(nowMs).find(({ address }) => !isInUse(address.id))
      ?.address.id;
    if (id === undefined) return;
    this.#search.delete(id);
    const entry = this.#options.book.get(id);
    if (entry === undefined || this.#isNeeded(entry)) return;
    // The address works, so unlinked() must not count the short link as a failure.
    entry.linkedSinceMs = undefined;
    this.#options.close?.(id);
  }

  /**
   * Redials lost peers early: what cut off one peer may have cut off others, and may be over for
   * all.
   */
  #hurry(): void {
    const { book, clock, limits } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#hurryFromMs) return;
    this.#hurryFromMs = nowMs + HURRY_EVERY_MS;
    for (const entry of book.entries()) {
      if (!this.#isLost(entry)) continue;
      const soonMs = nowMs + (limits.minBackoffMs * this.#randomBelow(256)) / 512;
      entry.nextDialMs = Math.min(entry.nextDialMs, soonMs);
    }
    this.wake();
  }

  /** A protected peer that was linked before and is not now. */
  #isLost(entry: AddressEntry): boolean {
    return this.#isProtected(entry) && entry.lastLinkedMs > 0 && entry.linkedSinceMs === undefined;
  }

  #isProtected(entry: AddressEntry): boolean {
    return isConfigured(entry) || this.#options.isProtected(entry.address.id);
  }

  #isOnlyListed(entry: AddressEntry): boolean {
    return isFromFile(entry) && !this.#options.isProtected(entry.address.id);
  }

  #slotsFor(entry: AddressEntry): DialSlots {
    return this.#isOnlyListed(entry) ? this.#listedSlots : this.#slots;
  }

  /** Dials what is due and sets the timer for what comes next. */
  wake(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (!this.#isRunning) return;
    const { clock } = this.#options;
    this.#outbound = this.#options.outboundLinks();
    this.#listedLinks = this.#options.listedLinks?.();
    const nowMs = clock.monotonicMs();
    this.#slots.releaseOverdue(nowMs);
    this.#listedSlots.releaseOverdue(nowMs);
    const { sure, untrusted, nextMs } = this.#due(nowMs);
    let dueMs = nextMs;
    for (const entry of this.#inOrder(sure)) {
      // In a large set, one dial postpones the others.
      const atMs = this.#dueAt(entry);
      if (atMs > nowMs) dueMs = Math.min(dueMs, atMs);
      // Without capacity, the dialler wakes again when a link or dial ends.
      else if (this.#mayDial(entry)) this.#dial(entry);
    }
    const untrustedMs = this.#dialUntrusted(untrusted, nowMs);
    const wakeMs = Math.min(dueMs, untrustedMs, this.#slots.freeAtMs, this.#listedSlots.freeAtMs);
    if (wakeMs === Infinity || this.#timer !== undefined) return;
    this.#timer = clock.startTimer(wakeMs - nowMs, () => this.wake());
  }

  /** The longest-due address goes first, so that peers whose handshakes hang cannot starve the others. */
  #inOrder(entries: readonly AddressEntry[]): readonly AddressEntry[] {
    if (entries.length < 2) return entries;
    const turns = new Map(this.#options.comingLeaders().map((id, turn) => [id, turn]));
    const turnOf = ({ address }: AddressEntry): number => turns.get(address.id) ?? turns.size;
    return entries.toSorted(
      (a, b) =>
        a.nextDialMs - b.nextDialMs ||
        turnOf(a) - turnOf(b) ||
        Number(isConfigured(b)) - Number(isConfigured(a)),
    );
  }

  /** What is to be dialled now, and when the next one will be due. */
  #due(nowMs: number) {
    const { book, isGroupFull } = this.#options;
    const sure: AddressEntry[] = [];
    const untrusted: AddressEntry[] = [];
    let nextMs = Infinity;
    for (const entry of book.entries()) {
      if (entry.linkedSinceMs !== undefined || entry.isDialing) continue;
      if (!this.#mayDial(entry)) continue;
      const isAnchor = entry.isAnchor && entry.failures === 0;
      const isSure = isAnchor || this.#isProtected(entry);
      if (!isSure && isGroupFull(entry.group)) continue;
      // A new address joins the back of the queue, because anyone can advertise new ones.
      entry.nextDialMs ||= nowMs;
      const atMs = this.#dueAt(entry);
      if (atMs > nowMs) nextMs = Math.min(nextMs, atMs);
      else (isSure ? sure : untrusted).push(entry);
    }
    return { sure, untrusted, nextMs };
  }

  /**
   * Dials as many as the rate allows. Returns when the next may be dialled, or Infinity to wait for
   * an event.
   */
  #dialUntrusted(untrusted: readonly AddressEntry[], nowMs: number): number {
    const left = new Set(untrusted);
    while (left.size > 0 && this.#isBelowTarget()) {
      const waitMs = this.#untrustedDials.take(0, nowMs);
      if (waitMs > 0) return nowMs + waitMs;
      const entry = this.#draw([...left]);
      if (entry === undefined) return Infinity;
      left.delete(entry);
      this.#untrustedDials.take(1, nowMs);
      this.#dial(entry);
    }
    return Infinity;
  }

  /**
   * Half of the draws pick a tried address; the rest pick a random source, then one of its
   * addresses.
   */
  #draw(entries: readonly AddressEntry[]): AddressEntry | undefined {
    const tried = entries.filter(({ isTried }) => isTried);
    const learned = entries.filter(({ isTried }) => !isTried);
    const takesTried = learned.length === 0 || (tried.length > 0 && this.#randomBelow(2) === 0);
    if (takesTried) return tried[this.#randomBelow(tried.length)];
    const sources = [...new Set(learned.map(({ source }) => source))];
    const source = sources[this.#randomBelow(sources.length)];
    const ofSource = learned.filter((entry) => entry.source === source);
    return ofSource[this.#randomBelow(ofSource.length)];
  }

  /** A random number below `count`. */
  #randomBelow(count: number): number {
    const [high = 0, low = 0] = this.#options.random.bytes(2);
    return ((high << 8) | low) % count;
  }

  #dial(entry: AddressEntry): void {
    entry.isDialing = true;
    this.#dialing++;
    const { id } = entry.address;
    if (isFromFile(entry)) this.#listedDials.add(id);
    const slotMs = this.#listedLinks === undefined ? Infinity : SLOT_MS;
    const nowMs = this.#options.clock.monotonicMs();
    const intervalMs = this.#options.largeSetIntervalMs?.(id);
    if (intervalMs !== undefined) this.#nextSetDialMs = nowMs + intervalMs;
    if (this.#takesTurns(entry)) this.#nextLostDialMs = nowMs + LOST_DIAL_MS;
    this.#slotsFor(entry).take(id, nowMs + slotMs);
    this.#options.dial(entry.address);
  }

  #dueAt(entry: AddressEntry): number {
    return Math.max(
      entry.nextDialMs,
      this.#sharesLargeSet(entry) ? this.#nextSetDialMs : 0,
      this.#takesTurns(entry) ? this.#nextLostDialMs : 0,
      this.#options.bannedUntil(entry.address.id) ?? 0,
    );
  }

  #mayDial(entry: AddressEntry): boolean {
    if (this.#slotsFor(entry).isFull) return false;
    if (isFromFile(entry)) return true;
    if (!this.#isNeeded(entry)) return this.#isBelowTarget();
    const listed = (this.#listedLinks ?? 0) + this.#listedDials.size;
    return this.#outbound + this.#dialing - listed < this.#options.limits.maxOutbound;
  }

  /** Whether the peer is dialled however many links there are. */
  #isNeeded(entry: AddressEntry): boolean {
    return this.#options.isValidator ? this.#isProtected(entry) : isConfigured(entry);
  }

  /** Whether a peer that is not needed may be dialled. */
  #isBelowTarget(): boolean {
    const { targetPeers, maxOutbound } = this.#options.limits;
    const target = Math.min(targetPeers + this.#search.size, maxOutbound);
    return !this.#slots.isFull && this.#outbound + this.#dialing < target;
  }

  /** Whether this unlinked peer shares LOST_DIAL_MS with others. It has a session if this process was linked to it. */
  #takesTurns(entry: AddressEntry): boolean {
    if (entry.session === undefined) return false;
    return this.#sharesLargeSet(entry) && !this.#options.lacksQuorum();
  }

  #sharesLargeSet({ address }: AddressEntry): boolean {
    return this.#options.largeSetIntervalMs?.(address.id) !== undefined;
  }

  #missingPeers(): number {
    return [...this.#options.book.entries()].filter(
      (entry) =>
        entry.linkedSinceMs === undefined && this.#isProtected(entry) && !this.#isOnlyListed(entry),
    ).length;
  }

  #noQuorumBackoffMs(): number {
    const { limits } = this.#options;
    const sharedMs = Math.min(
      limits.maxBackoffMs,
      this.#missingPeers() * NO_QUORUM_MS_PER_MISSING_PEER,
    );
    return Math.max(limits.maxNoQuorumBackoffMs, sharedMs);
  }

  #postpone(entry: AddressEntry): void {
    const { clock, limits, random, lacksQuorum } = this.#options;
    const isUrgent = lacksQuorum() && !this.#isOnlyListed(entry);
    const sureMs = isUrgent ? this.#noQuorumBackoffMs() : limits.maxBackoffMs;
    const mostMs = this.#isProtected(entry) ? sureMs : limits.maxUntrustedBackoffMs;
    const ceilingMs = Math.min(mostMs, limits.minBackoffMs * 2 ** Math.min(entry.failures, 16));
    const [byte = 0] = random.bytes(1);
    entry.nextDialMs = clock.monotonicMs() + ceilingMs * (0.5 + byte / 512);
  }
}
