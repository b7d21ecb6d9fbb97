// Tracks requests for transactions that timed out (tx-wants.ts). A slow peer may still respond. Its transactions then
// count, and it gets more time from then on. A peer that keeps announcing but does not respond has defaulted. A
// silent peer has not: its link may be cut, so that it never saw the request.
//
// Bound: MAX_LATE requests per link. Pure: the caller supplies the time.

import type { HashHex } from "@timecoin/protocol/types/chain";

const MAX_LATE = 4;
/** The initial grace period, counted from the peer's first announcement after the timeout. */
export const GRACE_MS = 8_000;
const MAX_GRACE_MS = 60_000;

interface Late {
  readonly ids: Set<HashHex>;
  readonly sentAtMs: number;
  readonly sinceMs: number;
  /** When its peer first announced something after it was late. */
  heardAtMs: number | undefined;
  /** Answered, or charged. */
  isSettled: boolean;
}

interface Peer {
  /** The oldest first. */
  readonly late: Late[];
  gracePeriodMs: number;
}

export class LateResponses {
  readonly #peers = new Map<string, Peer>();

  /** Records a request that has timed out. */
  add(peerId: string, ids: ReadonlySet<HashHex>, at: { sentAtMs: number; nowMs: number }): void {
    const peer = this.#peers.get(peerId) ?? { late: [], gracePeriodMs: GRACE_MS };
    this.#peers.set(peerId, peer);
    const { sentAtMs, nowMs: sinceMs } = at;
    peer.late.push({
      ids: new Set(ids),
      sentAtMs,
      sinceMs,
      heardAtMs: undefined,
      isSettled: false,
    });
    if (peer.late.length > MAX_LATE) peer.late.shift();
  }

  /** The peer has announced something. */
  heard(peerId: string, nowMs: number): void {
    for (const late of this.#peers.get(peerId)?.late ?? []) late.heardAtMs ??= nowMs;
  }

  /** Whether a received transaction belongs to a late request. */
  delivered(peerId: string, hex: HashHex, nowMs: number): boolean {
    const peer = this.#peers.get(peerId);
    const late = peer?.late.find(({ ids }) => ids.has(hex));
    if (peer === undefined || late === undefined) return false;
    late.ids.delete(hex);
    late.isSettled = true;
    const tookMs = nowMs - late.sentAtMs;
    peer.gracePeriodMs = Math.max(peer.gracePeriodMs, Math.min(MAX_GRACE_MS, 2 * tookMs));
    return true;
  }

  /** Whether its response is still awaited, so that it is asked nothing else. */
  isAwaited(peerId: string, nowMs: number): boolean {
    const peer = this.#peers.get(peerId);
    const last = peer?.late.at(-1);
    if (peer === undefined || last === undefined || last.isSettled) return false;
    return nowMs - last.sinceMs < peer.gracePeriodMs;
  }

  /** The peers whose grace period is over, with the undelivered ids. Each request is returned once. */
  defaulted(
    nowMs: number,
  ): readonly { readonly peerId: string; readonly ids: ReadonlySet<HashHex> }[] {
    const defaulted: { peerId: string; ids: ReadonlySet<HashHex> }[] = [];
    for (const [peerId, { late, gracePeriodMs }] of this.#peers) {
      for (const each of late) {
        const { heardAtMs, isSettled, ids } = each;
        if (isSettled || heardAtMs === undefined || nowMs - heardAtMs < gracePeriodMs) continue;
        each.isSettled = true;
        defaulted.push({ peerId, ids });
      }
    }
    return defaulted;
  }

  disconnected(peerId: string): void {
    this.#peers.delete(peerId);
  }
}
