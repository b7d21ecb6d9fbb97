// Which transactions are wanted and who has them: ids that peers announced and that are not here. Each is asked
// of one peer at a time; where that one does not deliver, of the next that announced it. What always holds:
// - a peer is asked one question at a time, of at most `perRequest` ids;
// - of each peer at most `offers` ids are remembered, so a flood of ids takes no place from anybody else;
// - an id is forgotten with the last peer that announced it.
// Pure of the world: the caller brings the time and sends the questions. Called by tx-relay.ts.

import type { HashHex } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";

/** How long a peer has for its answer, at least. */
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
  /** What it has and was not asked for yet, in the order in which it said so. */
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

  /** A peer has this one. False where it has announced too many already. */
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

  /** What to ask of this peer now: nothing where a question to it is open, nor what is here meanwhile. */
  request(peerId: string, nowMs: number, isHere: (hex: HashHex) => boolean): readonly Uint8Array[] {
    const announcer = this.#announcers.get(peerId);
    if (announcer === undefined || announcer.request !== undefined) return [];
    const ids: Uint8Array[] = [];
    const asked = new Set<HashHex>();
    for (const hex of announcer.offered) {
      if (asked.size >= announcer.limits.perRequest) break;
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

  /** A body came from this peer: whether it was asked for it. */
  delivered(peerId: string, hex: HashHex): boolean {
    const request = this.#announcers.get(peerId)?.request;
    if (request?.ids.delete(hex) !== true) return false;
    request.delivered++;
    this.#notAsked(hex);
    return true;
  }

  /**
   * The whole answer of this peer has come. What it left out is asked for again where it brought anything: an
   * answer has only so much room.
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

  /** Ends the questions that nobody answered; whom each was put to, and what did not come. */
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

  /** Ends the questions for which nothing is missing any more: a peer says nothing of what a block took from it. */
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
