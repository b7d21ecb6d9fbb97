// The simulator's runs with `--pauses` (node/sim/modes/pauses.ts): up to f validators are down, frozen or late under
// load. Each height must keep to the formula of docs/reference/pauses.md. All times are virtual.

import { expect, it } from "vitest";
import { total } from "../bench/comparison/total.ts";
import { scaledPlan } from "../bench/consensus/seed-plan.ts";
import {
  type SeedRange,
  type SimulationSummary,
  simulationSummaries,
} from "../bench/consensus/simulations.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
const RANGES: readonly SeedRange[] = [
  { nodes: 4, firstSeed: 1, runs: 100, mode: "pauses" },
  { nodes: 7, firstSeed: 101, runs: 60, mode: "pauses" },
  { nodes: 10, firstSeed: 161, runs: 60, mode: "pauses" },
  { nodes: 16, firstSeed: 221, runs: 30, mode: "pauses" },
  { nodes: 31, firstSeed: 251, runs: 10, mode: "pauses" },
  { nodes: 34, firstSeed: 261, runs: 24, mode: "pauses" },
  { nodes: 50, firstSeed: 285, runs: 10, mode: "pauses" },
  { nodes: 64, firstSeed: 295, runs: 6, mode: "pauses" },
];

function expectWithinFormula(jobs: readonly SimulationSummary[]): void {
  expect(total(jobs.map(({ timedHeights }) => timedHeights))).toBeGreaterThan(0);
  expect(jobs.filter(({ stuck, unsafe }) => stuck + unsafe > 0)).toEqual([]);
  expect(Math.max(...jobs.map(({ boundShare }) => boundShare))).toBeLessThanOrEqual(1);
}

it("keeps every height of 4 to 64 validators within the formula", async () => {
  expectWithinFormula(await simulationSummaries(scaledPlan(SCALE, RANGES), console.error));
});

it("decides a height with a late proposal within 4 s, while 16 of 50 validators are down", async () => {
  // In seed 0, the third proposal reaches one more validator a second late.
  const jobs = await simulationSummaries(
    [{ nodes: 50, firstSeed: 0, runs: 1, mode: "pauses" }],
    console.error,
  );
  expectWithinFormula(jobs);
  expect(jobs[0]?.longestHeightMs).toBeLessThanOrEqual(4_000);
});
