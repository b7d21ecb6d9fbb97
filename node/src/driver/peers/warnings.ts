// Throttles the log lines that a peer can cause: three per minute for each message and peer, then one line with the
// number of omitted ones. Beyond 64 such counts, peers are counted together as "others".

import { LogThrottle } from "@timecoin/runtime/pure/log-throttle";
import type { Clock, Log, LogFields } from "../../ports.ts";

interface Subject {
  readonly topic: string;
  readonly source: string;
  readonly level: "warn" | "error";
  readonly text: string;
}

export class Warnings {
  readonly #throttle = new LogThrottle<Subject>({
    linesPerWindow: 3,
    windowMs: 60_000,
    maxWindows: 64,
  });
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #log: Log;

  constructor({ clock, log }: { readonly clock: Pick<Clock, "monotonicMs">; readonly log: Log }) {
    this.#clock = clock;
    this.#log = log;
  }

  /** @param who the peer or validator that caused it. */
  warn(who: string, fields: LogFields, text: string): void {
    if (this.#admits(who, "warn", text)) this.#log.warn(fields, text);
  }

  error(who: string, fields: LogFields, text: string): void {
    if (this.#admits(who, "error", text)) this.#log.error(fields, text);
  }

  /** Logs how many lines were omitted in each minute that has ended. Call it periodically. */
  check(): void {
    for (const { source, level, text, omitted } of this.#throttle.expire(
      this.#clock.monotonicMs(),
    )) {
      this.#log[level]({ who: source, omitted }, `${text} (and more of these in a minute)`);
    }
  }

  #admits(source: string, level: Subject["level"], text: string): boolean {
    this.check();
    const subject = { topic: `${level}/${text}`, source, level, text };
    return this.#throttle.admit(subject, this.#clock.monotonicMs()) !== undefined;
  }
}
