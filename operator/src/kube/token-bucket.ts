/**
 * The node's token bucket over an injected clock. A caller reserves its token at once and is told how long it
 * has to wait for it, so callers are served in order and the bucket holds no queue of its own: the
 * debt is bounded by the longest wait a caller accepts. Used by the client (50/s, burst 1,000), the
 * work queue (10/s, burst 100) and the event recorder.
 */
import { TokenBucket as Budget } from "@timecoin/runtime/pure/token-bucket";
import type { Clock } from "./clock.ts";

export interface TokenBucketOptions {
  readonly ratePerSecond: number;
  readonly burst: number;
  readonly clock: Clock;
}

export class TokenBucket {
  readonly #clock: Clock;
  readonly #budget: Budget;

  constructor({ ratePerSecond, burst, clock }: TokenBucketOptions) {
    this.#clock = clock;
    this.#budget = new Budget(ratePerSecond, burst, clock.monotonicMs());
  }

  /**
   * Takes one token and returns the wait in milliseconds until it is due, 0 for now. Where the wait
   * would exceed `maxWaitMs` nothing is taken and the answer is undefined.
   */
  reserveMs(maxWaitMs = Number.POSITIVE_INFINITY): number | undefined {
    const nowMs = this.#clock.monotonicMs();
    const waitMs = this.#budget.take(1, nowMs);
    if (waitMs <= maxWaitMs) return waitMs;
    this.#budget.take(-1, nowMs); // gives it back
    return undefined;
  }
}
