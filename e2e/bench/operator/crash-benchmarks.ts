// operator.crash: the operator dies before each write of each change in turn, and the next one must reach the same end
// (operator/test/crash-trials.ts). On the fake API server, with the real ledger behind fake members.

import { resultOf } from "../../tools/run-command.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";

interface Trial {
  readonly change: string;
  readonly deaths: number;
  readonly failures: readonly string[];
}

async function measureCrash(say: Say, scale: number): Promise<Measurement> {
  const stride = Math.round(1 / scale);
  const trials = await resultOf<Trial[]>(["operator/test/crash-trials.ts", `${stride}`], say);
  const deaths = trials.reduce((sum, trial) => sum + trial.deaths, 0);
  const failures = trials.flatMap((trial) => trial.failures);
  for (const failure of failures) say(failure);
  return {
    figure: `the same end after ${deaths - failures.length} of ${deaths} deaths`,
    pass: scale === 1 && failures.length === 0 && trials.every((trial) => trial.deaths > 0),
    detail: trials.map((trial) => `${trial.change} ${trial.deaths}`).join(", "),
  };
}

export const OPERATOR_CRASH_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.crash",
    target: "the same end state after each",
    what: "the operator dies at every API write of every kind of change",
    measure: measureCrash,
  },
];
