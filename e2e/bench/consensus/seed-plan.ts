// The seeds of the benchmark `safety`. Most runs are of small networks, because a run's cost grows with
// n². The ranges are fixed, so a verdict can be repeated. A scale below 1 takes the first part of each.

import type { Selection } from "../benchmark.ts";
import type { SeedRange } from "./simulations.ts";

/** Together 10,000. Each kind draws chains of rules versions 1 to 4, except that storage runs have version 4. */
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
