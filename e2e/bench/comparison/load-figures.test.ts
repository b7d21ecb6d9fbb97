import { expect, it } from "vitest";
import type { Sent } from "./backlog.ts";
import { loadFiguresOf } from "./load-figures.ts";
import type { Outcome } from "./offered-load.ts";

const outcome = (timesMs: readonly number[], sent: readonly Sent[] = []): Outcome => ({
  startMs: 0,
  endMs: 10_000,
  sent,
  calls: 500,
  refusals: new Map(),
  blocks: timesMs.map((atMs, height) => ({ height, atMs, count: 100 })),
});

it("takes the rate between the blocks after the ramp, without those after the end", () => {
  expect(loadFiguresOf(outcome([500, 3_500, 5_500, 7_500, 9_500, 10_100]), 1_000)).toMatchObject({
    finalPerSec: 50,
    intervalMs: 2_000,
    longestGapMs: 3_000,
    offeredPerSec: 50,
  });
});

it("counts a stall at the end", () => {
  const stalled = loadFiguresOf(outcome([0, 1_000, 2_000]), 0);
  expect(stalled).toMatchObject({ finalPerSec: 20, longestGapMs: 8_000 });
  expect(loadFiguresOf(outcome([]), 0)).toMatchObject({ finalPerSec: 0, longestGapMs: 10_000 });
});

it("counts an accepted transaction that is never final as lost, and as the slowest", () => {
  const final = {
    index: 0,
    dueMs: 100,
    sentHeight: 1,
    admittedHeight: 2,
    finalHeight: 5,
    finalMs: 400,
  };
  const lost = { ...final, finalHeight: undefined, finalMs: undefined };
  const refused = { ...lost, admittedHeight: undefined };
  expect(loadFiguresOf(outcome([], [final, final, lost, refused]), 0)).toMatchObject({
    lost: 1,
    finalityMs: { p50: 300, p99: Infinity },
    blocksWaited: { p50: 3, p99: Infinity },
    blocksSinceSent: { p50: 4, p99: Infinity },
  });
});
