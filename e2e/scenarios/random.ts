// Ten steps of anything, drawn by the seed: never more than the network tolerates at once, so blocks must always go
// on. Run it with `time-cli chaos run e2e/scenarios/random.ts --devnet --seed 7`; each seed is another experiment.

import type { ExperimentInput } from "@timecoin/node/chaos-experiment";
import { newRng, type Rng } from "../../node/sim/world/rng.ts";

type FaultInput = ExperimentInput["steps"][number]["faults"][number];

const STEPS = 10;
const MOST_SECONDS = 12;

const few = { size: "MaxTolerated" } as const;
const everybody = { all: true } as const;

/** Each takes at most as many members as may fail, or slows all a little. */
const DRAWS: readonly ((rng: Rng) => readonly FaultInput[])[] = [
  () => [{ target: { leader: "Current" }, process: { action: "Kill" } }],
  () => [{ target: few, process: { action: "Kill" } }],
  () => [{ target: few, process: { action: "Pause" } }],
  () => [{ target: few, process: { action: "PodDelete" } }],
  () => [{ target: few, disk: { action: "Full" } }],
  () => [{ target: everybody, latency: { preset: "aws-13" } }],
  () => [{ target: few, partition: {} }],
  (rng) => [{ target: everybody, network: { delay: `${20 + rng.int(280)}ms` } }],
  (rng) => [
    {
      target: everybody,
      network: { delay: `${20 + rng.int(80)}ms`, lossPermille: 1 + rng.int(20) },
    },
    { target: few, process: { action: "Kill" } },
  ],
];

export function experiment(seed: number): ExperimentInput {
  const rng = newRng(seed, "experiment");
  const steps = Array.from({ length: STEPS }, (_, place) => ({
    name: `step-${place + 1}`,
    for: `${3 + rng.int(MOST_SECONDS - 2)}s`,
    faults: [...rng.pick(DRAWS)(rng)],
  }));
  return {
    seed,
    baseline: "3s",
    load: { ratePerSecond: 20, conflictingPermille: 50, invalidPermille: 50 },
    steps,
  };
}
