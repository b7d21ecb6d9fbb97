// Tracks the transactions that peers announced and this node lacks. Each is requested from one peer at a time, and
// from the next announcer if that one does not deliver. Invariants:
// - A peer has one open request at a time, of at most `perRequest` ids.
// - At most `offers` ids are kept per peer, so one peer's flood displaces nobody else's ids.
// - An id is forgotten with its last announcer.
// Pure: the caller supplies the time and sends the requests.

import type { HashHex } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";

/** The minimum time that a peer has to respond. */
export const RESPONSE_MS = 2_000;

export interface WantLimits {
  readonly perRequest: number;
  readonly offers: number;
}

interface PeerRequest {
  readonly ids: Set<HashHex>;
  readonly sentAtMs: number;
  /** Bodies that came for it. */
  delivered: number;
}

interface Announcer {
  readonly limits: WantLimits;
  /** Announced and not yet requested, in order. */
  readonly offered: Set<HashHex>;
  request: PeerRequest | undefined;
}

interface Want {
  readonly id: Uint8Array;
  /** Announcers that have it in `offered`. */
  offers: number;
  isAsked: boolean;
}

export interface OverdueRequest {
  readonly peerId: string;
  readonly ids: ReadonlySet<HashHex>;
  readonly sentAtMs: number;
}

export class TxWants {
  readonly #wants = new Map<HashHex, Want>();
  readonly #announcers = new Map<string, Announcer>();

  get size(): number {
    return this.#wants.size;
  }

  /** How many peers have offered something, or owe a response. */
  get senders(): number {
    let senders = 0;
    for (const { offered, request } of this.#announcers.values())
      if (offered.size > 0 || request !== undefined) senders++;
    return senders;
  }

  /** Records an announcement. False if the peer's quota is full. */
  offered(
    peerId: string,
    hex: HashHex,
    { id, limits }: { id: Uint8Array; limits: WantLimits },
  ): boolean {
    const announcer = this.#announcers.get(peerId) ?? newAnnouncer(limits);
    this.#announcers.set(peerId, announcer);
    if (announcer.offered.has(hex) || announcer.request?.ids.has(hex) === true) return true;
    if (announcer.offered.size >= announcer.limits.offers) return false;
    const want = this.#wants.get(hex) ?? { id, offers: 0, isAsked: false };
    want.offers++;
    this.#wants.set(hex, want);
    announcer.offered.add(hex);
    return true;
  }

  /** Up to `most` ids to request from this peer now, leaving out known ones. None if it has a request open. */
  request(
    peerId: string,
    nowMs: number,
    isHere: (hex: HashHex) => boolean,
    most: number = Infinity,
  ): readonly Uint8Array[] {
    const announcer = this.#announcers.get(peerId);
    if (announcer === undefined || announcer.request !== undefined) return [];
    const ids: Uint8Array[] = [];
    const asked = new Set<HashHex>();
    for (const hex of announcer.offered) {
      if (asked.size >= Math.min(most, announcer.limits.perRequest)) break;
      const want = this.#wants.get(hex);
      invariant(want !== undefined, "what is offered is wanted");
      if (want.isAsked) continue;
      announcer.offered.delete(hex);
      want.offers--;
      if (isHere(hex)) {
        this.#dropUnoffered(hex, want);
        continue;
      }
      want.isAsked = true;
      asked.add(hex);
      ids.push(want.id);
    }
    if (asked.size > 0) announcer.request = { ids: asked, sentAtMs: nowMs, delivered: 0 };
    return ids;
  }

  /** Whether a received transaction was requested from this peer. */
  delivered(peerId: string, hex: HashHex): boolean {
    const request = this.#announcers.get(peerId)?.request;
    if (request?.ids.delete(hex) !== true) return false;
    request.delivered++;
    this.#notAsked(hex);
    return true;
  }

  /**
   * The peer's response is complete. If it delivered anything, the rest is requested again, because a response has a
   * size limit.
   */
  answered(peerId: string): void {
    const announcer = this.#announcers.get(peerId);
    if (announcer?.request === undefined || announcer.request.delivered === 0) return;
    const { ids } = announcer.request;
    announcer.request = undefined;
    for (const hex of ids) {
      const want = this.#wants.get(hex);
      invariant(want !== undefined, "what is asked for is wanted");
      want.isAsked = false;
      want.offers++;
      announcer.offered.add(hex);
    }
  }

  /** Closes and returns the requests that timed out. */
  overdue(
    nowMs: number,
    responseMs: (peerId: string) => number = () => RESPONSE_MS,
  ): readonly OverdueRequest[] {
    const over: OverdueRequest[] = [];
    for (const [peerId, announcer] of this.#announcers) {
      const { request } = announcer;
      if (request === undefined || nowMs - request.sentAtMs < responseMs(peerId)) continue;
      announcer.request = undefined;
      for (const hex of request.ids) this.#notAsked(hex);
      over.push({ peerId, ids: request.ids, sentAtMs: request.sentAtMs });
    }
    return over;
  }

  /** Closes requests with nothing left to deliver. A peer does not respond for transactions that a block has taken. */
  dropSettled(isHere: (hex: HashHex) => boolean): void {
    for (const announcer of this.#announcers.values()) {
      const ids = announcer.request?.ids;
      if (ids === undefined || ![...ids].every(isHere)) continue;
      announcer.request = undefined;
      for (const hex of ids) this.#notAsked(hex);
    }
  }

  /** Peers that have announced what could be asked for. */
  *announcers(): Iterable<string> {
    for (const [peerId, { offered, request }] of this.#announcers)
      if (offered.size > 0 && request === undefined) yield peerId;
  }

  disconnected(peerId: string): void {
    const announcer = this.#announcers.get(peerId);
    if (announcer === undefined) return;
    this.#announcers.delete(peerId);
    for (const hex of announcer.offered) {
      const want = this.#wants.get(hex);
      invariant(want !== undefined, "what is offered is wanted");
      want.offers--;
      this.#dropUnoffered(hex, want);
    }
    for (const hex of announcer.request?.ids ?? []) this.#notAsked(hex);
  }

  #notAsked(hex: HashHex): void {
    const want = this.#wants.get(hex);
    invariant(want !== undefined, "what is asked for is wanted");
    want.isAsked = false;
    this.#dropUnoffered(hex, want);
  }

  #dropUnoffered(hex: HashHex, want: Want): void {
    if (want.offers === 0 && !want.isAsked) this.#wants.delete(hex);
  }
}

const newAnnouncer = (limits: WantLimits): Announcer => ({
  limits,
  offered: new Set(),
  request: undefined,
});
