import { describe, expect, it } from "vitest";
import type { Sent } from "./backlog.ts";
import type { Outcome } from "./offered-load.ts";
import { type LoadPlan, paymentsFor, readingOf, spanOf } from "./point.ts";

const PLAN: LoadPlan = { window: 100, rampSeconds: 3, seconds: 5, windows: 1 };
const START_MS = 7_000;

type Blocks = readonly (readonly [seconds: number, count: number])[];

/** A load that refills its window after each block, until its blocks suffice. */
function outcomeOf(blocks: Blocks): Outcome {
  const sent: Sent[] = [];
  const refill = (count: number, dueMs: number): void => {
    const open = { sentHeight: 0, admittedHeight: 0, finalHeight: undefined, finalMs: undefined };
    for (let added = 0; added < count; added++) sent.push({ index: sent.length, dueMs, ...open });
  };
  const relative = blocks.map(([seconds, count]) => ({ atMs: 1_000 * seconds, count }));
  const seen = relative.map(({ atMs, count }, height) => ({
    height,
    atMs: START_MS + atMs,
    count,
  }));
  let endMs = Infinity;
  refill(PLAN.window, START_MS);
  for (const { height, atMs, count } of seen) {
    for (const one of sent.filter(({ finalMs }) => finalMs === undefined).slice(0, count))
      Object.assign(one, { finalMs: atMs, finalHeight: height });
    const soFar = relative.slice(0, height + 1).filter((block) => block.count > 0);
    if (spanOf(soFar, PLAN) !== undefined) endMs = Math.min(endMs, atMs);
    if (atMs < endMs) refill(count, atMs);
  }
  return { startMs: START_MS, endMs, sent, calls: 0, refusals: new Map(), blocks: seen };
}

const steady: Blocks = Array.from({ length: 9 }, (_, index) => [index + 1, 50]);

describe("a point", () => {
  it("has the rate after the ramp, the waits, and the CPU time of the whole load", () => {
    const reading = { txPerSec: 50, medianMs: 2_000, p99Ms: 2_000, cpuUs: 200 };
    expect(readingOf(outcomeOf(steady), PLAN, 90)).toEqual(reading);
  });

  it("is measured if a window takes 40 s and one block, with empty blocks between", () => {
    const blocks = [0, 0, 0, 100, 0, 0, 0, 100].map((count, at) => [10 * (at + 1), count] as const);
    expect(readingOf(outcomeOf(blocks), PLAN, 1)).toMatchObject({ txPerSec: 2.5, p99Ms: 40_000 });
  });

  it("does not count if a payment was lost", () => {
    const outcome = outcomeOf([...steady.slice(0, -1), [9, 49]]);
    expect(readingOf(outcome, PLAN, 1)).toMatchObject({ lost: 1, problem: expect.any(String) });
  });

  it("does not count if its rate was a burst", () => {
    const outcome = outcomeOf(steady.slice(0, 7).map(([seconds, count]) => [30 + seconds, count]));
    expect(readingOf(outcome, PLAN, 1)).toMatchObject({
      problem: expect.stringMatching(/not sustained/),
    });
  });

  it("does not count if the load was given up before a window became final", () => {
    const outcome = { ...outcomeOf(steady), endMs: START_MS + 4_000 };
    expect(readingOf(outcome, PLAN, 1)).toMatchObject({
      problem: expect.stringMatching(/too few/),
    });
  });
});

it("prepares enough payments for blocks that overshoot both the ramp and the measurement", () => {
  const counts = [49, 100, 99, 100];
  const { sent } = outcomeOf(counts.map((count, at) => [40 * (at + 1), count]));
  expect(paymentsFor(PLAN, 3)).toBeGreaterThan(sent.length);
});
