// What a load knows of its transactions: which may be sent, which were refused, and which are final. A transaction is
// handed out only when the one whose output it spends is final. Pure.

import type { Refusal, Transactions } from "./transactions.ts";

/** The wait after a refusal that names no time. */
const RETRY_MS = 500;

/** A transaction that was sent at least once. Heights are the newest that the client had seen at that moment. */
export interface Sent {
  readonly index: number;
  /** When it should have been sent for the first time. */
  readonly dueMs: number;
  /** At its last attempt. */
  sentHeight: number;
  /** At the response that accepted it. */
  admittedHeight: number | undefined;
  finalHeight: number | undefined;
  finalMs: number | undefined;
}

export interface Moment {
  readonly nowMs: number;
  readonly height: number;
}

/** First in, first out. `Array.shift` copies a large array at each call. */
class Queue<T> {
  #front: T[] = [];
  #back: T[] = [];

  push(item: T): void {
    this.#back.push(item);
  }

  peek(): T | undefined {
    if (this.#front.length === 0) [this.#front, this.#back] = [this.#back.reverse(), []];
    return this.#front.at(-1);
  }

  take(): T | undefined {
    this.peek();
    return this.#front.pop();
  }
}

export class Backlog {
  readonly #transactions: Pick<Transactions, "count" | "chains">;
  /** At most one transaction of each chain is in these three together. */
  readonly #ready = new Queue<number>();
  readonly #open = new Map<number, Sent>();
  #unmade: number[] = [];
  readonly #refused = new Queue<{ readonly sent: Sent; readonly retryMs: number }>();
  /** Ready again after a failed request that the node had in fact accepted. */
  readonly #finalUnsent = new Set<number>();
  #pending = 0;
  #final = 0;

  constructor(transactions: Pick<Transactions, "count" | "chains">) {
    this.#transactions = transactions;
    for (let index = 0; index < transactions.chains; index++) this.#ready.push(index);
  }

  /** Sent and not yet final, refused ones included. */
  get open(): number {
    return this.#open.size;
  }

  /** Accepted and not yet final. */
  get pending(): number {
    return this.#pending;
  }

  get final(): number {
    return this.#final;
  }

  /** Every transaction that was made has been handed out. */
  get isUsedUp(): boolean {
    return this.#final + this.#open.size >= this.#transactions.count;
  }

  /** Up to `most` that were not sent before. */
  takeNew(most: number, dueMs: number): Sent[] {
    const taken: Sent[] = [];
    while (taken.length < most) {
      const index = this.#ready.take();
      if (index === undefined) break;
      if (index >= this.#transactions.count) this.#unmade.push(index);
      else if (!this.#finalUnsent.delete(index)) taken.push(this.#opened(index, dueMs));
    }
    return taken;
  }

  /** Up to `most` refused ones whose time to retry has come, in the order of their refusals. */
  takeRefused(most: number, nowMs: number): Sent[] {
    const taken: Sent[] = [];
    while (taken.length < most) {
      const next = this.#refused.peek();
      if (next === undefined || next.retryMs > nowMs) break;
      this.#refused.take();
      if (next.sent.finalHeight === undefined) taken.push(next.sent);
    }
    return taken;
  }

  /** Records the response to a batch. */
  answered(batch: readonly Sent[], refusals: readonly Refusal[], { nowMs, height }: Moment): void {
    const waits = new Map(refusals.map(({ index, retryAfterMs }) => [index, retryAfterMs]));
    for (const sent of batch) {
      if (waits.has(sent.index)) {
        this.#refused.push({ sent, retryMs: nowMs + (waits.get(sent.index) ?? RETRY_MS) });
      } else {
        sent.admittedHeight = height;
        if (sent.finalHeight === undefined) this.#pending++;
      }
    }
  }

  /** Records the transactions of a block. */
  finalized(indices: readonly number[], { nowMs, height }: Moment): void {
    for (const index of indices) {
      this.#final++;
      this.#ready.push(index + this.#transactions.chains);
      const sent = this.#open.get(index);
      if (sent === undefined) {
        this.#finalUnsent.add(index);
        continue;
      }
      this.#open.delete(index);
      if (sent.admittedHeight !== undefined) this.#pending--;
      sent.finalHeight = height;
      sent.finalMs = nowMs;
    }
  }

  /** Before the next load: refused transactions count as new again, and so do those that were made meanwhile. */
  rewind(): void {
    for (const { index } of this.takeRefused(Infinity, Infinity)) {
      this.#open.delete(index);
      this.#ready.push(index);
    }
    for (const index of this.#unmade) this.#ready.push(index);
    this.#unmade = [];
  }

  #opened(index: number, dueMs: number): Sent {
    const sent: Sent = {
      index,
      dueMs,
      sentHeight: 0,
      admittedHeight: undefined,
      finalHeight: undefined,
      finalMs: undefined,
    };
    this.#open.set(index, sent);
    return sent;
  }
}
