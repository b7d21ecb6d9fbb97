// safety: the simulated runs that a change of the driver must pass. They run whole nodes, under Byzantine validators
// and with a changing set. `--part K/N` runs one of N equal parts of the seeds.

import type { Benchmark, Measurement, Say, Selection } from "../benchmark.ts";
import { describePlan, MEMBERS_PLAN, partOfPlan, scaledPlan, WHOLE_PLAN } from "./seed-plan.ts";
import { runSimulations, type SimulationCounts } from "./simulations.ts";

const inWords = ({ runs, unsafe, stuck }: SimulationCounts): string =>
  `${unsafe} unsafe and ${stuck} stuck in ${runs} runs`;

async function measure(say: Say, scale: number, { part }: Selection = {}): Promise<Measurement> {
  const plans = [WHOLE_PLAN, MEMBERS_PLAN].map((plan) => partOfPlan(scaledPlan(scale, plan), part));
  const [wholePlan = [], membersPlan = []] = plans;
  const whole = await runSimulations(wholePlan, say);
  const members = await runSimulations(membersPlan, say);
  const planned = plans.flat().reduce((sum, { runs }) => sum + runs, 0);
  const isWhole = scale === 1 && (part?.count ?? 1) === 1;
  const isClean = [whole, members].every(({ unsafe, stuck }) => unsafe + stuck === 0);
  return {
    figure: `${inWords(whole)}; with set changes ${inWords(members)}${isWhole ? "" : ", in a part of the benchmark"}`,
    pass: isWhole && isClean && whole.runs + members.runs === planned,
    detail: `seeds ${describePlan(plans.flat())}`,
  };
}

export const SAFETY_BENCHMARK: Benchmark = {
  name: "safety",
  target: "30,000 runs and 5,000 with set changes: 0 unsafe, 0 stuck",
  what: "simulated networks of whole nodes",
  measure,
};
