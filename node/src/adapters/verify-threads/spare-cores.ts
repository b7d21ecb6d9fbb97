// The default number of verification threads, recomputed whenever threads are about to start.

import { readFileSync } from "node:fs";
import { availableParallelism, cpus, loadavg } from "node:os";

/**
 * The main thread spends longer on the rest of a transaction than a worker on its signatures, so
 * more would idle.
 */
const MOST_THREADS = 2;

export interface Cores {
  /** Cores that this process may use, given its affinity and its container's CPU limit. */
  readonly allowed: number;
  /** Cores of the whole machine. */
  readonly all: number;
  /** The machine's one-minute load average. */
  readonly load: number;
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

export const coresNow = (): Cores => ({
  // Node reads the limit, too, but misses it in some containers with cgroups v1.
  allowed: Math.min(availableParallelism(), limitIn(LIMIT_FILES.map(textOf).join(" "))),
  all: cpus().length,
  load: loadavg()[0] ?? 0,
});

/** One core is the main thread's, and a fully loaded machine has none to spare. */
export const spareCores = ({ allowed, all, load }: Cores): number =>
  Math.max(0, Math.min(MOST_THREADS, allowed - 1, Math.ceil(all - load)));
