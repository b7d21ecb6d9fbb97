// safety: the simulated runs that a change of the driver must pass. They run whole nodes under Byzantine validators,
// with a changing set, across changes of the rules, and on uneven links. `--part K/N` runs one of N equal parts of the
// seeds.

import type { Benchmark, Measurement, Say, Selection } from "../benchmark.ts";
import { exactly, figure } from "../figure.ts";
import { describePlan, partOfPlan, SAFETY_PLAN, scaledPlan } from "./seed-plan.ts";
import { runSimulations } from "./simulations.ts";

async function measure(say: Say, scale: number, { part }: Selection = {}): Promise<Measurement> {
  const plan = partOfPlan(scaledPlan(scale, SAFETY_PLAN), part);
  const { runs, unsafe, stuck, unfair } = await runSimulations(plan, say);
  const planned = plan.reduce((sum, range) => sum + range.runs, 0);
  return {
    figures: [
      figure("runs", runs, exactly(planned)),
      figure("unsafe runs", unsafe, exactly(0)),
      figure("stuck runs", stuck, exactly(0)),
      figure("unfair runs", unfair, exactly(0)),
    ],
    detail: `seeds ${describePlan(plan)}`,
  };
}

export const SAFETY_BENCHMARK: Benchmark = {
  name: "safety",
  target: "10,000 runs across rules versions: 0 unsafe, 0 stuck, 0 unfair",
  what: "simulated networks of whole nodes",
  measure,
};
