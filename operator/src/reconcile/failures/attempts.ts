/**
 * The pace of actions that fail. An action that was refused is not tried again before its pause is over, which doubles
 * from two seconds to four minutes; until then the same words are the response and nothing is sent. An action with
 * another intent is another act: what was corrected is tried at once. One log line for each real attempt. What is no
 * refusal (a 5xx, a timeout, another writer was first) passes through, and the work queue sets its pace, after a 5xx
 * with a pause from here. A call that keeps failing so (failures/) counts as refused from then on. Bound: 10,000 acts.
 */

import { LRUCache } from "lru-cache";
import type { Logger } from "pino";
import { backoffMs } from "../../kube/backoff.ts";
import type { Clock } from "../../kube/clock.ts";
import { TerminalError } from "../../kube/controller/controller.ts";
import { isConflict, KubeError, keepsFailing } from "../../kube/errors.ts";
import { adviceOn } from "./advice.ts";
import { Streaks } from "./streaks.ts";

export interface Act {
  /** What is done to what, for the log. */
  readonly what: string;
  /** Stands for all that the response depends on. */
  readonly intent: string;
  /** Where the pause ends to grow; four minutes without it. */
  readonly maxPauseMs?: number;
}

interface Refusal {
  readonly error: unknown;
  readonly times: number;
  readonly againMs: number;
}

const PAUSE = { baseMs: 2_000, maxMs: 240_000 };
/** The work queue has taken the short pauses of an action that keeps failing. It goes on with 32 s. */
const STEPS_TAKEN = 4;
/** After a 5xx: 1 s, 8 s and 24 s. By its own pace the work queue would try fourteen times in that half minute. */
const PAUSES_OF_5XX_MS = [1_000, 8_000, 24_000];
const MAX_REMEMBERED = 10_000;

export class Attempts {
  readonly #clock: Clock;
  readonly #logger: Pick<Logger, "warn">;
  readonly #refusals = new LRUCache<string, Refusal>({ max: MAX_REMEMBERED });
  readonly #streaks: Streaks;

  constructor(options: { readonly clock: Clock; readonly logger: Pick<Logger, "warn"> }) {
    this.#clock = options.clock;
    this.#logger = options.logger;
    this.#streaks = new Streaks(options.clock);
  }

  /** Throws the action's last refusal while that is young. */
  refuseIfPaused(act: Act): void {
    const before = this.#refusals.get(keyOf(act));
    if (before !== undefined && this.#clock.monotonicMs() < before.againMs) throw before.error;
  }

  /** What `work` gives, or its last refusal while that is young. */
  async run<T>(act: Act, work: () => Promise<T>): Promise<T> {
    this.refuseIfPaused(act);
    const key = keyOf(act);
    const before = this.#refusals.get(key);
    try {
      const result = await work();
      this.#refusals.delete(key);
      this.#streaks.end(key);
      return result;
    } catch (error) {
      if (isRefusal(error)) {
        this.#note(act, error, before?.times ?? 0);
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
      this.#note(act, lasting, Math.max(before?.times ?? 0, STEPS_TAKEN));
      throw lasting;
    }
  }

  #note(act: Act, error: unknown, times: number): void {
    const { maxPauseMs: maxMs = PAUSE.maxMs } = act;
    const pauseMs = backoffMs(times, { ...PAUSE, maxMs });
    const againMs = this.#clock.monotonicMs() + pauseMs;
    this.#refusals.set(keyOf(act), { error, times: times + 1, againMs });
    this.#logger.warn({ act: act.what, error, pauseMs }, "refused: tried again after a pause");
  }
}

const keyOf = ({ what, intent }: Act): string => `${what} ${intent}`;

/** A judgement on what was asked: it needs a person, or a change somewhere else. */
export function isRefusal(error: unknown): error is KubeError | TerminalError {
  if (error instanceof TerminalError || keepsFailing(error)) return true;
  if (!(error instanceof KubeError) || error.status < 400) return false;
  // An API server that is in trouble has judged nothing, nor has a webhook that is away.
  // The eviction of a pod under two budgets is refused with a 500.
  if (error.code === "ServerError")
    return error.message.includes("more than one PodDisruptionBudget");
  // An API server that has just started does not know the roles yet, and forbids everything to everybody.
  if (error.code === "Forbidden" && /RBAC: .*not found/.test(error.message)) return false;
  return !PASSING.has(error.code);
}

/** The server's words and the next step. */
export const wordsOf = (error: KubeError | TerminalError): string =>
  error instanceof KubeError ? `${error.message}. ${adviceOn(error)}` : error.message;

const PASSING: ReadonlySet<string> = new Set(["Unauthorized", "Conflict", "TooManyRequests"]);
