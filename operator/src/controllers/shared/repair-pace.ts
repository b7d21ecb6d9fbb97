/**
 * Rate-limits repairs, because another controller, a webhook or a script may fight over a field. An object is repaired
 * at once, and then at most every 30 s. In memory only, so a restarted operator may repair once too early.
 */

import type { Clock } from "../../kube/clock.ts";
import { lruCache } from "../../observe/lru.ts";

const PAUSE_MS = 30_000;
const MAX_OBJECTS = 10_000;

export class RepairPace {
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** When an object was repaired last, by UID. */
  readonly #repaired = lruCache<number>(MAX_OBJECTS);

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** Whether the object may be repaired now. */
  isDue(uid: string, pauseMs = PAUSE_MS): boolean {
    const repairedMs = this.#repaired.get(uid) ?? Number.NEGATIVE_INFINITY;
    return this.#clock.monotonicMs() - repairedMs >= pauseMs;
  }

  /** Records a successful repair. A failed one is paced by action-backoff.ts, and reported by every reconcile. */
  note(uid: string): void {
    this.#repaired.set(uid, this.#clock.monotonicMs());
  }
}
