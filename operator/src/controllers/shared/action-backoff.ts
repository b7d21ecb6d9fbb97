/**
 * Backoff for failing actions. A refused action is not retried until its pause ends, which doubles from 2 s to 4
 * minutes; until then the same error is thrown and nothing is sent. A changed intent makes it a new action, so a
 * correction is tried at once. Each real attempt is logged. Transient failures (a 5xx, a timeout, a conflict) are
 * rethrown and paced by the work queue, unless they persist (streaks.ts): then they count as refusals. Bound: 10,000
 * actions.
 */

import type { Logger } from "pino";
import { backoffMs } from "../../kube/backoff.ts";
import type { Clock } from "../../kube/clock.ts";
import { isConflict, KubeError } from "../../kube/errors.ts";
import { isRefusal } from "../../kube/refusal.ts";
import { lruCache } from "../../observe/lru.ts";
import { Streaks } from "./streaks.ts";

export interface Action {
  /** What is done to what, for the log. */
  readonly what: string;
  /** Identifies everything that the outcome depends on. */
  readonly intent: string;
  /** The longest pause; four minutes by default. */
  readonly maxPauseMs?: number;
}

interface Refusal {
  readonly error: unknown;
  readonly times: number;
  readonly againMs: number;
}

const PAUSE = { baseMs: 2_000, maxMs: 240_000 };
/** For a persistent failure the work queue has already taken the short pauses, so the backoff starts at 32 s. */
const STEPS_TAKEN = 4;
/** Without these pauses after a 5xx, the work queue would try fourteen times in the first half minute. */
const PAUSES_OF_5XX_MS = [1_000, 8_000, 24_000];
const MAX_REMEMBERED = 10_000;

export class ActionBackoff {
  readonly #clock: Clock;
  readonly #logger: Pick<Logger, "warn">;
  readonly #refusals = lruCache<Refusal>(MAX_REMEMBERED);
  readonly #streaks: Streaks;

  constructor(options: { readonly clock: Clock; readonly logger: Pick<Logger, "warn"> }) {
    this.#clock = options.clock;
    this.#logger = options.logger;
    this.#streaks = new Streaks(options.clock);
  }

  /** Throws the action's last refusal during its backoff. */
  refuseIfPaused(action: Action): void {
    const before = this.#refusals.get(keyOf(action));
    if (before !== undefined && this.#clock.monotonicMs() < before.againMs) throw before.error;
  }

  /** Runs `work`, or throws its last refusal during the backoff. */
  async run<T>(action: Action, work: () => Promise<T>): Promise<T> {
    this.refuseIfPaused(action);
    const key = keyOf(action);
    const before = this.#refusals.get(key);
    try {
      const result = await work();
      this.#refusals.delete(key);
      this.#streaks.end(key);
      return result;
    } catch (error) {
      if (isRefusal(error)) {
        this.#note(action, error, before?.times ?? 0);
        throw error;
      }
      if (!(error instanceof KubeError) || isConflict(error)) throw error;
      const times = this.#streaks.failed(key);
      if (!this.#streaks.lasts(key)) {
        if (error.code === "ServerError") error.retryAfterMs ??= PAUSES_OF_5XX_MS[times - 1];
        throw error;
      }
      const { message, status } = error;
      const lasting = new KubeError({ code: "KeepsFailing", message, status, cause: error });
      this.#note(action, lasting, Math.max(before?.times ?? 0, STEPS_TAKEN));
      throw lasting;
    }
  }

  #note(action: Action, error: unknown, times: number): void {
    const { maxPauseMs: maxMs = PAUSE.maxMs } = action;
    const pauseMs = backoffMs(times, { ...PAUSE, maxMs });
    const againMs = this.#clock.monotonicMs() + pauseMs;
    this.#refusals.set(keyOf(action), { error, times: times + 1, againMs });
    this.#logger.warn({ act: action.what, error, pauseMs }, "refused: retrying after a pause");
  }
}

const keyOf = ({ what, intent }: Action): string => `${what} ${intent}`;
