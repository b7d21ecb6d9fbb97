// Faults of the whole process. They cannot be mocked, so they run in this one.

import { afterEach, beforeEach, expect, it } from "vitest";
import { RecordedMetrics } from "../../test/recorded-metrics.ts";
import { until } from "../../test/ws-nodes.ts";
import { systemClock } from "../adapters/system-clock.ts";
import type { Log } from "../ports.ts";
import { Faults } from "./open-faults.ts";

const silent = (): void => {};
const log: Log = { debug: silent, info: silent, warn: silent, error: silent };
const MIB = 2 ** 20;

let faults: Faults;

beforeEach(() => {
  faults = new Faults({
    clock: systemClock,
    log,
    metrics: new RecordedMetrics(),
    genesisHash: new Uint8Array(32),
    key: undefined,
  });
});
afterEach(() => faults.close());

it("a pause lets nothing run until it is over", async () => {
  const startMs = performance.now();
  faults.active.begin("still", { ttlMs: 400, fault: { process: { action: "Pause" } } });
  await new Promise<void>((resolve) => systemClock.startTimer(150, resolve));
  expect(performance.now() - startMs).toBeGreaterThanOrEqual(395);
});

it("a pause that is ended before it begins does not begin", async () => {
  faults.active.begin("still", { ttlMs: 60_000, fault: { process: { action: "Pause" } } });
  faults.active.endAll();
  const startMs = performance.now();
  await new Promise<void>((resolve) => systemClock.startTimer(150, resolve));
  expect(performance.now() - startMs).toBeLessThan(50_000);
});

it("stress takes CPU time and memory, and gives both back", async () => {
  const before = { rss: process.memoryUsage().rss, cpu: process.cpuUsage() };
  const stress = { cpuPercent: 50, memoryBytes: 400 * MIB };
  faults.active.begin("busy", { ttlMs: 60_000, fault: { stress } });
  const grownBytes = (): number => process.memoryUsage().rss - before.rss;
  await until(() => grownBytes() > 300 * MIB, "400 MiB are taken");
  await until(() => process.cpuUsage(before.cpu).user > 500_000, "CPU time is taken");
  expect(faults.active.list()[0]).toMatchObject({
    hits: 2,
    counts: { cpuPercent: 1, memoryBytes: 1 },
  });
  faults.active.endAll();
  await until(() => grownBytes() < 200 * MIB, "the memory is free again");
});
