// What a name on the command line runs: a benchmark by its name or an alias, or the long form of a test.

import { ALL_BENCHMARKS } from "./all-benchmarks.ts";
import type { Benchmark } from "./benchmark.ts";
import { LONG_TESTS, type LongTest } from "./long-tests.ts";

export const resolveName = (wanted: string): Benchmark | LongTest | undefined =>
  ALL_BENCHMARKS.find(({ name, aliases = [] }) => [name, ...aliases].includes(wanted)) ??
  LONG_TESTS.find(({ name }) => name === wanted);

/** What `npm run benchmarks:consensus` runs. */
export const CONSENSUS_NAMES: readonly string[] = [
  "sim.safety",
  "sim.view-change",
  "sim.crash-points",
  "chain.crash-points",
  "sim.speed",
  "consensus.mutation",
  "net.faults",
];
