// chain.pauses: the simulator's runs with `--pauses` (node/sim/modes/pauses.ts). Each height must keep to the formula of
// docs/reference/pauses.md. `--part K/N` runs one of N equal parts of the seeds.

import { LATE_PROPOSAL_BUG } from "@timecoin/node/sim/planted/bugs/pause-bugs";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { total } from "../comparison/total.ts";
import { atLeast, atMost, exactly, type Figure, figure } from "../figure.ts";
import { describePlan, PAUSES_PLAN, partOfPlan, scaledPlan } from "./seed-plan.ts";
import { type SeedRange, type SimulationSummary, simulationSummaries } from "./simulations.ts";

/** Seed 0: f validators are down, and the third proposal reaches one more validator a second late. */
const oneLateProposal = (nodes: number, say: Say, flags: readonly string[] = []) =>
  simulationSummaries([{ nodes, firstSeed: 0, runs: 1, mode: "pauses" }], say, flags);

const failedFigure = (jobs: readonly SimulationSummary[]): Figure =>
  figure(
    "runs that exceed the formula or fail a check",
    total(jobs.map(({ stuck, unsafe }) => stuck + unsafe)),
    exactly(0),
  );

async function measurePauses(
  plan: readonly SeedRange[],
  lateNodes: number,
  say: Say,
): Promise<Measurement> {
  const late = await oneLateProposal(lateNodes, say);
  const jobs = [...late, ...(await simulationSummaries(plan, say))];
  // A stuck run ends before its longest height does.
  const lateMs = late[0]?.stuck === 0 ? late[0].longestHeightMs : Number.NaN;
  const share = Math.max(...jobs.map(({ boundShare }) => boundShare));
  return {
    figures: [
      figure("heights", total(jobs.map(({ timedHeights }) => timedHeights)), atLeast(1)),
      failedFigure(jobs),
      figure("highest share of its bound that a height took", 100 * share, atMost(100), "%"),
      figure(`${lateNodes} validators, f down, one late proposal`, lateMs, atMost(4_000), "ms"),
    ],
    detail: `seeds ${describePlan(plan)}`,
  };
}

export const PAUSES_BENCHMARK: Benchmark = {
  name: "chain.pauses",
  target:
    "every height within the formula; with 16 of 50 validators down, a height with a late proposal takes at most 4 s",
  what: "4 to 64 simulated validators under load, with up to f down, frozen or late",
  measure: (say, scale, { part } = {}) =>
    measurePauses(partOfPlan(scaledPlan(scale, PAUSES_PLAN), part), 50, say),
  async small(say) {
    const { name } = LATE_PROPOSAL_BUG;
    const planted = await oneLateProposal(10, say, ["--plant", name]);
    const plan = [{ nodes: 4, firstSeed: 1, runs: 3, mode: "pauses" } as const];
    const control = { fault: `the bug "${name}"`, figure: failedFigure(planted) };
    return { ...(await measurePauses(plan, 10, say)), control };
  },
};
