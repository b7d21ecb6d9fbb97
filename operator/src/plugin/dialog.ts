/** How a long command talks to its user before it has a result: progress, and questions that need a yes. */
import { setTimeout as pause } from "node:timers/promises";
import { PluginError } from "./errors.ts";

export interface Dialog {
  /** Prints a line on standard error, unless it repeats the previous one. */
  progress(line: string): void;
  /** Prints what the user must read before a question. */
  show(lines: readonly string[]): void;
  /**
   * Names the context and the namespace, and is true only if the user answers "yes".
   * @param namespace set if a file has chosen the namespace.
   */
  confirm(question: string, namespace?: string): Promise<boolean>;
}

export interface Waiting {
  /** False returns as soon as the request is made. */
  readonly wait?: boolean;
  /** In seconds. Without it, the command waits until the work ends. */
  readonly timeout?: number | undefined;
}

const FIRST_POLL_MS = 250;
const POLL_MS = 1_000;

/** Calls `step` until it returns a result. `unfinished` is the message of the error after the timeout. */
export async function poll<T>(
  { timeout = Number.POSITIVE_INFINITY }: Waiting,
  unfinished: string,
  step: () => Promise<T | undefined>,
): Promise<T> {
  const endMs = performance.now() + timeout * 1_000;
  for (let pauseMs = FIRST_POLL_MS; ; pauseMs = Math.min(2 * pauseMs, POLL_MS)) {
    const result = await step();
    if (result !== undefined) return result;
    if (performance.now() >= endMs) throw new PluginError("PLUGIN_UNFINISHED", unfinished);
    await pause(pauseMs);
  }
}
