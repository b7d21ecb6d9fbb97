// Schedules RPC calls in time slices (docs/design/performance.md#fast-paths). Calls run one at a time for SLICE_MS,
// then yield to votes, blocks and probes. A long call is followed by an equally long pause, so long
// calls use at most half of the CPU however many clients there are. Client addresses are served
// round-robin, and each client's calls in order, so a busy client delays itself first.
//
// Times are this thread's CPU time, so a call is not charged while other processes have the CPU.

import { rotate } from "./rotate.ts";

const LONG_MS = 5;
/** Equal to the slice that the driver gives its own deferrable work. */
const SLICE_MS = 5;

/**
 * While payments are admitted. Their signatures must be verified anyway, and the admission window
 * bounds them. With short slices, consensus would leave them too little time to fill its blocks.
 */
const PAYING_SLICE_MS = 25;
/** On a shared machine, that much CPU time may take longer than a round. So the longer slice also ends by the clock. */
const PAYING_CLOCK_MS = 50;

type Start = () => void;

const AT_ONCE = Promise.resolve();

export class CallScheduler {
  readonly #cpuMs: () => number;
  readonly #monotonicMs: () => number;
  /** Queued calls by client; the next client to be served comes first. */
  readonly #waiting = new Map<string, Start[]>();
  #isBusy = false;
  /** When the first call of this event loop iteration started; undefined if none has. */
  #sliceStartMs: number | undefined;
  #sliceMs = SLICE_MS;
  #sliceClockMs = 0;

  constructor(cpuMs: () => number, monotonicMs = cpuMs) {
    this.#monotonicMs = monotonicMs;
    this.#cpuMs = cpuMs;
  }

  /**
   * Runs `work` in its turn. The next call starts when this one ends, or at once if `isWaiting`.
   * @param client identifies the caller, e.g. by address.
   */
  async run<T>(client: string, work: () => T | Promise<T>, isWaiting: boolean): Promise<T> {
    await this.turnOf(client);
    return await this.use(work, isWaiting);
  }

  /**
   * The first half of `run`. The caller must call `use` as soon as this resolves. A batch that asks again right after
   * `use` has its next call queued before another client's call ends.
   */
  turnOf(client: string): Promise<void> {
    if (!this.#isBusy) {
      this.#isBusy = true;
      return this.#hasTime() ? AT_ONCE : new Promise((start) => setImmediate(start));
    }
    return new Promise((start) => {
      const own = this.#waiting.get(client);
      if (own === undefined) this.#waiting.set(client, [start]);
      else own.push(start);
    });
  }

  /** The second half of `run`. It makes no promise for work that ends at once. */
  use<T>(work: () => T | Promise<T>, isWaiting: boolean): T | Promise<T> {
    const startMs = this.#cpuMs();
    let outcome: T | Promise<T> | undefined;
    try {
      outcome = work();
      if (isWaiting || !(outcome instanceof Promise)) return outcome;
      return outcome.finally(() => this.#end(startMs));
    } finally {
      if (isWaiting || !(outcome instanceof Promise)) this.#end(startMs);
    }
  }

  /** If no call runs, the next one starts only when the sockets that have input now have been read. */
  gather(): void {
    if (this.#isBusy) return;
    this.#isBusy = true;
    setImmediate(() => this.#begin());
  }

  /** A payment was admitted in this slice. */
  lengthenSlice(): void {
    const isOverdue = this.#monotonicMs() - this.#sliceClockMs >= PAYING_CLOCK_MS;
    this.#sliceMs = isOverdue ? SLICE_MS : PAYING_SLICE_MS;
  }

  #end(startMs: number): void {
    const tookMs = this.#cpuMs() - startMs;
    if (tookMs < LONG_MS) this.#begin();
    else setTimeout(() => this.#begin(), tookMs);
  }

  /** Starts the next client's call, and moves that client to the back. */
  #begin(): void {
    const next = rotate(this.#waiting);
    this.#isBusy = next !== undefined;
    if (next === undefined) return;
    const [client, starts] = next;
    const start = starts.shift();
    if (starts.length === 0) this.#waiting.delete(client);
    if (this.#hasTime()) start?.();
    else setImmediate(() => start?.());
  }

  /** Whether another call may start in this event loop iteration. */
  #hasTime(): boolean {
    const nowMs = this.#cpuMs();
    if (this.#sliceStartMs === undefined) {
      this.#sliceStartMs = nowMs;
      this.#sliceClockMs = this.#monotonicMs();
      this.#sliceMs = SLICE_MS;
      setImmediate(() => {
        this.#sliceStartMs = undefined;
      });
    }
    return nowMs < this.#sliceStartMs + this.#sliceMs;
  }
}

const SAMPLE_MS = 0.5;

/**
 * `cpuMs`, read at most once in SAMPLE_MS. A reading is a system call, and three for each call would
 * be a seventh of a batch's cost. The result is never more than SAMPLE_MS behind.
 */
export function sampled(cpuMs: () => number, monotonicMs: () => number): () => number {
  let readAtMs = Number.NEGATIVE_INFINITY;
  let valueMs = 0;
  return () => {
    const nowMs = monotonicMs();
    if (nowMs - readAtMs >= SAMPLE_MS) [readAtMs, valueMs] = [nowMs, cpuMs()];
    return valueMs;
  };
}

/** A few milliseconds' worth of the most expensive items, which are whole transactions. */
const SLICE = 16;
/** The same for their ids. On a busy node each slice waits for consensus, and all other calls wait with it. */
export const ID_SLICE = 1_024;

/** Maps a list that can have thousands of items, yielding to the event loop between slices. */
export async function mapInSlices<T, R>(
  items: readonly T[],
  map: (item: T) => R,
  slice = SLICE,
): Promise<R[]> {
  const mapped: R[] = [];
  for (const [index, item] of items.entries()) {
    if (index > 0 && index % slice === 0) await new Promise((resolve) => setImmediate(resolve));
    mapped.push(map(item));
  }
  return mapped;
}
