// operator.planner: the operator's pure plan against a model of StatefulSets, budget, evictions and chain
// (operator/test/rollout-world.ts). Then each guard of the plan is taken out, and the model must notice.

import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { runProgram } from "../own-program.ts";

const STATES = 1_000_000;

/** File of operator/src/plan, its text, and what takes its place. */
const GUARDS = {
  "enough others sign": ["arbiter.ts", "othersSigning < needed", "false"],
  "the reserve": ["arbiter.ts", "neededBeside(total, reserve)", "neededBeside(total, 0)"],
  "a silent member needs no reserve": ["arbiter.ts", "isKnownSilent(facts, subject) ?", "false ?"],
  "answers are fresh": ["health.ts", "answer.ageMs > maxAgeMs", "false"],
  "a second ruling before the eviction": ["rollout.ts", "if (!ruling.allowed)", "if (false)"],
  "the controller has seen the template": [
    "rollout.ts",
    "subject.workload?.observed !== true",
    "false",
  ],
  "the member is back": ["rollout.ts", "if (hasReturned(facts, subject))", "if (true)"],
  "its signature is new": ["rollout.ts", "hasSignedAnew(subject)", "true"],
  "a permit gives way": ["rollout.ts", "if (givesWay(facts, subject, quorate))", "if (false)"],
  "a pod that does not run goes first": ["rollout.ts", "base.evict !== undefined", "false"],
  "the image is checked": ["preparation.ts", "network.spec.upgrade.prepare", "false"],
  "a failing member goes first": ["upgrade.ts", "failing !== undefined && mayGive", "false"],
} as const;

interface Trial {
  readonly states: number;
  readonly stops: number;
  readonly histories: number;
  readonly failure: string;
}

async function measurePlanner(say: Say, scale: number): Promise<Measurement> {
  const trial = async (...change: readonly string[]) => {
    const args = ["operator/test/planner-trial.ts", `${STATES * scale}`, ...change];
    return JSON.parse((await runProgram(args, say)).output) as Trial;
  };
  const { states, stops, histories, failure } = await trial();
  if (failure !== "") return { figure: failure, pass: false, detail: `after ${states} states` };
  const guards = Object.entries(GUARDS);
  let noticed = 0;
  for (const [name, change] of guards) {
    const without = await trial(...change);
    say(`without "${name}": ${without.failure || "not noticed"}`);
    noticed += Number(without.failure !== "");
  }
  return {
    figure: `${states} states, none unsafe or stuck; ${noticed} of ${guards.length} missing guards noticed`,
    pass: scale === 1 && noticed === guards.length,
    detail: `${histories} histories, in which a signing validator was stopped ${stops} times`,
  };
}

export const OPERATOR_PLANNER_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.planner",
    bar: "1,000,000 states: no stop below quorum and reserve, every fix ends, each missing guard is noticed",
    what: "the plan against a model, with bad images, crashes, drains, late answers and an operator that dies",
    measure: measurePlanner,
  },
];
