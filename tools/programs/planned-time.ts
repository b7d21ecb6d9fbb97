// Estimates progress and remaining time from a plan of typical step durations, scaled by the speed
// so far. Steps that are not in the plan are ignored.

/** Typical seconds, by the prefix of a step's text. */
export type Plan = Readonly<Record<string, number>>;

interface Running {
  readonly startedMs: number;
  /** How much of the step is done, from 0 to 1, if that is known. */
  readonly share?: (() => number) | undefined;
}

export class PlannedTime {
  readonly #plan: Plan;
  readonly #startedMs: number;
  readonly #running = new Map<string, Running>();
  readonly #done = new Set<string>();

  constructor(plan: Plan, startedMs: number) {
    this.#plan = plan;
    this.#startedMs = startedMs;
  }

  started(step: string, running: Running): void {
    const part = this.#partOf(step);
    if (part !== undefined) this.#running.set(part, running);
  }

  finished(step: string): void {
    const part = this.#partOf(step);
    if (part !== undefined) this.#done.add(part);
  }

  /** The fraction that is done, from 0 to 1, and the remaining time. */
  at(nowMs: number): { readonly share: number; readonly leftMs: number } {
    let doneSeconds = 0;
    for (const [part, seconds] of Object.entries(this.#plan)) {
      const running = this.#running.get(part);
      if (this.#done.has(part)) doneSeconds += seconds;
      else if (running !== undefined) doneSeconds += seconds * shareOf(running, seconds, nowMs);
    }
    const wholeSeconds = Object.values(this.#plan).reduce((sum, seconds) => sum + seconds, 0);
    const share = doneSeconds / wholeSeconds;
    const elapsedMs = nowMs - this.#startedMs;
    // A machine that was slow so far stays slow; before there is a speed, the plan is the best guess.
    const isEarly = share < 0.02;
    const leftMs = isEarly ? wholeSeconds * 1000 : (elapsedMs * (1 - share)) / share;
    return { share, leftMs };
  }

  #partOf(step: string): string | undefined {
    return Object.keys(this.#plan).find((part) => step.startsWith(part));
  }
}

/** A step without a callback is estimated from its time. A running step never counts as done. */
function shareOf({ startedMs, share }: Running, seconds: number, nowMs: number): number {
  return Math.min(0.95, share?.() ?? (nowMs - startedMs) / 1000 / seconds);
}
