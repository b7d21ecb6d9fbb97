// Begins and ends a stress fault, and waits for each effect. It is a program of its own, because the memory of a test
// runner also changes with the garbage of earlier tests. It prints the fault as it was listed.

import { setTimeout as pause } from "node:timers/promises";
import { systemClock } from "../src/adapters/system-clock.ts";
import { Faults } from "../src/faults/open-faults.ts";
import { RecordedMetrics } from "./recorded-metrics.ts";

const MIB = 2 ** 20;
const silent = (): void => {};
const faults = new Faults({
  clock: systemClock,
  log: { debug: silent, info: silent, warn: console.error, error: console.error },
  metrics: new RecordedMetrics(),
  genesisHash: new Uint8Array(32),
  key: undefined,
});

async function until(holds: () => boolean, what: string): Promise<void> {
  console.error(`waiting until ${what}`);
  while (!holds()) await pause(20);
}

const before = { rss: process.memoryUsage.rss(), cpu: process.cpuUsage() };
const grownBytes = (): number => process.memoryUsage.rss() - before.rss;
const stress = { cpuPercent: 50, memoryBytes: 400 * MIB };
faults.active.begin("busy", { ttlMs: 600_000, fault: { stress } });
await until(() => grownBytes() > 300 * MIB, "the memory is taken");
await until(() => process.cpuUsage(before.cpu).user > 500_000, "CPU time is taken");
await until(() => faults.active.list()[0]?.hits === 2, "both threads are counted");
console.log(JSON.stringify(faults.active.list()[0]));
faults.close();
await until(() => grownBytes() < 200 * MIB, "the memory is free again");
