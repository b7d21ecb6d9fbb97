/**
 * The runtime package's token bucket with an injected clock. A caller reserves its token immediately and gets the time
 * to wait for it, so callers are served in order without a queue. The backlog is bounded by the longest wait that a
 * caller accepts.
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
   * Takes one token and returns the milliseconds until it is due. If that exceeds `maxWaitMs`, takes nothing and
   * returns undefined.
   */
  reserveMs(maxWaitMs = Number.POSITIVE_INFINITY): number | undefined {
    const nowMs = this.#clock.monotonicMs();
    const waitMs = this.#budget.take(1, nowMs);
    if (waitMs <= maxWaitMs) return waitMs;
    this.#budget.take(-1, nowMs); // gives it back
    return undefined;
  }
}
