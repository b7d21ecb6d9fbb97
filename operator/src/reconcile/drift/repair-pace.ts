/**
 * Someone else may want a field as much as the operator does: a controller, a webhook, a script. So an object is put
 * right at once, and then at most every thirty seconds. In memory only: a new operator may be early by one.
 */
import { LRUCache } from "lru-cache";
import type { Clock } from "../../kube/clock.ts";

const PAUSE_MS = 30_000;
const MAX_OBJECTS = 10_000;

export class RepairPace {
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** When an object was repaired last, by UID. */
  readonly #repaired = new LRUCache<string, number>({ max: MAX_OBJECTS });

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** Whether the object may be repaired now. */
  isDue(uid: string, pauseMs = PAUSE_MS): boolean {
    const repairedMs = this.#repaired.get(uid) ?? Number.NEGATIVE_INFINITY;
    return this.#clock.monotonicMs() - repairedMs >= pauseMs;
  }

  /**
   * It is repaired. A repair that fails is not noted: attempts.ts paces it, and its failure is reported by every
   * reconcile.
   */
  note(uid: string): void {
    this.#repaired.set(uid, this.#clock.monotonicMs());
  }
}
