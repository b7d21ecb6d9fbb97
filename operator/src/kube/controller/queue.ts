/**
 * A work queue of keys. A key is queued at most once and processed by at most one worker. Adding it during processing
 * queues it again afterwards, so no add is lost. A failed key returns after a per-key exponential backoff (5 ms to 60
 * s) and an overall rate limit (10/s, burst 100); an add does not shorten that delay. The queue holds at most `maxKeys`
 * distinct keys. It rejects further ones, which the controller's resync adds again.
 */
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import { LRUCache } from "lru-cache";
import { backoffMs } from "../backoff.ts";
import type { Clock } from "../clock.ts";

export interface QueueOptions {
  readonly clock: Clock;
  readonly maxKeys?: number;
  readonly onDepth?: (depth: number) => void;
}

const RETRY_BACKOFF = { baseMs: 5, maxMs: 60_000 };

interface Delay {
  readonly dueMs: number;
  readonly cancel: () => void;
  /** The key failed, so no add can shorten this delay. */
  readonly isBackoff: boolean;
}

/** Of all keys together. */
const RETRIES_PER_SECOND = 10;
const RETRY_BURST = 100;

export class WorkQueue {
  readonly #clock: Clock;
  readonly #maxKeys: number;
  readonly #onDepth: (depth: number) => void;
  readonly #limiter: TokenBucket;
  /** In order of arrival, disjoint from #processing. */
  readonly #ready = new Set<string>();
  /** Keys added again during processing: a subset of #processing. */
  readonly #dirty = new Set<string>();
  readonly #processing = new Set<string>();
  readonly #delayed = new Map<string, Delay>();
  readonly #failures: LRUCache<string, number>;
  readonly #takers: ((key: string | undefined) => void)[] = [];
  readonly #drained = Promise.withResolvers<void>();
  #closing = false;

  constructor(options: QueueOptions) {
    this.#clock = options.clock;
    this.#maxKeys = options.maxKeys ?? 10_000;
    this.#failures = new LRUCache({ max: this.#maxKeys });
    this.#onDepth = options.onDepth ?? (() => undefined);
    this.#limiter = new TokenBucket(RETRIES_PER_SECOND, RETRY_BURST, options.clock.monotonicMs());
  }

  /** The number of keys waiting for a worker, excluding delayed ones. */
  get depth(): number {
    return this.#ready.size + this.#dirty.size;
  }

  /** Queues `key`. Returns false if the queue is full or shutting down. */
  add(key: string): boolean {
    if (!this.#admits(key)) return false;
    if (this.#backsOff(key)) return true;
    this.#undelay(key);
    if (this.#processing.has(key)) this.#dirty.add(key);
    else this.#ready.add(key);
    this.#dispatch();
    this.#onDepth(this.depth);
    return true;
  }

  /** Queues `key` after `delayMs`. Of several delays for one key, the earliest wins. */
  addAfter(key: string, delayMs: number): boolean {
    if (delayMs <= 0) return this.add(key);
    if (!this.#admits(key)) return false;
    const pending = this.#delayed.get(key);
    const isEarlier = pending === undefined || pending.dueMs > this.#clock.monotonicMs() + delayMs;
    if (isEarlier && !this.#backsOff(key)) this.#delay(key, delayMs, false);
    return true;
  }

  /** Queues a failed key after the longest of its backoff, the overall rate limit and `atLeastMs`. */
  addRateLimited(key: string, atLeastMs = 0): boolean {
    if (!this.#admits(key)) return false;
    const failures = this.#failures.get(key) ?? 0;
    this.#failures.set(key, failures + 1);
    const overallMs = this.#limiter.take(1, this.#clock.monotonicMs());
    this.#delay(key, Math.max(backoffMs(failures, RETRY_BACKOFF), overallMs, atLeastMs), true);
    return true;
  }

  /** Resets the key's backoff after a success. */
  forget(key: string): void {
    this.#failures.delete(key);
  }

  /** Waits for the next key; call done() with it afterwards. Undefined once the queue is shut down and empty. */
  take(): Promise<string | undefined> {
    return new Promise((resolve) => {
      this.#takers.push(resolve);
      this.#dispatch();
    });
  }

  /** The worker has finished with `key`. */
  done(key: string): void {
    if (!this.#processing.delete(key)) return;
    if (this.#dirty.delete(key) && !this.#backsOff(key)) this.#ready.add(key);
    this.#dispatch();
    this.#onDepth(this.depth);
  }

  /** Rejects new keys and drops delayed ones. Resolves when the queued keys have been processed. */
  shutDown(): Promise<void> {
    this.#closing = true;
    for (const { cancel } of this.#delayed.values()) cancel();
    this.#delayed.clear();
    this.#dispatch();
    return this.#drained.promise;
  }

  #admits(key: string): boolean {
    if (this.#closing) return false;
    if (this.#ready.has(key) || this.#processing.has(key) || this.#delayed.has(key)) return true;
    const atMost = this.#ready.size + this.#processing.size + this.#delayed.size;
    return atMost < this.#maxKeys || this.#distinct() < this.#maxKeys;
  }

  /** A delayed key may also be queued or in processing. */
  #distinct(): number {
    let both = 0;
    for (const key of this.#delayed.keys()) {
      if (this.#ready.has(key) || this.#processing.has(key)) both++;
    }
    return this.#ready.size + this.#processing.size + this.#delayed.size - both;
  }

  #backsOff(key: string): boolean {
    return this.#delayed.get(key)?.isBackoff === true;
  }

  #delay(key: string, delayMs: number, isBackoff: boolean): void {
    this.#undelay(key);
    const cancel = this.#clock.after(delayMs, () => {
      this.#delayed.delete(key);
      this.add(key);
    });
    const dueMs = this.#clock.monotonicMs() + delayMs;
    this.#delayed.set(key, { dueMs, cancel, isBackoff });
  }

  #undelay(key: string): void {
    this.#delayed.get(key)?.cancel();
    this.#delayed.delete(key);
  }

  #dispatch(): void {
    for (const key of this.#ready) {
      const taker = this.#takers.shift();
      if (taker === undefined) return;
      this.#ready.delete(key);
      this.#processing.add(key);
      taker(key);
    }
    if (!this.#closing) return;
    // A dirty key is queued by its worker's done(), so no worker may exit before that.
    if (this.#processing.size > 0 && this.#dirty.size > 0) return;
    for (const taker of this.#takers.splice(0)) taker(undefined);
    if (this.#processing.size === 0) this.#drained.resolve();
  }
}
