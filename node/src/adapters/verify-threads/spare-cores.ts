// The default number of verification threads. A thread only moves work to another core, and costs
// about a tenth more. So it needs a core that other processes do not use.

import { readFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";

/** With this many, a block's signatures take about as long as the main thread needs for the rest of the block. */
const MOST_THREADS = 4;

/** A core counts as spare if this much of it is free. */
const MIN_SHARE = 0.25;
/** Idle time is counted in ticks of 10 ms, so a shorter period says little. */
const MIN_PERIOD_MS = 100;
/** A longer period says little about the present. */
const MAX_PERIOD_MS = 10_000;

/** What the machine has done so far, and what this process may use of it. */
export interface Cores {
  /** Cores that this process may use, given its affinity and its container's CPU limit. */
  readonly allowed: number;
  /** The idle time of all the machine's cores, plus this process's own CPU time. */
  readonly availableMs: number;
  /** Monotonic. */
  readonly atMs: number;
}

/** Where a container sees its quota and its period: in one file with cgroups v2, in two with v1. */
const LIMIT_FILES = ["cpu.max", "cpu/cpu.cfs_quota_us", "cpu/cpu.cfs_period_us"];

function textOf(name: string): string {
  try {
    return readFileSync(`/sys/fs/cgroup/${name}`, "utf8");
  } catch {
    return "";
  }
}

/**
 * Whole cores from the text "quota period". Without a limit, the quota is "max" or -1, or the text
 * is empty.
 */
export function limitIn(text: string): number {
  const [quota = 0, period = 0] = text.trim().split(/\s+/).map(Number);
  return quota > 0 && period > 0 ? Math.floor(quota / period) : Infinity;
}

function availableMs(): number {
  const { user, system } = process.cpuUsage();
  return cpus().reduce((sum, { times }) => sum + times.idle, (user + system) / 1_000);
}

export const coresNow = (): Cores => ({
  // Node reads the limit, too, but misses it in some containers with cgroups v1.
  allowed: Math.min(availableParallelism(), limitIn(LIMIT_FILES.map(textOf).join(" "))),
  availableMs: availableMs(),
  atMs: performance.now(),
});

export class SpareCores {
  readonly #measure: () => Cores;
  #last: Cores;

  constructor(measure: () => Cores = coresNow) {
    this.#measure = measure;
    this.#last = measure();
  }

  /** The spare cores since the last call, or 0 if that period is too short or too long. */
  count(): number {
    const [last, now] = [this.#last, this.#measure()];
    const periodMs = now.atMs - last.atMs;
    if (periodMs < MIN_PERIOD_MS) return 0;
    this.#last = now;
    if (periodMs > MAX_PERIOD_MS) return 0;
    const available = (now.availableMs - last.availableMs) / periodMs;
    const cores = Math.min(now.allowed, Math.floor(available + 1 - MIN_SHARE));
    // One core is the main thread's.
    return Math.max(0, Math.min(MOST_THREADS, cores - 1));
  }
}
