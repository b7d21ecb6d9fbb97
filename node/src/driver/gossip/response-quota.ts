// Limits the responses to validators that ask for a block in progress. Each validator has one budget for both
// proposals (proposal-fetch.ts) and transactions (block-bodies.ts). Other peers get no response. A budget refills
// with time, not with the height: the height may be waiting for the node that has used up its budget.
//
// Bounds:
// - Each validator gets BURST_BYTES at once, then BYTES_PER_SECOND. It may exceed its budget by one response.
// - A response counts as at least LEAST_BYTES, because looking it up has a cost too.
// - A response that the link does not take is not charged. That validator then gets no response for PAUSE_MS.
// - MAX_KEPT budgets are remembered, including those of disconnected peers. So a new link brings no new budget.

import type { Message } from "@timecoin/protocol/codec/frames";
import { MAX_VALIDATORS } from "@timecoin/protocol/types/limits";
import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import type { Clock, Peer } from "../../ports.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";

/** Four of the largest blocks: less than what may wait in a link's send buffer. */
const BURST_BYTES = 4 * 1024 * 1024;
/** The largest block in 4 s; to f of 100 validators that only ask, 8.5 MB/s. */
const BYTES_PER_SECOND = 256 * 1024;
/** So eight small responses a second: more than the blocks that one validator of a busy network leads. */
const LEAST_BYTES = 32 * 1024;
/** A link that takes nothing has enough to deliver. */
const PAUSE_MS = 250;
const MAX_KEPT = 2 * MAX_VALIDATORS;

interface Budget {
  readonly bucket: TokenBucket;
  /** No response is made before. */
  pausedUntilMs: number;
}

export interface ResponseQuotaOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly peers: Pick<PeerBook, "get">;
  readonly outbound: Pick<Outbound, "measured">;
}

export class ResponseQuota {
  readonly #options: ResponseQuotaOptions;
  /** By peer, in the order in which they first asked. */
  readonly #budgets = new BoundedMap<string, Budget>(MAX_KEPT);

  constructor(options: ResponseQuotaOptions) {
    this.#options = options;
  }

  /** Whether a response to this peer may be looked up and sent now. */
  admits({ id }: Peer): boolean {
    if (this.#options.peers.get(id)?.validatorIndex === undefined) return false;
    const nowMs = this.#options.clock.monotonicMs();
    const { bucket, pausedUntilMs } = this.#budgetOf(id, nowMs);
    return nowMs >= pausedUntilMs && bucket.take(0, nowMs) === 0;
  }

  /** Sends the frames of one response to a peer that was admitted. */
  respond({ id }: Peer, ...messages: readonly Message[]): void {
    const nowMs = this.#options.clock.monotonicMs();
    const budget = this.#budgetOf(id, nowMs);
    let sentBytes = 0;
    for (const message of messages) sentBytes += this.#options.outbound.measured(id, message);
    if (sentBytes === 0) budget.pausedUntilMs = nowMs + PAUSE_MS;
    else budget.bucket.take(Math.max(LEAST_BYTES, sentBytes), nowMs);
  }

  #budgetOf(peerId: string, nowMs: number): Budget {
    const known = this.#budgets.get(peerId);
    if (known !== undefined) return known;
    const bucket = new TokenBucket(BYTES_PER_SECOND, BURST_BYTES, nowMs);
    const made = { bucket, pausedUntilMs: 0 };
    this.#budgets.set(peerId, made);
    return made;
  }
}
