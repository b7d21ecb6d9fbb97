// The Verifier port on worker threads (docs/design/performance.md#threads). The workers verify
// transaction signatures that the node will need soon. The main thread trusts only a "valid" result
// and verifies everything else itself, so a slow, hung or dead worker changes no result and delays
// nothing. Workers start under load, and stop when idle or when no core is spare any more.

import { extname, join } from "node:path";
import { Worker } from "node:worker_threads";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { reasonOf } from "@timecoin/protocol/types/errors";
import type { Clock, Log, Metrics, Timer, Verifier } from "../../ports.ts";
import { SignatureQueue, type Signed } from "./signature-queue.ts";

/** This many signatures take a tenth of a second. Workers start if they arrive within START_MS. */
export const MANY_SIGNATURES = 2_000;
export const START_MS = 1_000;
/** Workers stop if fewer arrive within this time. After a failure, none starts for this long. */
export const IDLE_MS = 30_000;
/** Under load, the number of spare cores is checked this often. */
export const REVIEW_MS = 5_000;
/** Next to this file, in both the sources and the build. */
const PROGRAM = join(import.meta.dirname, `verify-thread${extname(import.meta.filename)}`);

export interface VerifyThreadsOptions {
  readonly genesisHash: Uint8Array;
  /** How many threads may run now. */
  readonly threads: () => number;
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly log: Log;
  /** The file that each thread runs; tests give one that fails. */
  readonly program?: string;
}

export class VerifyThreads implements Verifier {
  readonly #options: VerifyThreadsOptions;
  /** Undefined while no thread runs. */
  #queue: SignatureQueue | undefined;
  #workers: Worker[] = [];
  #timer: Timer | undefined;
  /** Signatures that were announced since #sinceMs. */
  #count = 0;
  #sinceMs = -Infinity;
  #failedAtMs = -Infinity;
  #reviewedAtMs = -Infinity;

  constructor(options: VerifyThreadsOptions) {
    this.#options = options;
  }

  readonly verifyAhead: Verifier["verifyAhead"] = (transactions) => {
    const { clock, genesisHash } = this.#options;
    const nowMs = clock.monotonicMs();
    if (this.#queue !== undefined && nowMs - this.#reviewedAtMs >= REVIEW_MS) this.#review();
    if (this.#queue === undefined && nowMs - this.#sinceMs > START_MS) this.#resetCount();
    for (const { tx } of transactions) this.#count += tx.witnesses.length;
    if (this.#queue === undefined && this.#count >= MANY_SIGNATURES) this.#start();
    const queue = this.#queue;
    if (queue === undefined) return;
    const signed: Signed[] = [];
    for (const { tx, txid } of transactions) {
      for (const { signature, publicKey } of tx.witnesses) {
        // Catch-up announces a block early, and the ledger announces it again.
        if (queue.holds(signature)) continue;
        signed.push({ signature, message: txSignBytes(genesisHash, txid), publicKey });
      }
    }
    if (signed.length > 0) queue.add(signed);
  };

  readonly verify: Verifier["verify"] = (signature, message, publicKey) => {
    if (this.#queue?.isProved({ signature, message, publicKey }) !== true)
      return verifySignature(signature, message, publicKey);
    this.#options.metrics.count("verified_ahead_total");
    return true;
  };

  /** Ends the threads. They start again when they are needed. */
  stop(): void {
    this.#timer?.cancel();
    for (const worker of this.#workers) void worker.terminate();
    this.#workers = [];
    this.#queue = undefined;
    this.#options.metrics.gauge("verify_threads", 0);
  }

  #resetCount(): void {
    this.#count = 0;
    this.#sinceMs = this.#options.clock.monotonicMs();
  }

  #review(): void {
    this.#reviewedAtMs = this.#options.clock.monotonicMs();
    if (this.#options.threads() === 0) this.stop();
  }

  #start(): void {
    const { clock, metrics, program = PROGRAM } = this.#options;
    this.#resetCount();
    const threads = clock.monotonicMs() - this.#failedAtMs < IDLE_MS ? 0 : this.#options.threads();
    if (threads === 0) return;
    const queue = new SignatureQueue();
    this.#queue = queue;
    this.#reviewedAtMs = clock.monotonicMs();
    metrics.gauge("verify_threads", threads);
    this.#endWhenIdle();
    const failed = (cause: unknown): void => {
      if (this.#queue === queue) this.#failed(cause);
    };
    try {
      while (this.#workers.length < threads) {
        // With its own streams, a worker leaves the process's streams alone.
        const worker = new Worker(program, {
          workerData: queue.memory,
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
      if (this.#count < MANY_SIGNATURES) this.stop();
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
