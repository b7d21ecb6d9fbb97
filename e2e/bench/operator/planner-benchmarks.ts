// operator.planner: the operator's pure plan against a model of StatefulSets, budget, evictions and chain
// (operator/test/model). Then each guard of the plan is taken out, and the model must notice.

import { runProgram } from "../../tools/run-command.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";

const STATES = 1_000_000;

/** A file of operator/src/plan, the text of a guard in it, and its replacement. */
export const GUARDS = {
  "enough others sign": ["permits/arbiter.ts", "othersSigning < needed", "false"],
  "the reserve": ["permits/arbiter.ts", "health, wantedReserve(facts))", "health, 0)"],
  "a silent member needs no reserve": [
    "permits/arbiter.ts",
    "!isJoiner && isKnown",
    "false && isKnown",
  ],
  "a crashed member does not count": ["permits/arbiter.ts", " && !isGoing(other)", ""],
  "a stop waits for a task": ["permits/holder.ts", '["Experiment", "Task"]', '["Experiment"]'],
  "a stop waits for an experiment": ["permits/holder.ts", '["Experiment", "Task"]', '["Task"]'],
  "responses are fresh": ["health/health.ts", "response.ageMs > maxAgeMs", "false"],
  "a second ruling before the eviction": ["permits/rollout.ts", "if (!stop.allowed)", "if (false)"],
  "the controller has seen the template": [
    "permits/rollout.ts",
    "subject.workload?.observed !== true",
    "false",
  ],
  "the member is back": ["permits/rollout.ts", "if (hasReturned(facts, subject))", "if (true)"],
  "its signature is new": ["permits/rollout.ts", "hasSignedSinceRestart(subject)", "true"],
  "a permit gives way": [
    "permits/rollout.ts",
    "if (givesWay(facts, subject, quorate))",
    "if (false)",
  ],
  "a pod that does not run goes first": ["permits/rollout.ts", "base.evict !== undefined", "false"],
  "the image is checked": ["upgrade/preparation.ts", "network.spec.upgrade.prepare", "false"],
  "a failing member goes first": [
    "upgrade/upgrade.ts",
    "failing !== undefined && mayGive",
    "false",
  ],
  "a joiner gets time to sign": ["upgrade/canary.ts", "chain?.lastJoinHeight ?? 0", "0"],
  "a change of the set needs fresh responses": [
    "membership/scaling.ts",
    "fresh < needed ?",
    "false ?",
  ],
  "a change of the set keeps the reserve": [
    "membership/scaling.ts",
    "total, wantedReserve(facts)",
    "total, 0",
  ],
  "the changes of an epoch": [
    "membership/scaling.ts",
    "chain.setChanges >= chain.maxSetChanges",
    "false",
  ],
  "scaling waits for a rollout": ["permits/holder.ts", '"Task", "Rollout"]', '"Task"]'],
  "scaling waits for an experiment": [
    "permits/holder.ts",
    '"Experiment", "Task", "Rollout"]',
    '"Task", "Rollout"]',
  ],
  "only one that has left is removed": ["membership/scaling.ts", '=== "Left"', '.startsWith("Le")'],
  "the least size of the set": ["membership/gap.ts", "total - 1 < least", "false"],
  "a scale-down keeps the spec's reserve": ["membership/gap.ts", "!isScaleDown ||", "true ||"],
  "an exit may be on its way": ["membership/gap.ts", "- exits, reserve) + exits", ", reserve)"],
  "a join may be on its way": [
    "membership/gap.ts",
    'isOpen && chainState === "Registered"',
    "false",
  ],
  "the budget keeps the quorum": ["drain/budget.ts", "rule.needed - othersSigning", "0"],
  "the budget keeps the reserve": ["drain/budget.ts", "health, health.reserve)", "health, 0)"],
  "ready is not signing": ["drain/budget.ts", "!signs(each) &&", "false &&"],
  "the budget takes no old signature": ["drain/budget.ts", "<= RECENT_MS", "<= 60_000"],
  "a task asks the arbiter": ["permits/tasks.ts", "if (stop.allowed)", "if (true)"],
  "a second ruling before a task's stop": [
    "permits/tasks.ts",
    "holder !== undefined &&",
    "true ||",
  ],
  "a task has the whole budget": ["permits/tasks.ts", ", needed: decision.budget.active", ""],
  "no member starts beside a worker": ["permits/tasks.ts", "isWorked ? open :", ""],
  "an experiment has the whole budget": ["permits/experiments.ts", "needed: budget.active, ", ""],
  "all sign before an experiment": ["permits/experiments.ts", " && signing.has(member.name)", ""],
} as const;

interface Trial {
  readonly states: number;
  readonly stops: number;
  readonly drains: number;
  readonly joins: number;
  readonly exits: number;
  readonly tasks: number;
  readonly experiments: number;
  readonly histories: number;
  readonly failure: string;
}

async function measurePlanner(say: Say, scale: number): Promise<Measurement> {
  const trial = async (...change: readonly string[]) => {
    const args = ["operator/test/model/trial.ts", `${STATES * scale}`, ...change];
    return JSON.parse((await runProgram(args, say)).stdout) as Trial;
  };
  const { states, histories, failure, ...acts } = await trial();
  if (failure !== "") return { figure: failure, pass: false, detail: `after ${states} states` };
  const guards = Object.entries(GUARDS);
  let noticed = 0;
  for (const [name, change] of guards) {
    const without = await trial(...change);
    say(`without "${name}": ${without.failure || "not noticed"} (${without.states} states)`);
    noticed += Number(without.failure !== "");
  }
  return {
    figure: `${states} states, none unsafe or stuck; ${noticed} of ${guards.length} missing guards noticed`,
    pass: scale === 1 && noticed === guards.length,
    detail: `${histories} histories. A signing validator was stopped ${acts.stops} times for a rollout, ${acts.tasks} times for a task and ${acts.drains} times by a drain. ${acts.joins} joins, ${acts.exits} exits, ${acts.experiments} experiments`,
  };
}

export const OPERATOR_PLANNER_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.planner",
    target:
      "1,000,000 states: never below quorum and reserve by the operator's action, every safe request ends, each missing guard is noticed",
    what: "the plan against a model, with rollouts, scaling, drains, tasks, experiments, crashes, late responses and an operator that dies",
    measure: measurePlanner,
  },
];
