// Limits log lines that others can cause, so that a flood neither fills the disk nor hides other
// lines. It only counts: the caller passes the time in and writes the lines.

export interface LogThrottleOptions {
  /** Lines allowed per subject in one window. */
  readonly linesPerWindow: number;
  readonly windowMs: number;
  /**
   * Maximum open windows; further sources are counted together as "others". Required if an
   * untrusted party chooses the source. Only expire() closes windows.
   */
  readonly maxWindows?: number;
}

/** Lines with the same topic and source share a window. */
export interface LogSubject {
  readonly topic: string;
  readonly source?: string;
}

interface Window<S> {
  readonly subject: S;
  readonly startMs: number;
  lines: number;
}

const OTHERS = "others";

export class LogThrottle<S extends LogSubject = LogSubject> {
  readonly #options: LogThrottleOptions;
  /** Oldest first. */
  readonly #windows = new Map<string, Window<S>>();

  constructor(options: LogThrottleOptions) {
    this.#options = options;
  }

  /**
   * Counts a line. Returns undefined if it must be dropped. Otherwise returns how many lines the
   * subject's previous window dropped, unless those were already reported.
   */
  admit(subject: S, nowMs: number): number | undefined {
    const { linesPerWindow, windowMs, maxWindows = Infinity } = this.#options;
    const key = `${subject.topic}\n${subject.source ?? ""}`;
    const window = this.#windows.get(key);
    if (window === undefined && this.#windows.size >= maxWindows && subject.source !== OTHERS)
      return this.admit({ ...subject, source: OTHERS }, nowMs);
    if (window !== undefined && nowMs - window.startMs < windowMs) {
      window.lines++;
      return window.lines > linesPerWindow ? undefined : 0;
    }
    this.#windows.delete(key);
    this.#windows.set(key, { subject, startMs: nowMs, lines: 1 });
    return Math.max(0, (window?.lines ?? 0) - linesPerWindow);
  }

  /** Closes the windows that have ended, and returns those that dropped lines. */
  expire(nowMs: number): readonly (S & { readonly omitted: number })[] {
    const { linesPerWindow, windowMs } = this.#options;
    const ended: (S & { readonly omitted: number })[] = [];
    for (const [key, { subject, startMs, lines }] of this.#windows) {
      if (nowMs - startMs < windowMs) break;
      this.#windows.delete(key);
      if (lines > linesPerWindow) ended.push({ ...subject, omitted: lines - linesPerWindow });
    }
    return ended;
  }
}
