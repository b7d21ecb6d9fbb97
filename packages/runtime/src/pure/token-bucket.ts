// A budget that refills with time. take() may run into debt, so that a large frame passes and later ones wait. Pure:
// the caller passes the time in.

export class TokenBucket {
  readonly #perSecond: number;
  readonly #capacity: number;
  #tokens: number;
  #atMs: number;

  /** @param capacity the largest burst. */
  constructor(perSecond: number, capacity: number, nowMs: number) {
    this.#perSecond = perSecond;
    this.#capacity = capacity;
    this.#tokens = capacity;
    this.#atMs = nowMs;
  }

  /** Takes `cost`; returns how long to wait until the debt is paid, 0 if there is none. */
  take(cost: number, nowMs: number): number {
    this.#refill(nowMs);
    this.#tokens -= cost;
    return this.#tokens >= 0 ? 0 : Math.ceil((-this.#tokens / this.#perSecond) * 1000);
  }

  /** As take(), but takes nothing and returns undefined if the wait would exceed `maxWaitMs`. */
  reserve(cost: number, nowMs: number, maxWaitMs: number): number | undefined {
    const waitMs = this.take(cost, nowMs);
    if (waitMs <= maxWaitMs) return waitMs;
    this.#tokens += cost;
    return undefined;
  }

  /** Takes `cost` only if it can be paid without debt. */
  affords(cost: number, nowMs: number): boolean {
    this.#refill(nowMs);
    if (this.#tokens < cost) return false;
    this.#tokens -= cost;
    return true;
  }

  #refill(nowMs: number): void {
    const refilled = this.#tokens + ((nowMs - this.#atMs) / 1000) * this.#perSecond;
    this.#tokens = Math.min(this.#capacity, refilled);
    this.#atMs = nowMs;
  }
}
