// The seeds of the benchmarks in seed-benchmarks.ts. Most runs are of small networks, because a run's cost grows with
// n². The ranges are fixed, so a verdict can be repeated. A scale below 1 takes the first part of each.

import type { Selection } from "../benchmark.ts";
import type { SeedRange } from "./simulations.ts";

/** Fast runs by size: together 300,000. With n = 3k + 2 a wrong quorum shows that shows nowhere else. */
const FAST: readonly SeedRange[] = [
  { nodes: 3, firstSeed: 1, runs: 40_000 },
  { nodes: 4, firstSeed: 1, runs: 180_000 },
  { nodes: 5, firstSeed: 1, runs: 25_000 },
  { nodes: 6, firstSeed: 1, runs: 15_000 },
  { nodes: 7, firstSeed: 1, runs: 25_000 },
  { nodes: 8, firstSeed: 1, runs: 7_000 },
  { nodes: 10, firstSeed: 1, runs: 5_000 },
  { nodes: 13, firstSeed: 1, runs: 1_800 },
  { nodes: 15, firstSeed: 1, runs: 700 },
  { nodes: 22, firstSeed: 1, runs: 350 },
  { nodes: 31, firstSeed: 1, runs: 130 },
  // Above 31 validators votes go through the leader.
  { nodes: 34, firstSeed: 1, runs: 20 },
];

/** Whole runs by size: together 30,000. Other seeds than the fast ones. */
const WHOLE_PLAN: readonly SeedRange[] = [
  { nodes: 3, firstSeed: 10_000_000, runs: 1_500, mode: "whole" },
  { nodes: 4, firstSeed: 10_000_000, runs: 20_358, mode: "whole" },
  { nodes: 5, firstSeed: 10_000_000, runs: 4_000, mode: "whole" },
  { nodes: 7, firstSeed: 10_000_000, runs: 3_500, mode: "whole" },
  { nodes: 10, firstSeed: 10_000_000, runs: 500, mode: "whole" },
  { nodes: 13, firstSeed: 10_000_000, runs: 100, mode: "whole" },
  { nodes: 22, firstSeed: 10_000_000, runs: 30, mode: "whole" },
  { nodes: 31, firstSeed: 10_000_000, runs: 12, mode: "whole" },
];

export const SEED_PLAN: readonly SeedRange[] = [...FAST, ...WHOLE_PLAN];

/** The benchmark `safety`: together 10,000. Each kind draws chains of rules versions 1 and 2. */
export const SAFETY_PLAN: readonly SeedRange[] = [
  { nodes: 4, firstSeed: 1, runs: 500, mode: "members" },
  { nodes: 4, firstSeed: 1, runs: 900, mode: "rules" },
  { nodes: 7, firstSeed: 901, runs: 100, mode: "rules" },
  { nodes: 10, firstSeed: 531, runs: 70, mode: "fair" },
  { nodes: 7, firstSeed: 421, runs: 110, mode: "fair" },
  { nodes: 5, firstSeed: 301, runs: 120, mode: "fair" },
  { nodes: 4, firstSeed: 1, runs: 300, mode: "fair" },
  { nodes: 10, firstSeed: 141, runs: 10, mode: "storage" },
  { nodes: 7, firstSeed: 101, runs: 40, mode: "storage" },
  { nodes: 4, firstSeed: 1, runs: 100, mode: "storage" },
  { nodes: 3, firstSeed: 10_000_000, runs: 300, mode: "whole" },
  { nodes: 4, firstSeed: 10_000_000, runs: 5_950, mode: "whole" },
  { nodes: 5, firstSeed: 10_000_000, runs: 600, mode: "whole" },
  { nodes: 7, firstSeed: 10_000_000, runs: 600, mode: "whole" },
  { nodes: 10, firstSeed: 10_000_000, runs: 80, mode: "whole" },
  { nodes: 13, firstSeed: 10_000_000, runs: 15, mode: "whole" },
  { nodes: 22, firstSeed: 10_000_000, runs: 3, mode: "whole" },
  { nodes: 31, firstSeed: 10_000_000, runs: 2, mode: "whole" },
  // The rules for large sets begin at 32 validators.
  { nodes: 32, firstSeed: 1, runs: 100 },
  { nodes: 34, firstSeed: 101, runs: 85 },
  { nodes: 40, firstSeed: 186, runs: 10 },
  { nodes: 50, firstSeed: 196, runs: 3 },
  { nodes: 64, firstSeed: 199, runs: 2 },
];

/** The benchmark `chain.pauses`. */
export const PAUSES_PLAN: readonly SeedRange[] = [
  { nodes: 4, firstSeed: 1, runs: 100, mode: "pauses" },
  { nodes: 7, firstSeed: 101, runs: 60, mode: "pauses" },
  { nodes: 10, firstSeed: 161, runs: 60, mode: "pauses" },
  { nodes: 16, firstSeed: 221, runs: 30, mode: "pauses" },
  { nodes: 31, firstSeed: 251, runs: 10, mode: "pauses" },
  { nodes: 34, firstSeed: 261, runs: 24, mode: "pauses" },
  { nodes: 50, firstSeed: 285, runs: 10, mode: "pauses" },
  { nodes: 64, firstSeed: 295, runs: 6, mode: "pauses" },
];

/** Runs with f + 1 faulty validators, one more than the protocol tolerates. */
export const BEYOND_PLAN: readonly SeedRange[] = [
  { nodes: 4, firstSeed: 1, runs: 20_000 },
  { nodes: 7, firstSeed: 1, runs: 4_000 },
  { nodes: 10, firstSeed: 1, runs: 1_000 },
];

/** Together 20,000: random connected graphs, rings, stars, and links cut one way. */
export const CONNECTIVITY_PLAN: readonly SeedRange[] = [
  { nodes: 4, firstSeed: 1, runs: 9_000 },
  { nodes: 5, firstSeed: 1, runs: 3_500 },
  { nodes: 7, firstSeed: 1, runs: 4_500 },
  { nodes: 10, firstSeed: 1, runs: 2_000 },
  { nodes: 13, firstSeed: 1, runs: 700 },
  { nodes: 22, firstSeed: 1, runs: 290 },
  { nodes: 34, firstSeed: 1, runs: 10 },
];

/** The first `scale` of each range, one run at least. */
export const scaledPlan = (scale: number, plan: readonly SeedRange[]): readonly SeedRange[] =>
  plan.map((range) => ({ ...range, runs: Math.max(1, Math.round(range.runs * scale)) }));

/** One of equal parts of each range. Together, the parts have each seed once. */
export function partOfPlan(
  plan: readonly SeedRange[],
  { number, count }: Selection["part"] = { number: 1, count: 1 },
): readonly SeedRange[] {
  return plan.flatMap((range) => {
    const from = Math.floor((range.runs * (number - 1)) / count);
    const to = Math.floor((range.runs * number) / count);
    return from === to ? [] : { ...range, firstSeed: range.firstSeed + from, runs: to - from };
  });
}

/** The ranges as people read them. */
export const describePlan = (ranges: readonly SeedRange[]): string =>
  ranges
    .map(
      ({ nodes, firstSeed, runs, mode = "fast" }) =>
        `${mode} n=${nodes}: ${firstSeed}-${firstSeed + runs - 1}`,
    )
    .join(", ");
