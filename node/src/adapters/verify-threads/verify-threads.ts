// The Verifier port on worker threads (docs/design/performance.md#threads). The workers verify
// transaction signatures that the node will need soon, and hash a block's outputs. The main thread
// takes only finished results and does everything else itself, so a slow, hung or dead worker changes
// no result and delays nothing. Workers start under load, and stop when idle or when no core is spare any more.

import { extname, join } from "node:path";
import { Worker } from "node:worker_threads";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { countsOf } from "@timecoin/protocol/codec/transaction";
import { pooledConcat } from "@timecoin/protocol/crypto/pooled-bytes";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { accumulate } from "@timecoin/protocol/ledger/state-root";
import { reasonOf } from "@timecoin/protocol/types/errors";
import type { Clock, Log, Metrics, Timer, Verifier } from "../../ports.ts";
import { PART_OUTPUTS } from "./output-sums.ts";
import { SharedWork } from "./shared-work.ts";
import type { Signed } from "./signature-queue.ts";

/** This many signatures take a tenth of a second. Workers start if they are announced within START_MS. */
export const MANY_SIGNATURES = 2_000;
/** The same for a fixed number of workers, whose cores and memory the operator has set aside. */
export const SOME_SIGNATURES = 100;
export const START_MS = 1_000;
/** Workers stop if fewer arrive within this time. After a failure, none starts for this long. */
export const IDLE_MS = 30_000;
/** Under load, the number of spare cores is checked this often. */
export const REVIEW_MS = 5_000;
/** Transactions that are handed to the workers at once. */
const GROUP = 128;
/** Next to this file, in both the sources and the build. */
const PROGRAM = join(import.meta.dirname, `verify-thread${extname(import.meta.filename)}`);

export interface VerifyThreadsOptions {
  readonly genesisHash: Uint8Array;
  /** A fixed number of threads, or how many may run now. */
  readonly threads: number | (() => number);
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly log: Log;
  /** The file that each thread runs; tests give one that fails. */
  readonly program?: string;
}

export class VerifyThreads implements Verifier {
  readonly #options: VerifyThreadsOptions;
  readonly #threads: () => number;
  /** The number of signatures that starts the workers, and keeps them. */
  readonly #load: number;
  /** Undefined while no thread runs. */
  #work: SharedWork | undefined;
  #workers: Worker[] = [];
  #timer: Timer | undefined;
  /** Signatures that were announced since #sinceMs. */
  #count = 0;
  #sinceMs = -Infinity;
  #failedAtMs = -Infinity;
  #reviewedAtMs = -Infinity;

  constructor(options: VerifyThreadsOptions) {
    const { threads } = options;
    this.#options = options;
    this.#threads = typeof threads === "number" ? () => threads : threads;
    this.#load = typeof threads === "number" ? SOME_SIGNATURES : MANY_SIGNATURES;
  }

  readonly verifyAhead: Verifier["verifyAhead"] = (transactions) => {
    const { clock, genesisHash } = this.#options;
    const nowMs = clock.monotonicMs();
    if (this.#work !== undefined && nowMs - this.#reviewedAtMs >= REVIEW_MS) this.#review();
    if (this.#work === undefined && nowMs - this.#sinceMs > START_MS) this.#resetCount();
    for (const { tx } of transactions) this.#count += countsOf(tx).witnesses;
    if (this.#work === undefined && this.#count >= this.#load) this.#start();
    const work = this.#work;
    if (work === undefined) return;
    // In groups, so that the workers begin while a large block is still announced.
    for (let from = 0; from < transactions.length; from += GROUP) {
      const signed: Signed[] = [];
      for (const { tx, txid } of transactions.slice(from, from + GROUP)) {
        let message: Uint8Array | undefined;
        for (const { signature, publicKey } of tx.witnesses) {
          // Block parts and catch-up announce a block early, and the ledger announces it again.
          if (work.signatures.holds(signature)) continue;
          message ??= txSignBytes(genesisHash, txid, pooledConcat);
          signed.push({ signature, message, publicKey });
        }
      }
      if (signed.length === 0) continue;
      work.signatures.add(signed);
      work.wake(signed.length);
    }
  };

  readonly verify: Verifier["verify"] = (signature, message, publicKey) => {
    if (this.#work?.signatures.isProved({ signature, message, publicKey }) !== true)
      return verifySignature(signature, message, publicKey);
    this.#options.metrics.count("verified_ahead_total");
    return true;
  };

  readonly accumulate: typeof accumulate = (accumulator, change) => {
    const work = this.#work;
    if (work === undefined || change.created.length < 2 * PART_OUTPUTS) {
      accumulate(accumulator, change);
    } else {
      const hashed = work.sums.accumulate(accumulator, change, () => work.wake());
      this.#options.metrics.count("outputs_hashed_by_threads_total", undefined, hashed);
    }
  };

  /** Ends the threads. They start again when they are needed. */
  stop(): void {
    this.#timer?.cancel();
    for (const worker of this.#workers) void worker.terminate();
    this.#workers = [];
    this.#work = undefined;
    this.#options.metrics.gauge("verify_threads", 0);
  }

  #resetCount(): void {
    this.#count = 0;
    this.#sinceMs = this.#options.clock.monotonicMs();
  }

  #review(): void {
    this.#reviewedAtMs = this.#options.clock.monotonicMs();
    if (this.#threads() === 0) this.stop();
  }

  #start(): void {
    const { clock, metrics, program = PROGRAM } = this.#options;
    this.#resetCount();
    const threads = clock.monotonicMs() - this.#failedAtMs < IDLE_MS ? 0 : this.#threads();
    if (threads === 0) return;
    const work = new SharedWork();
    this.#work = work;
    this.#reviewedAtMs = clock.monotonicMs();
    metrics.gauge("verify_threads", threads);
    this.#endWhenIdle();
    const failed = (cause: unknown): void => {
      if (this.#work === work) this.#failed(cause);
    };
    try {
      while (this.#workers.length < threads) {
        // With its own streams, a worker leaves the process's streams alone.
        const worker = new Worker(program, {
          workerData: work.memory,
          stdout: true,
          stderr: true,
        });
        worker.on("error", failed).on("exit", (code) => failed(`it ended with code ${code}`));
        worker.unref();
        this.#workers.push(worker);
      }
    } catch (cause) {
      failed(cause);
    }
  }

  #endWhenIdle(): void {
    this.#timer = this.#options.clock.startTimer(IDLE_MS, () => {
      if (this.#count < this.#load) this.stop();
      else this.#endWhenIdle();
      this.#resetCount();
    });
  }

  #failed(cause: unknown): void {
    this.stop();
    this.#failedAtMs = this.#options.clock.monotonicMs();
    this.#options.log.warn(
      { reason: reasonOf(cause) },
      "a thread that verifies signatures failed; the node verifies them itself, and tries a thread again later",
    );
  }
}
