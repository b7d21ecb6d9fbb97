// sim.speed: how many complete runs the simulator makes in a second of CPU time (speed-part.ts).

import { resultOf } from "../../tools/run-command.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { atLeast, exactly, figure, timed } from "../figure.ts";
import { plantFlag } from "./simulations.ts";
import type { SimulationSpeed } from "./speed-part.ts";

async function speedOf(say: Say, seconds: number, warmUpRuns: number, nodeFlags: string[] = []) {
  const args = [...nodeFlags, "e2e/bench/consensus/speed-part.ts", `${seconds}`, `${warmUpRuns}`];
  const { fast, whole } = await resultOf<Record<"fast" | "whole", SimulationSpeed>>(args, say);
  const figures = [
    figure("failed runs", fast.failed + whole.failed, exactly(0)),
    timed("fast runs per CPU second", fast.runsPerSecond, atLeast(300)),
    timed("whole runs per CPU second", whole.runsPerSecond, atLeast(100)),
  ] as const;
  return { figures };
}

export const SPEED_BENCHMARK: Benchmark = {
  name: "sim.speed",
  target: "at least 300 fast and 100 whole runs per CPU second",
  what: "simulated runs of four validators and eight heights, after a warm-up",
  measure: (say, scale) => speedOf(say, 6 * scale, 500),
  async small(say) {
    const bug = "a commit needs q - 1";
    const [failed] = (await speedOf(say, 0.01, 0, [plantFlag(bug)])).figures;
    return {
      ...(await speedOf(say, 0.3, 1)),
      control: { fault: `the bug "${bug}"`, figure: failed },
    };
  },
};
