import { expect, it } from "vitest";
import { createMetrics } from "../../adapters/metrics.ts";
import { CatchUpMeter } from "./catch-up-meter.ts";

it("counts the time between old blocks, and not the waits before and after them", async () => {
  const metrics = createMetrics({ runtime: false });
  let nowMs = 1_000_000;
  const clock = { nowMs: () => nowMs, monotonicMs: () => nowMs };
  const meter = new CatchUpMeter({ clock, metrics, emptyBlockIntervalMs: 1_000 });
  const commit = (afterMs: number, ageMs: number) => meter.committed((nowMs += afterMs) - ageMs);
  commit(5_000, 60_000);
  commit(250, 59_000);
  commit(250, 58_000);
  commit(1_000, 100);
  commit(1_000, 100);
  // The block that ends a halt is old too.
  commit(90_000, 89_000);
  commit(1_000, 100);
  const text = await metrics.text();
  expect(text).toContain("timecoin_sync_old_blocks_total 2\n");
  expect(text).toContain("timecoin_sync_old_blocks_seconds_total 0.5\n");
});
