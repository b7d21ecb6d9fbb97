// Loaded into a measured program, and prints its `Usage` (cost.ts) when it succeeds. It is JavaScript, so that the
// program loads no TypeScript parser.

import { readFileSync } from "node:fs";

const MS_PER_TICK = 10;

process.on("exit", (code) => {
  if (code !== 0) return;
  // Fields 14 to 17: user and system time of this process, and of its children that have ended.
  const ticks = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1).split(" ").slice(11, 15);
  const cpuMs = MS_PER_TICK * ticks.reduce((sum, one) => sum + Number(one), 0);
  // `maxRSS` would begin with the size of the process that has started this one.
  const [, peakKiB] = /VmHWM:\s+(\d+)/.exec(readFileSync("/proc/self/status", "utf8"));
  console.error(`\nusage ${JSON.stringify({ cpuMs, peakMiB: peakKiB / 1024 })}`);
});
