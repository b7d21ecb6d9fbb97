// Progress lines of long steps: `==> engine: starting dockerd ... (4.2 s)`. While anything runs, one line
// every ten seconds names all that runs, and how much of the whole is left where there is a plan. Lines
// go to stderr, so that stdout stays free for results. One line may be open (waiting for its time) at
// once; anything else that is printed closes it first. Called by every step of the tooling.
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

/** `950 ms` reads badly beside minutes: seconds below two minutes, then minutes and seconds. */
export function formatElapsed(elapsedMs: number): string {
  const seconds = elapsedMs / 1000;
  if (seconds < 9.95) return `${seconds.toFixed(1)} s`;
  if (seconds < 120) return `${Math.round(seconds)} s`;
  const whole = Math.round(seconds);
  return `${Math.floor(whole / 60)} min ${whole % 60} s`;
}

/** Prints steps and remarks; keeps how long each step took (at most 200 steps are kept). */
export class Progress {
  readonly #port: ProgressPort;
  #openLine: string | undefined;
  #planned: PlannedTime | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** What runs, by its line, with the time of its start. */
  readonly #running = new Map<string, number>();
  readonly #timings: { readonly step: string; readonly elapsedMs: number }[] = [];

  constructor(port: ProgressPort = terminal) {
    this.#port = port;
  }

  /** What was timed so far, in the order of completion. */
  get timings(): readonly { readonly step: string; readonly elapsedMs: number }[] {
    return this.#timings;
  }

  /** From now on the time that is left is told, too. */
  follow(plan: Plan): void {
    this.#planned = new PlannedTime(plan, this.#port.nowMs());
  }

  /** A remark on its own line: what was detected, what was chosen and why. */
  say(room: string, text: string): void {
    this.#closeLine();
    this.#port.write(`==> ${room}: ${text}\n`);
  }

  /** The text of a failure, from the beginning of a line: another step may still have its line open. */
  fail(text: string): void {
    this.#closeLine();
    this.#port.write(`${text}\n`);
  }

  /**
   * Runs `body` under a progress line. The line ends with the time, or with `failed`.
   * `share` tells how much of it is done, from 0 to 1.
   */
  async step<T>(
    room: string,
    what: string,
    body: () => Promise<T>,
    share?: () => number,
  ): Promise<T> {
    const step = `${room}: ${what}`;
    const startedMs = this.#port.nowMs();
    this.#closeLine();
    this.#port.write(`==> ${step} ...`);
    this.#openLine = step;
    this.#running.set(step, startedMs);
    this.#planned?.started(step, { startedMs, share });
    this.#timer ??= setInterval(() => this.#tellRunning(), stillEveryMs).unref();
    let outcome = "failed ";
    try {
      const result = await body();
      outcome = "";
      return result;
    } finally {
      this.#finish(step, startedMs, outcome);
    }
  }

  #tellRunning(): void {
    const nowMs = this.#port.nowMs();
    const steps = [...this.#running].map(
      ([step, startedMs]) => `${step} (${formatElapsed(nowMs - startedMs)})`,
    );
    this.#closeLine();
    this.#port.write(`    still running: ${steps.join(", ")}${this.#whole(nowMs)}\n`);
  }

  #whole(nowMs: number): string {
    if (this.#planned === undefined) return "";
    const { share, leftMs } = this.#planned.at(nowMs);
    const minutes = Math.max(1, Math.round(leftMs / 60_000));
    return `; ${Math.floor(share * 100)} % of the whole, about ${minutes} min left`;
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
    if (this.#timings.length < 200) this.#timings.push({ step, elapsedMs });
  }

  #closeLine(): void {
    if (this.#openLine === undefined) return;
    this.#openLine = undefined;
    this.#port.write("\n");
  }
}
