// Follows tokens and certificates that are replaced while a program runs. The files are read again
// when the value is used. A file watcher would miss the kubelet's updates, which replace a symbolic
// link. While a file is missing, empty or invalid, the last valid value stays in use.

import { reasonOf } from "@timecoin/protocol/types/errors";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { readPlainFile } from "./bounded-read.ts";

const MAX_FILE_BYTES = 8 * 1024 * 1024;

export interface ReloadingOptions<T> {
  /** Reads and checks the files. It throws if they hold no valid value. */
  readonly read: () => T;
  /** A valid value that the caller has read already. */
  readonly initial?: T;
  /** The shortest time between two reads, if `read` is costly. By default every use reads. */
  readonly intervalMs?: number;
  /** Gets one warning for each new problem. */
  readonly log?: { warn(fields: { reason: string }, message: string): void } | undefined;
}

export class Reloading<T extends object | string> {
  readonly #options: ReloadingOptions<T>;
  #value: T | undefined;
  #problem: string | undefined;
  #nextReadAtMs = 0;

  constructor(options: ReloadingOptions<T>) {
    this.#options = options;
    this.#value = options.initial;
  }

  /** Why the latest read failed. Undefined if it succeeded. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** The newest valid value. @throws what `read` throws, if there has never been a valid value. */
  current(): T {
    const { read, intervalMs = 0, log } = this.#options;
    if (this.#value !== undefined && performance.now() < this.#nextReadAtMs) return this.#value;
    this.#nextReadAtMs = performance.now() + intervalMs;
    try {
      this.#value = read();
      this.#problem = undefined;
    } catch (error) {
      if (this.#value === undefined) throw error;
      const reason = reasonOf(error);
      if (reason !== this.#problem)
        log?.warn({ reason }, "a changed file is invalid, so its previous content stays in use");
      this.#problem = reason;
    }
    return this.#value;
  }
}

/**
 * The text of a token file or a PEM file, without surrounding whitespace. It never waits for a pipe.
 * @throws Error with the path, also if the file is empty or ends inside a PEM block.
 */
export function readCompleteText(path: string): string {
  let text: string;
  try {
    text = decodeText(readPlainFile(path, MAX_FILE_BYTES)).trim();
  } catch (cause) {
    throw new Error(`${path}: ${reasonOf(cause)}`, { cause });
  }
  if (text === "") throw new Error(`${path} is empty`);
  const lastBlockAt = text.lastIndexOf("-----BEGIN");
  if (lastBlockAt >= 0 && !/-----END [^-]+-----/.test(text.slice(lastBlockAt)))
    throw new Error(`${path} ends inside a PEM block`);
  return text;
}
