// Moves the history's writes to a worker thread while that is wanted (docs/design/performance.md#threads). Nothing
// depends on the thread: the caller applies each write that gets no reply.
// - It does so only after the thread has exited, because a late copy of a write would bring back an old checkpoint.
// - A write that LevelDB refuses is not repeated. It may have left a torn record, so the database must be opened again.

import { extname, join } from "node:path";
import { Worker } from "node:worker_threads";
import { reasonOf } from "@timecoin/protocol/types/errors";
import type { Log } from "../ports.ts";
import type { Write } from "./write.ts";

/** A write's time is counted in ticks, so a main thread that was busy or stopped does not blame the worker. */
const TICK_MS = 100;
/** A write takes some milliseconds. The queue of commits must not overflow while the history waits for one. */
const WRITE_TIMEOUT_MS = 500;
/** After a failure, no thread starts for this long. */
const PAUSE_MS = 30_000;
/** Next to this file, in both the sources and the build. */
const PROGRAM = join(import.meta.dirname, `history-thread${extname(import.meta.filename)}`);

export interface WriteThreadOptions {
  /** Whether the thread may run now. */
  readonly isWanted: () => boolean;
  readonly log: Pick<Log, "debug" | "warn">;
  /** The file that the thread runs; tests give one that fails. */
  readonly program?: string;
  /** Tests give a longer one. */
  readonly writeTimeoutMs?: number;
}

export type Reply =
  | { readonly names: ReadonlySet<string> }
  | { readonly error: { readonly code: string | undefined; readonly message: string } };

export class WriteThread {
  readonly #directory: string;
  readonly #options: WriteThreadOptions;
  #worker: Worker | undefined;
  #isReady = false;
  #ticker: NodeJS.Timeout | undefined;
  #pending: { readonly resolve: (reply?: Reply) => void; waitedMs: number } | undefined;
  #exited: Promise<void> = Promise.resolve();
  #failedAtMs = -Infinity;

  /** @param directory of a database that stays open, with `multithreading`, until stop() has resolved. */
  constructor(directory: string, options: WriteThreadOptions) {
    this.#directory = directory;
    this.#options = options;
  }

  /** As applyWrite(), or undefined if the caller must apply the write. Calls must not overlap. */
  async apply(write: Write): Promise<ReadonlySet<string> | undefined> {
    if (this.#worker === undefined) this.#start();
    const worker = this.#worker;
    if (worker === undefined || !this.#isReady) return undefined;
    const reply = await new Promise<Reply | undefined>((resolve) => {
      this.#pending = { resolve, waitedMs: 0 };
      worker.postMessage(write, []);
    });
    this.#pending = undefined;
    if (reply === undefined) return await this.#exited.then(() => undefined);
    if ("error" in reply) throw Object.assign(new Error(), reply.error);
    return reply.names;
  }

  /** Resolves when no thread has the database open. A thread starts again when it is wanted. */
  async stop(): Promise<void> {
    const worker = this.#worker;
    clearInterval(this.#ticker);
    [this.#worker, this.#isReady] = [undefined, false];
    // A worker exits only after its native calls have returned.
    if (worker !== undefined)
      this.#exited = Promise.all([this.#exited, worker.terminate()]).then(() => undefined);
    this.#pending?.resolve();
    await this.#exited;
  }

  #start(): void {
    const { isWanted, log, program = PROGRAM } = this.#options;
    if (!isWanted() || performance.now() - this.#failedAtMs < PAUSE_MS) return;
    try {
      // With its own streams, a worker leaves the process's streams alone.
      const worker = new Worker(program, {
        workerData: this.#directory,
        stdout: true,
        stderr: true,
      });
      const failed = (cause: unknown): void => {
        if (this.#worker === worker) this.#failed(cause);
      };
      worker.on("error", failed).on("exit", (code) => failed(`it ended with code ${code}`));
      worker.on("message", (message: Reply | "ready") => {
        if (this.#worker !== worker) return;
        if (message !== "ready") return this.#pending?.resolve(message);
        this.#isReady = true;
        log.debug({}, "a thread writes the history of payments");
      });
      this.#worker = worker;
      this.#ticker = setInterval(() => this.#tick(), TICK_MS);
    } catch (cause) {
      this.#failed(cause);
    }
  }

  #tick(): void {
    const { isWanted, writeTimeoutMs = WRITE_TIMEOUT_MS } = this.#options;
    if (!isWanted()) void this.stop();
    else if (this.#pending !== undefined && (this.#pending.waitedMs += TICK_MS) > writeTimeoutMs)
      this.#failed(`a write took over ${writeTimeoutMs} ms`);
  }

  #failed(cause: unknown): void {
    void this.stop();
    this.#failedAtMs = performance.now();
    this.#options.log.warn(
      { reason: reasonOf(cause) },
      "the thread that writes the history failed; the node writes the history itself, and tries a thread again later",
    );
  }
}
