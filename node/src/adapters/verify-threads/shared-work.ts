// All that the main thread shares with its workers, and the signal on which idle workers sleep.

import type { VerifyFunction } from "@timecoin/protocol/crypto/verify/verify";
import { OutputSums } from "./output-sums.ts";
import { SignatureQueue } from "./signature-queue.ts";

/** A worker's workerData. */
export type SharedMemory = Readonly<Record<"signatures" | "sums" | "signal", SharedArrayBuffer>>;

export class SharedWork {
  readonly signatures: SignatureQueue;
  readonly sums: OutputSums;
  readonly memory: SharedMemory;
  /** Counts the calls of wake(). */
  readonly #signal: Int32Array;

  /** The main thread gives no memory. */
  constructor(memory?: SharedMemory, verify?: VerifyFunction) {
    const signal = memory?.signal ?? new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
    this.signatures = new SignatureQueue(memory?.signatures, verify);
    this.sums = new OutputSums(memory?.sums);
    this.memory = { signatures: this.signatures.memory, sums: this.sums.memory, signal };
    this.#signal = new Int32Array(signal);
  }

  /** Main thread: there is new work, for at most this many workers. */
  wake(workers = Infinity): void {
    Atomics.add(this.#signal, 0, 1);
    Atomics.notify(this.#signal, 0, workers);
  }

  /** Workers: works until the thread is terminated. */
  run(): never {
    for (let slot = 0; ;) {
      const seen = Atomics.load(this.#signal, 0);
      this.sums.work();
      slot = this.signatures.workFrom(slot);
      Atomics.wait(this.#signal, 0, seen);
    }
  }
}
