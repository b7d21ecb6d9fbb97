// Ten steps of anything, drawn by the seed: never more than the network tolerates at once, so blocks must always go
// on. Run it with `time-cli chaos run e2e/scenarios/random.ts --devnet --seed 7`; each seed is another experiment.

import { ExperimentBuilder, type FaultInput, on } from "@timecoin/chaos/plan/builder";
import type { ExperimentInput } from "@timecoin/chaos/plan/experiment";
import { newRng, type Rng } from "@timecoin/node/sim/world/rng";

const STEPS = 10;
const MAX_SECONDS = 12;
/** After a sudden delay some rounds fail until the timeouts have grown. A step without a block would prove nothing. */
const ADAPT_SECONDS = 8;

const few = on({ size: "MaxTolerated" });
const everybody = on({ all: true });

/** Each takes at most as many members as may fail, or slows all a little. */
const DRAWS: readonly ((rng: Rng) => readonly FaultInput[])[] = [
  () => [on({ leader: "Current" }).process("Kill")],
  () => [few.process("Kill")],
  () => [few.process("Pause")],
  () => [few.process("PodDelete")],
  () => [few.disk({ action: "Full" })],
  () => [everybody.latency({ preset: "aws-13" })],
  () => [few.partition()],
  (rng) => [everybody.network({ delay: `${20 + rng.int(280)}ms` })],
  (rng) => [
    everybody.network({ delay: `${20 + rng.int(80)}ms`, lossPermille: 1 + rng.int(20) }),
    few.process("Kill"),
  ],
];

export function experiment(seed: number): ExperimentInput {
  const rng = newRng(seed, "experiment");
  const load = { ratePerSecond: 20, conflictingPermille: 50, invalidPermille: 50 };
  const builder = new ExperimentBuilder({ seed, baseline: "3s", load });
  for (let step = 1; step <= STEPS; step++) {
    const seconds = 3 + rng.int(MAX_SECONDS - 2);
    const faults = rng.pick(DRAWS)(rng);
    const isSlow = faults.some(({ network }) => network !== undefined);
    builder.step(`step-${step}`, `${seconds + (isSlow ? ADAPT_SECONDS : 0)}s`, faults);
  }
  return builder.build();
}
