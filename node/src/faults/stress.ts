// Competes with the node for CPU time and memory, like a noisy neighbour: worker threads spin or
// hold memory until the fault ends.

import { Worker } from "node:worker_threads";
import type { SpecOf } from "@timecoin/chaos/plan/fault-spec";
import type { Log } from "../ports.ts";
import type { Hits } from "./hits.ts";

const FULL_PERCENT = 100;

/**
 * Spins for a share of every 10 ms. Memory is filled, because pages count only once they are
 * written.
 */
const IDLER = `
const { workerData } = require("node:worker_threads");
const held = [];
for (let left = workerData.memoryBytes; left > 0; left -= 2 ** 26) held.push(Buffer.alloc(Math.min(left, 2 ** 26), 1));
const still = new Int32Array(new SharedArrayBuffer(4));
for (;;) {
  const endMs = performance.now() + 10 * workerData.share;
  while (performance.now() < endMs);
  if (workerData.share < 1) Atomics.wait(still, 0, 0, workerData.share === 0 ? 1_000 : 10 * (1 - workerData.share));
}`;

export class Stress {
  readonly #log: Log;
  readonly #hits: Hits;
  #workers: readonly Worker[] = [];

  constructor(log: Log, hits: Hits) {
    this.#log = log;
    this.#hits = hits;
  }

  follow(specs: readonly SpecOf<"stress">[]): void {
    for (const worker of this.#workers) void worker.terminate();
    this.#workers = specs.flatMap((spec) => {
      const { cpuPercent = 0, memoryBytes = 0 } = spec;
      const tasks = sharesOf(cpuPercent).map((share) => ({ share, memoryBytes: 0 }));
      if (memoryBytes > 0) tasks.push({ share: 0, memoryBytes });
      return tasks.map((task) => this.#worker(spec, task));
    });
  }

  #worker(spec: object, workerData: { readonly memoryBytes: number }): Worker {
    const worker = new Worker(IDLER, { eval: true, workerData });
    const effect = workerData.memoryBytes > 0 ? "memoryBytes" : "cpuPercent";
    worker.on("online", () => this.#hits.add([spec], effect));
    worker.on("error", (cause) => this.#log.warn({ cause }, "a stress fault has ended early"));
    worker.unref();
    return worker;
  }
}

/** One thread per busy core; the last may take a fraction of one. */
function sharesOf(percent: number): number[] {
  const count = Math.ceil(percent / FULL_PERCENT);
  return Array.from({ length: count }, (_, i) => Math.min(1, percent / FULL_PERCENT - i));
}
