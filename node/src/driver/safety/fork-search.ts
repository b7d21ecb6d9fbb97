// Finds the height at which a peer's branch can be compared with ours. A certificate can be verified only with the
// validators of its height, and after a fork each branch may change its validators. Both still have the same validators
// at the first block in which they differ, so a binary search asks the peer for blocks until it finds such a height.
//
// A node whose chain is running waits WAIT_MS before it searches. The peer may have returned with blocks that a restore
// has given up. That peer searches at once and halts, so the running chain need not.
//
// Bound: one search for each link, with one open request. Each response halves the remaining heights.

import type { Height } from "@timecoin/protocol/types/chain";
import type { Clock, Peer } from "../../ports.ts";
import type { PeerBook } from "../peers/peer-book.ts";

const WAIT_MS = 10_000;

export interface ForkSearchOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly peers: Pick<PeerBook, "all">;
  readonly isHeadRecent: () => boolean;
  /** Requests one block. False if the link does not accept the request. */
  readonly ask: (peer: Peer, height: Height) => boolean;
}

/** The heights that remain, including both ends. */
interface Range {
  readonly low: Height;
  readonly high: Height;
}

interface Search extends Range {
  /** When the next request is due. Never, while one is open. */
  dueAtMs: number;
}

/** The caller compares each block that arrives, and then calls narrow() or end(). */
export class ForkSearch {
  readonly #options: ForkSearchOptions;
  readonly #searches = new WeakMap<Peer, Search>();

  constructor(options: ForkSearchOptions) {
    this.#options = options;
  }

  isOpen(peer: Peer): boolean {
    return this.#searches.has(peer);
  }

  /** False if the range is empty. */
  begin(peer: Peer, range: Range): boolean {
    return this.#continue(peer, range, this.#options.isHeadRecent() ? WAIT_MS : 0);
  }

  /** Continues on one side of the height that was requested. False if no height remains there. */
  narrow(peer: Peer, side: "below" | "above"): boolean {
    const search = this.#searches.get(peer);
    if (search === undefined) return false;
    const middle = middleOf(search);
    const { low, high } = search;
    const rest = side === "below" ? { low, high: middle - 1 } : { low: middle + 1, high };
    return this.#continue(peer, rest, 0);
  }

  end(peer: Peer): void {
    this.#searches.delete(peer);
  }

  /** Sends the requests that are due. */
  check(): void {
    for (const { peer } of this.#options.peers.all()) this.#askIfDue(peer);
  }

  #continue(peer: Peer, range: Range, waitMs: number): boolean {
    if (range.low > range.high) return false;
    this.#searches.set(peer, { ...range, dueAtMs: this.#options.clock.monotonicMs() + waitMs });
    this.#askIfDue(peer);
    return true;
  }

  #askIfDue(peer: Peer): void {
    const { clock, ask } = this.#options;
    const search = this.#searches.get(peer);
    if (search === undefined || search.dueAtMs > clock.monotonicMs()) return;
    if (ask(peer, middleOf(search))) search.dueAtMs = Number.POSITIVE_INFINITY;
  }
}

const middleOf = ({ low, high }: Range): Height => Math.floor((low + high) / 2);
