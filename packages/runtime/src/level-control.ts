// The log level of a running process: the configured one, or one that somebody set, until further notice or for a
// time. The timer runs in the process, so a temporary level ends even if its client is gone. The latest change
// replaces all earlier ones, and none survives a restart.

import { LOG_LEVELS, type LogLevel } from "@timecoin/protocol/types/log-level";

/** A week. A timer of Node holds at most 24 days. */
export const MAX_LEVEL_DURATION_MS = 7 * 24 * 3_600_000;

export interface LevelChange {
  readonly level: LogLevel;
  /** After this long the configured level returns. If absent, the level stays. */
  readonly durationMs?: number | undefined;
}

export interface LevelState {
  readonly level: LogLevel;
  readonly configured: LogLevel;
  /** Until the configured level returns; null if no return is due. */
  readonly remainingMs: number | null;
}

export interface LevelControlOptions {
  /** The level that the log has at first. */
  readonly configured: LogLevel;
  readonly log: {
    setLevel(level: LogLevel): void;
    warn(fields: object, message: string): void;
  };
}

export class LevelControl {
  readonly #log: LevelControlOptions["log"];
  #configured: LogLevel;
  #level: LogLevel;
  #end: { readonly timer: NodeJS.Timeout; readonly atMs: number } | undefined;

  constructor({ configured, log }: LevelControlOptions) {
    this.#log = log;
    this.#configured = configured;
    this.#level = configured;
  }

  state(): LevelState {
    const remainingMs =
      this.#end === undefined ? null : Math.max(0, Math.round(this.#end.atMs - performance.now()));
    return { level: this.#level, configured: this.#configured, remainingMs };
  }

  /** Logs `message` as a warning, under the more verbose of the old and the new level. */
  set({ level, durationMs }: LevelChange, message: string): LevelState {
    const previous = this.#level;
    if (LOG_LEVELS.indexOf(level) < LOG_LEVELS.indexOf(previous)) this.#log.setLevel(level);
    this.#log.warn({ logLevel: level, previous, durationMs }, message);
    this.#apply(level);
    if (durationMs !== undefined) {
      const timer = setTimeout(() => this.#expire(), durationMs).unref();
      this.#end = { timer, atMs: performance.now() + durationMs };
    }
    return this.state();
  }

  /** Takes the level of a configuration that was read again. It replaces a level that was set. */
  configure(level: LogLevel): void {
    this.#configured = level;
    this.#apply(level);
  }

  #expire(): void {
    this.set({ level: this.#configured }, "the temporary log level has ended");
  }

  #apply(level: LogLevel): void {
    clearTimeout(this.#end?.timer);
    this.#end = undefined;
    this.#level = level;
    this.#log.setLevel(level);
  }
}
