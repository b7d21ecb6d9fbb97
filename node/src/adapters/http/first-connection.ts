// Repeats the first connection to a server for a while. Some network plugins reject the connections of a new pod until
// they have added it to their NetworkPolicy rules, so a new pod for each attempt would never get through.

import { setTimeout as pause } from "node:timers/promises";

/** An unknown host name is not among them, so that a misspelled one is reported at once. */
const REJECTIONS: ReadonlySet<unknown> = new Set([
  "ECONNREFUSED",
  "ECONNRESET",
  "EPIPE",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "EPERM",
  "EAI_AGAIN",
]);

export interface FirstConnectionOptions {
  /** Counted from the first attempt. */
  readonly waitMs: number;
  /** Between two attempts. 500 ms by default. */
  readonly pauseMs?: number;
}

/** One instance serves all requests to one server. Once a request has had a response, none is repeated here. */
export class FirstConnection {
  readonly #options: FirstConnectionOptions;
  #endMs: number | undefined;

  constructor(options: FirstConnectionOptions) {
    this.#options = options;
  }

  /** @throws the last error of `request`, or the signal's reason. */
  async send<T>(request: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const { waitMs, pauseMs = 500 } = this.#options;
    this.#endMs ??= performance.now() + waitMs;
    for (;;) {
      try {
        const response = await request();
        this.#endMs = Number.NEGATIVE_INFINITY;
        return response;
      } catch (error) {
        const isRejected = REJECTIONS.has((error as NodeJS.ErrnoException).code);
        if (!isRejected || performance.now() >= this.#endMs) throw error;
      }
      await pause(pauseMs, undefined, { signal }).catch(() => signal.throwIfAborted());
    }
  }
}

/** For a caller that repeats failed requests by itself. */
export const NO_WAIT = new FirstConnection({ waitMs: 0 });
