// Searches for planted bugs with random seeds of the simulator.

import { availableParallelism } from "node:os";
import type { PlantedBug } from "@timecoin/node/sim/planted/planted-bug";
import { runProgram } from "../../../tools/programs/run-command.ts";
import type { Say } from "../benchmark.ts";

/** Each bug gets up to 600 CPU seconds. Returns the names of those that no run has shown. */
export async function listMissedBugs(
  bugs: readonly PlantedBug[],
  say: Say,
  flags: readonly string[] = [],
): Promise<readonly string[]> {
  const options = ["--jobs", `${availableParallelism()}`, ...flags];
  const names = bugs.flatMap(({ name }) => ["--bug", name]);
  const { stdout } = await runProgram(["node/sim/planted/find.ts", ...options, ...names], say);
  return JSON.parse(stdout) as string[];
}
