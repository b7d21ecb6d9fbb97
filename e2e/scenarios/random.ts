// Ten steps of anything, drawn by the seed: never more than the network tolerates at once, so blocks must always go
// on. Run it with `time-cli chaos run e2e/scenarios/random.ts --devnet --seed 7`; each seed is another experiment.

import { hash } from "node:crypto";
import {
  ExperimentBuilder,
  type ExperimentInput,
  type FaultInput,
  on,
} from "@timecoin/node/chaos-builder";

const STEPS = 10;
const MAX_SECONDS = 12;
/** After a sudden delay some rounds fail until the timeouts have grown. A step without a block would prove nothing. */
const ADAPT_SECONDS = 8;

const few = on({ size: "MaxTolerated" });
const everybody = on({ all: true });

/** Each takes at most as many members as may fail, or slows all a little. */
const DRAWS: readonly ((below: (limit: number) => number) => readonly FaultInput[])[] = [
  () => [on({ leader: "Current" }).process("Kill")],
  () => [few.process("Kill")],
  () => [few.process("Pause")],
  () => [few.process("PodDelete")],
  () => [few.disk({ action: "Full" })],
  () => [everybody.latency({ preset: "aws-13" })],
  () => [few.partition()],
  (below) => [everybody.network({ delay: `${20 + below(280)}ms` })],
  (below) => [
    everybody.network({ delay: `${20 + below(80)}ms`, lossPermille: 1 + below(20) }),
    few.process("Kill"),
  ],
];

/** Draws whole numbers below a limit. The same seed gives the same numbers. */
function seededRandom(seed: number): (limit: number) => number {
  let draws = 0;
  return (limit) => hash("sha256", `${seed} ${draws++}`, "buffer").readUInt32BE() % limit;
}

export function experiment(seed: number): ExperimentInput {
  const below = seededRandom(seed);
  const load = { ratePerSecond: 20, conflictingPermille: 50, invalidPermille: 50 };
  const builder = new ExperimentBuilder({ seed, baseline: "3s", load });
  for (let step = 1; step <= STEPS; step++) {
    const seconds = 3 + below(MAX_SECONDS - 2);
    const faults = DRAWS[below(DRAWS.length)]?.(below) ?? [];
    const isSlow = faults.some(({ network }) => network !== undefined);
    builder.step(`step-${step}`, `${seconds + (isSlow ? ADAPT_SECONDS : 0)}s`, faults);
  }
  return builder.build();
}
