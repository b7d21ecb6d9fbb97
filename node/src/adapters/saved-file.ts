// A small JSON file of non-critical state (bans, peer addresses), read at startup and written
// asynchronously shortly after a change. Writes are atomic, so a crash leaves the old or the new
// version. An unreadable or invalid file counts as absent, with a warning, because safety does not
// depend on it. It is kept as `….damaged`, in case it holds manual edits.

import { renameSync } from "node:fs";
import { open, rename } from "node:fs/promises";
import { faultsOf, reasonOf } from "@timecoin/protocol/types/errors";
import { readPlainFile } from "@timecoin/runtime/bounded-read";
import * as z from "zod";
import type { Clock, Log, Timer } from "../ports.ts";
import { errorCodeOf, isDiskFull } from "./disk.ts";

export interface SavedFileOptions<S extends z.ZodType> {
  readonly path: string;
  readonly schema: S;
  readonly maxBytes: number;
  /** Changes within this time are written together. */
  readonly delayMs: number;
  /** A shorter delay for the first write. It doubles with each write, up to `delayMs`. */
  readonly firstDelayMs?: number;
  /** Returns the contents at the time of writing. */
  readonly contents: () => z.input<S>;
  readonly clock: Clock;
  readonly log: Log;
}

const OWNER_ONLY = 0o600;

export class SavedFile<S extends z.ZodType> {
  readonly #options: SavedFileOptions<S>;
  #timer: Timer | undefined;
  /** The write in progress, or the last one. */
  #writing: Promise<void> = Promise.resolve();
  #delayMs: number;
  #isDirty = false;
  #hasFailed = false;

  constructor(options: SavedFileOptions<S>) {
    this.#options = options;
    this.#delayMs = options.firstDelayMs ?? options.delayMs;
  }

  /** The saved contents; undefined if there is nothing usable. */
  read(): z.output<S> | undefined {
    const { path, schema, maxBytes, log } = this.#options;
    try {
      return schema.parse(JSON.parse(readPlainFile(path, maxBytes).toString("utf8")));
    } catch (error) {
      if (errorCodeOf(error) === "ENOENT") return undefined;
      const kept = `${path}.damaged`;
      const detail = whyUnreadable(error);
      log.warn(
        { code: "P2P_FILE_UNREADABLE", path, kept, detail },
        "starting without the unreadable file",
      );
      setAside(path, kept);
      return undefined;
    }
  }

  /** Schedules a write. */
  changed(): void {
    this.#isDirty = true;
    this.#timer ??= this.#options.clock.startTimer(this.#delayMs, () => this.#write());
  }

  /** Flushes pending changes, and calls `done` once all writes have finished. */
  close(done: () => void): void {
    this.#timer?.cancel();
    this.#write();
    this.#writing.then(done, done);
  }

  #write(): void {
    this.#timer = undefined;
    if (!this.#isDirty) return;
    this.#isDirty = false;
    const { path, contents, log, delayMs } = this.#options;
    this.#delayMs = Math.min(delayMs, 2 * this.#delayMs);
    const text = `${JSON.stringify(contents(), null, 1)}\n`;
    this.#writing = this.#writing
      .then(() => replaceFile(path, text))
      .then(
        () => {
          this.#hasFailed = false;
        },
        (error: unknown) => {
          // Warn once per run of failures: a full disk causes more important errors.
          if (!this.#hasFailed) {
            const detail = reasonOf(error);
            const code = "P2P_FILE_UNWRITABLE";
            const named = isDiskFull(error)
              ? { code: "STORE_DISK_FULL", details: { replacedCode: code } }
              : { code };
            log.warn({ ...named, path, detail }, "not saved");
          }
          this.#hasFailed = true;
        },
      );
  }
}

const whyUnreadable = (error: unknown): string =>
  error instanceof z.ZodError ? faultsOf(error) : reasonOf(error);

/** Best effort: the next write replaces the file anyway. */
function setAside(path: string, kept: string): void {
  try {
    renameSync(path, kept);
  } catch {
    // If the disk is unwritable, the next write reports it.
  }
}

async function replaceFile(path: string, text: string): Promise<void> {
  const file = await open(`${path}.new`, "w", OWNER_ONLY);
  try {
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(`${path}.new`, path);
}
