// On what a comparison was measured: machine and versions, and how busy other programs keep the cores. Linux only.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { availableParallelism, cpus, release, totalmem } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { fromRoot } from "../../tools/network/product-images.ts";

export interface Conditions {
  readonly date: string;
  /** Of this checkout; with a plus where files were changed since. */
  readonly commit: string;
  readonly machine: string;
  readonly node: string;
  readonly cometbft: string;
}

const git = (...args: readonly string[]): string =>
  execFileSync("git", args, { cwd: fromRoot(), encoding: "utf8" }).trim();

export function conditions(cometbftVersion: string): Conditions {
  const memoryGiB = Math.round(totalmem() / 2 ** 30);
  const model = cpus()[0]?.model ?? "unknown processor";
  const isChanged = git("status", "--porcelain", "--", "node") !== "";
  return {
    date: new Date().toISOString().slice(0, 10),
    commit: `${git("rev-parse", "--short", "HEAD")}${isChanged ? "+" : ""}`,
    machine: `${availableParallelism()} cores, ${model}, ${memoryGiB} GiB, Linux ${release()}`,
    node: process.version,
    cometbft: cometbftVersion,
  };
}

const MS_PER_TICK = 10;
const POLL_MS = 1_000;

/** Time of all cores that was neither idle nor spent waiting for a disk. */
function busyMs(): number {
  const [line = ""] = readFileSync("/proc/stat", "utf8").split("\n");
  const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0] = line
    .split(/\s+/)
    .slice(1)
    .map(Number);
  return (user + nice + system + irq + softirq) * MS_PER_TICK;
}

/** How many cores are busy now, over a second in which nothing of ours runs. */
export async function busyCores(): Promise<number> {
  const [before, startMs] = [busyMs(), performance.now()];
  await sleep(POLL_MS);
  return (busyMs() - before) / (performance.now() - startMs);
}
