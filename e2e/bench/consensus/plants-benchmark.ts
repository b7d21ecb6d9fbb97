// sim.plants: whether random seeds of the simulator find each planted bug, and in how much CPU time.

import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import type { PlantedBug } from "@timecoin/node/sim/planted/planted-bug";
import { PLANTED_BUGS } from "@timecoin/node/sim/planted/planted-bugs";
import { type Search, totalsOf } from "@timecoin/node/sim/planted/table";
import { runProgram } from "../../tools/run-command.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { atLeast, below, exactly, type Figure, figure, timed } from "../figure.ts";

/** Each bug gets up to 600 CPU seconds. */
export async function searchBugs(
  say: Say,
  bugs: readonly PlantedBug[],
  flags: readonly string[] = [],
): Promise<readonly Search[]> {
  using out = mkdtempDisposableSync(join(tmpdir(), "timecoin-planted-"));
  const options = ["--jobs", `${availableParallelism()}`, "--out", out.path, ...flags];
  const names = bugs.flatMap(({ name }) => ["--bug", name]);
  await runProgram(["node/sim/planted/find.ts", ...options, ...names], say);
  return JSON.parse(readFileSync(join(out.path, "planted-bugs.json"), "utf8")) as Search[];
}

const missed = (searches: readonly Search[]): readonly string[] =>
  searches.flatMap(({ name, found }) => (found === undefined ? name : []));

export const missedBugsFigure = (searches: readonly Search[]): Figure =>
  figure("planted bugs not found", missed(searches).length, exactly(0));

const measurementOf = (searches: readonly Search[]): Measurement => ({
  figures: [
    figure("planted bugs", searches.length, atLeast(1)),
    missedBugsFigure(searches),
    timed("median search", totalsOf(searches).medianSeconds, below(20), "CPU s"),
    timed("longest search", Math.max(...searches.map((one) => one.cpuSeconds)), undefined, "CPU s"),
  ],
  detail: missed(searches).join("; "),
});

const named = (name: string) => PLANTED_BUGS.filter((bug) => bug.name === name);

export const PLANTS_BENCHMARK: Benchmark = {
  name: "sim.plants",
  target: "each found within 600 CPU seconds, the median in under 20",
  what: "planted bugs, searched for with random seeds",
  measure: async (say, scale) =>
    measurementOf(
      await searchBugs(say, PLANTED_BUGS.slice(0, Math.ceil(PLANTED_BUGS.length * scale))),
    ),
  async small(say) {
    // This bug takes hundreds of runs, and no machine makes them in a millisecond.
    const flags = ["--seed", "1", "--budget-cpu-seconds", "0.001"];
    const starved = await searchBugs(say, named("T_precommit never runs"), flags);
    const control = { fault: "a search without CPU time", figure: missedBugsFigure(starved) };
    const searches = await searchBugs(say, named("prevotes commit"), ["--seed", "1"]);
    return { ...measurementOf(searches), control };
  },
};
