// Limits how many addresses one peer may advertise: a burst, then a few per second. An honest node
// sends up to 64 every five seconds. The budget is kept by node id across reconnects, for the
// MAX_PEERS most recent ids.

import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";

const MAX_PEERS = 1_024;

export class ToldRate {
  readonly #perSec: number;
  readonly #atOnce: number;
  /** Least recently used first. */
  readonly #buckets = new BoundedMap<string, TokenBucket>(MAX_PEERS);

  constructor(perSec: number, atOnce: number) {
    this.#perSec = perSec;
    this.#atOnce = atOnce;
  }

  /** Whether `count` more addresses from the peer are accepted. */
  takes(peerId: string, count: number, nowMs: number): boolean {
    const bucket = this.#buckets.get(peerId) ?? new TokenBucket(this.#perSec, this.#atOnce, nowMs);
    this.#buckets.delete(peerId);
    this.#buckets.set(peerId, bucket);
    // Rejected addresses cost nothing, so a peer that slows down is heard again.
    if (bucket.take(0, nowMs) > 0) return false;
    bucket.take(count, nowMs);
    return true;
  }
}
