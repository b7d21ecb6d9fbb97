// chain.membership: simulated runs in which validators join, leave and change their keys, and the planted bugs that only
// such runs can show. chain.churn: an hour at the limit of the changes.

import { simulateChurn } from "@timecoin/node/sim/modes/churn";
import { PLANTED_BUGS } from "@timecoin/node/sim/planted/planted-bugs";
import { runProgram } from "../../tools/run-command.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { runSimulator, summaryOf } from "../consensus/simulations.ts";

const RUNS = 50_000;
const EPOCHS_AN_HOUR = 60;

async function measureMembership(say: Say, scale: number): Promise<Measurement> {
  const wanted = Math.max(1, Math.round(RUNS * scale));
  const args = ["--members", "--seed", "1", "--runs", `${wanted}`, "--jobs", "all", "--json"];
  const startedMs = performance.now();
  const { runs, unsafe, stuck, unfair, heights } = summaryOf(
    (await runSimulator(args, say)).stdout,
  );
  const tookMs = performance.now() - startedMs;
  const bugs = PLANTED_BUGS.filter(({ members }) => members).flatMap(({ name }) => ["--bug", name]);
  const search = await runProgram(["node/sim/planted/find.ts", "--seed", "1", ...bugs], say);
  return {
    figure: `${runs} runs: ${unsafe} unsafe, ${stuck} stuck, ${unfair} unfair; planted bugs: ${search.stdout.trim().replaceAll("\n", "; ")}`,
    pass: scale === 1 && runs === RUNS && unsafe + stuck + unfair === 0 && search.exitCode === 0,
    detail: `${heights} heights in ${seconds(tookMs)}, ${((1_000 * runs) / tookMs).toFixed(1)} runs a second on all cores`,
  };
}

async function measureChurn(_say: Say, scale: number): Promise<Measurement> {
  const epochs = 2 * Math.ceil((EPOCHS_AN_HOUR * scale) / 2);
  const { outcome, reason, changes, heights, virtualMs, mostMembers } = simulateChurn(epochs);
  const atLimit = changes.filter((count) => count === 1).length;
  return {
    figure: `${outcome === "ok" ? "safe and live" : `${outcome}: ${reason}`}, ${atLimit} of ${epochs} epochs with one change`,
    pass: scale === 1 && outcome === "ok" && atLimit === epochs,
    detail: `${heights} heights in ${seconds(virtualMs)} of virtual time, with at most ${mostMembers} members in the state`,
  };
}

export const MEMBERSHIP_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "chain.membership",
    target: "50,000 runs: 0 unsafe, 0 stuck; every planted bug found",
    what: "simulated sets of 4, 5, 6, 5, 4 with new keys, tiers, one silent validator and others that die",
    measure: measureMembership,
  },
  {
    name: "chain.churn",
    target: "safe and live, one change in each of 60 epochs",
    what: "a simulated hour in which more joins and exits are asked for than the chain allows",
    measure: measureChurn,
  },
];
