// A part of chain.rules-upgrade: simulated runs across activations, and the planted bugs that only such runs can show.

import { PLANTED_BUGS } from "@timecoin/node/sim/planted/planted-bugs";
import { runProgram } from "../../tools/run-command.ts";
import type { Say } from "../benchmark.ts";
import { atLeast, exactly, type Figure, figure } from "../figure.ts";
import { runSimulator, summaryOf } from "./simulations.ts";

/** Together 5,000. A run of seven costs about three of four. */
const RANGES = [
  { nodes: 4, firstSeed: 1, runs: 4_200 },
  { nodes: 5, firstSeed: 4_201, runs: 400 },
  { nodes: 7, firstSeed: 4_601, runs: 400 },
] as const;

/** The simulator's counters that the runs must reach. */
const COUNTERS = [
  "activations",
  "outlawedPayments",
  "votesKeptOut",
  "unsupportedStops",
  "silentRemovals",
  "sparedByTime",
];

/** At a scale below 1, the runs need only reach that share of the counters. */
export async function measureSimulatedUpgrades(say: Say, scale: number): Promise<Figure[]> {
  const shareOf = <T>(all: readonly T[]) => all.slice(0, Math.ceil(all.length * scale));
  const reached = new Set<string>();
  let [planned, clean] = [0, 0];
  for (const { nodes, firstSeed, runs: whole } of RANGES) {
    const seeds = ["--seed", `${firstSeed}`, "--runs", `${Math.ceil(whole * scale)}`];
    const args = ["--rules", "--nodes", `${nodes}`, ...seeds, "--jobs", "all", "--json"];
    const { runs, unsafe, stuck, unfair, coverage } = summaryOf(
      (await runSimulator(args, say)).stdout,
    );
    say(`${nodes} validators: ${runs} runs, ${unsafe} unsafe, ${stuck} stuck, ${unfair} unfair`);
    planned += Math.ceil(whole * scale);
    clean += runs - unsafe - stuck - unfair;
    for (const name of COUNTERS) if ((coverage[name] ?? 0) > 0) reached.add(name);
  }
  const bugs = shareOf(PLANTED_BUGS.filter(({ rules }) => rules));
  const names = bugs.flatMap(({ name }) => ["--bug", name]);
  const search = await runProgram(["node/sim/planted/find.ts", "--seed", "1", ...names], say);
  return [
    figure("simulated runs without a violation", clean, exactly(planned)),
    figure("kinds of event that they reach", reached.size, atLeast(shareOf(COUNTERS).length)),
    figure("planted bugs found", Number.parseInt(search.stdout, 10), exactly(bugs.length)),
  ];
}
