// Everything at once, drawn by the seed. In each step all members are far apart and have bad links, one has a slow disk
// and one little CPU time, and as many as may fail do fail. A quorum is always left, so blocks must go on.

import { hash } from "node:crypto";
import type { ExperimentInput } from "@timecoin/node/chaos-builder";

type StepInput = ExperimentInput["steps"][number];

const STEPS = 3;

const FAILURES: readonly Omit<StepInput["faults"][number], "target">[] = [
  { process: { action: "Kill" } },
  { process: { action: "Pause" } },
  { disk: { action: "Full" } },
  { partition: {} },
  { partition: { direction: "Egress" } },
  { clock: { skew: "-5s" } },
  { byzantine: { behaviour: "Silent" } },
  { byzantine: { behaviour: "Delay" } },
];

/** Draws whole numbers below a limit. The same seed gives the same numbers. */
function seededRandom(seed: number): (limit: number) => number {
  let draws = 0;
  return (limit) => hash("sha256", `${seed} ${draws++}`, "buffer").readUInt32BE() % limit;
}

export function experiment(seed: number): ExperimentInput {
  const below = seededRandom(seed);
  const steps = Array.from(
    { length: STEPS },
    (_, index): StepInput => ({
      name: `step-${index + 1}`,
      for: `${15 + below(10)}s`,
      faults: [
        { target: { size: "MaxTolerated" }, ...FAILURES[below(FAILURES.length)] },
        { target: { all: true }, latency: { preset: "aws-13" } },
        {
          target: { all: true },
          network: {
            lossPermille: 1 + below(10),
            duplicatePermille: 50 + below(50),
            reorderPermille: 50 + below(50),
          },
        },
        { target: { count: 1 }, disk: { action: "Slow", delay: `${5 + below(30)}ms` } },
        { target: { count: 1 }, stress: { cpuPercent: 10 + below(30) } },
      ],
    }),
  );
  const load = { ratePerSecond: 20, conflictingPermille: 50, invalidPermille: 50 };
  return { seed, baseline: "3s", load, steps };
}
