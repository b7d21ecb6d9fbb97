// Progress lines of long steps: `==> engine: starting dockerd ... (4.2 s)`. Every ten seconds, one line
// lists the running steps, and the remaining time if there is a plan. Lines go to stderr, so that stdout
// stays free for results. At most one line is unfinished, waiting for its duration. Any other output ends it.
import { performance } from "node:perf_hooks";
import { type Plan, PlannedTime } from "./planned-time.ts";

const stillEveryMs = 10_000;

/** Where lines go and what time it is; replaced in tests. */
export interface ProgressPort {
  readonly write: (text: string) => void;
  readonly nowMs: () => number;
}

const terminal: ProgressPort = {
  write: (text) => void process.stderr.write(text),
  nowMs: () => performance.now(),
};

/** Seconds below two minutes, then minutes and seconds. */
export function formatElapsed(elapsedMs: number): string {
  const seconds = elapsedMs / 1000;
  if (seconds < 9.95) return `${seconds.toFixed(1)} s`;
  if (seconds < 120) return `${Math.round(seconds)} s`;
  const whole = Math.round(seconds);
  return `${Math.floor(whole / 60)} min ${whole % 60} s`;
}

/** Prints steps and remarks. Steps may run at the same time, or inside each other. */
export class Progress {
  readonly #port: ProgressPort;
  #openLine: string | undefined;
  #planned: PlannedTime | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** The start time of each running step, by its text. */
  readonly #running = new Map<string, number>();

  constructor(port: ProgressPort = terminal) {
    this.#port = port;
  }

  /** From now on, also reports the remaining time. */
  follow(plan: Plan): void {
    this.#planned = new PlannedTime(plan, this.#port.nowMs());
  }

  /** A remark on its own line: what was detected, what was chosen and why. */
  log(area: string, text: string): void {
    this.#closeLine();
    this.#port.write(`==> ${area}: ${text}\n`);
  }

  /** Prints a failure on a new line, since another step's line may be unfinished. */
  fail(text: string): void {
    this.#closeLine();
    this.#port.write(`${text}\n`);
  }

  /**
   * Runs `body` under a progress line. The line ends with the time, or with `failed`.
   * `share` returns how much of it is done, from 0 to 1.
   */
  async step<T>(
    area: string,
    what: string,
    body: () => Promise<T>,
    share?: () => number,
  ): Promise<T> {
    const step = `${area}: ${what}`;
    const startedMs = this.#port.nowMs();
    this.#closeLine();
    this.#port.write(`==> ${step} ...`);
    this.#openLine = step;
    this.#running.set(step, startedMs);
    this.#planned?.started(step, { startedMs, share });
    this.#timer ??= setInterval(() => this.#printRunning(), stillEveryMs).unref();
    let outcome = "failed ";
    try {
      const result = await body();
      outcome = "";
      return result;
    } finally {
      this.#finish(step, startedMs, outcome);
    }
  }

  #printRunning(): void {
    const nowMs = this.#port.nowMs();
    const steps = [...this.#running].map(
      ([step, startedMs]) => `${step} (${formatElapsed(nowMs - startedMs)})`,
    );
    this.#closeLine();
    this.#port.write(`    still running: ${steps.join(", ")}${this.#estimate(nowMs)}\n`);
  }

  #estimate(nowMs: number): string {
    if (this.#planned === undefined) return "";
    const { share, leftMs } = this.#planned.at(nowMs);
    const minutes = Math.max(1, Math.round(leftMs / 60_000));
    return `; ${Math.floor(share * 100)} % done, about ${minutes} min left`;
  }

  #finish(step: string, startedMs: number, outcome: string): void {
    const elapsedMs = this.#port.nowMs() - startedMs;
    const ending = ` ${outcome}(${formatElapsed(elapsedMs)})\n`;
    if (this.#openLine === step) {
      this.#openLine = undefined;
      this.#port.write(ending);
    } else {
      this.#closeLine();
      this.#port.write(`==> ${step} ...${ending}`);
    }
    this.#planned?.finished(step);
    this.#running.delete(step);
    if (this.#running.size === 0) {
      clearInterval(this.#timer);
      this.#timer = undefined;
    }
  }

  #closeLine(): void {
    if (this.#openLine === undefined) return;
    this.#openLine = undefined;
    this.#port.write("\n");
  }
}
