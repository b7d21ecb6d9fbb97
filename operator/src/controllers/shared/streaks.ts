/**
 * Distinguishes persistent failures from transient ones. A failure is persistent once it has occurred three times over
 * half a minute, with no success in between. In memory only. Bound: 10,000 subjects.
 */

import type { Clock } from "../../kube/clock.ts";
import { lruCache } from "../../observe/lru.ts";

interface Streak {
  readonly times: number;
  readonly firstMs: number;
  readonly lastMs: number;
}

const LASTING = { times: 3, forMs: 30_000 };
/** Longer than the longest backoff. A streak without an attempt for this long starts over. */
const FORGET_MS = 300_000;
const MAX_REMEMBERED = 10_000;

export class Streaks {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #streaks = lruCache<Streak>(MAX_REMEMBERED);

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** Returns how often in a row it has failed. */
  failed(subject: string): number {
    const lastMs = this.#clock.monotonicMs();
    const { times = 0, firstMs = lastMs } = this.#of(subject) ?? {};
    this.#streaks.set(subject, { times: times + 1, firstMs, lastMs });
    return times + 1;
  }

  end(subject: string): void {
    this.#streaks.delete(subject);
  }

  lasts(subject: string): boolean {
    const { times = 0, firstMs = 0, lastMs = 0 } = this.#of(subject) ?? {};
    return times >= LASTING.times && lastMs - firstMs >= LASTING.forMs;
  }

  #of(subject: string): Streak | undefined {
    const streak = this.#streaks.get(subject);
    const isOld = streak !== undefined && this.#clock.monotonicMs() - streak.lastMs > FORGET_MS;
    return isOld ? undefined : streak;
  }
}
