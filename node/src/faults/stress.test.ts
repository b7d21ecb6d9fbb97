// Faults of the whole process. They cannot be mocked, so they run in real ones.

import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it } from "vitest";
import { RecordedMetrics } from "../../test/recorded-metrics.ts";
import { systemClock } from "../adapters/system-clock.ts";
import type { Log } from "../ports.ts";
import { Faults } from "./open-faults.ts";

const silent = (): void => {};
const log: Log = { debug: silent, info: silent, warn: silent, error: silent };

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
  const program = fileURLToPath(new URL("../../test/stressed-process.ts", import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program], { timeout: 120_000 });
  expect(JSON.parse(stdout)).toMatchObject({ counts: { cpuPercent: 1, memoryBytes: 1 } });
});
