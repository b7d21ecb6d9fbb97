// Half of chain.rules-upgrade: simulated runs across activations, and the planted bugs that only such runs can show.

import { PLANTED_BUGS } from "@timecoin/node/sim/planted/planted-bugs";
import { runProgram } from "../../tools/run-command.ts";
import { type Measurement, type Say, seconds } from "../benchmark.ts";
import { runSimulator, summaryOf } from "./simulations.ts";

/** Together 5,000. A run of seven costs about three of four. */
const RANGES = [
  { nodes: 4, firstSeed: 1, runs: 4_200 },
  { nodes: 5, firstSeed: 4_201, runs: 400 },
  { nodes: 7, firstSeed: 4_601, runs: 400 },
] as const;

/** The counters that the runs must reach, as the detail names them. */
const REACHED = {
  activations: "activations",
  outlawedPayments: "pending payments that a change forbade",
  votesKeptOut: "votes that an old peer kept out",
  unsupportedStops: "stops before an unknown version",
  silentRemovals: "removals for inactivity",
  sparedByTime: "silent validators whose time had not passed",
};

export async function measureSimulatedUpgrades(say: Say, scale: number): Promise<Measurement> {
  const startedMs = performance.now();
  const totals = new Map<string, number>();
  const total = (name: string): number => totals.get(name) ?? 0;
  for (const range of RANGES) {
    const seeds = ["--seed", `${range.firstSeed}`, "--runs", `${Math.ceil(range.runs * scale)}`];
    const args = ["--rules", "--nodes", `${range.nodes}`, ...seeds, "--jobs", "all", "--json"];
    const { runs, unsafe, stuck, unfair, coverage } = summaryOf(
      (await runSimulator(args, say)).stdout,
    );
    for (const [name, count] of Object.entries({ runs, unsafe, stuck, unfair, ...coverage }))
      totals.set(name, total(name) + count);
    say(`${range.nodes} validators: ${runs} runs, ${unsafe} unsafe, ${stuck} stuck`);
  }
  const tookMs = performance.now() - startedMs;
  const bugs = PLANTED_BUGS.filter(({ rules }) => rules).flatMap(({ name }) => ["--bug", name]);
  const search = await runProgram(["node/sim/planted/find.ts", "--seed", "1", ...bugs], say);
  const isClean = total("unsafe") + total("stuck") + total("unfair") === 0;
  const isCovered = Object.keys(REACHED).every((name) => total(name) > 0);
  const reached = Object.entries(REACHED).map(([name, what]) => `${total(name)} ${what}`);
  return {
    figure: `${total("runs")} runs: ${total("unsafe")} unsafe, ${total("stuck")} stuck, ${total("unfair")} unfair; planted bugs: ${search.stdout.trim().replaceAll("\n", "; ")}`,
    pass: scale === 1 && isClean && isCovered && search.exitCode === 0,
    detail: `${reached.join(", ")}; the runs took ${seconds(tookMs)} on all cores`,
  };
}
