// How many threads may verify signatures where the configuration does not say it. Called by the daemon, each time
// that threads would be of use.

import { readFileSync } from "node:fs";
import { availableParallelism, cpus, loadavg } from "node:os";

/** The main thread needs longer for the rest of a payment than a thread for its signatures, so more would idle. */
const MOST_THREADS = 2;

export interface Cores {
  /** That this process may use: its affinity and the CPU limit of its container count. */
  readonly allowed: number;
  /** Of the whole machine. */
  readonly all: number;
  /** Threads of the whole machine that ran or wanted to, as the mean of the last minute. */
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

/** Whole cores of the text "quota period". Without a limit the quota is "max" or -1, or there is no text. */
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

/** One core is the main thread's. A machine that is full has none to spare. */
export const spareCores = ({ allowed, all, load }: Cores): number =>
  Math.max(0, Math.min(MOST_THREADS, allowed - 1, Math.ceil(all - load)));
