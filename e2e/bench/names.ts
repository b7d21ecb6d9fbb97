// What a name on the command line runs: a benchmark by its name or an alias, a long form, or the successors of a
// benchmark that was retired or divided.

import { ALL_BENCHMARKS } from "./all-benchmarks.ts";
import type { Benchmark } from "./benchmark.ts";
import { LONG_TESTS, type LongTest } from "./long-tests.ts";

export const BENCHMARKS_AND_LONG_FORMS: readonly Benchmark[] = ALL_BENCHMARKS.flatMap((one) => [
  one,
  ...(one.longForms ?? []),
]);

/** Released names without code of their own, and the names that now cover their subject. */
export const SUCCESSORS: ReadonlyMap<string, readonly string[]> = new Map([
  ["chaos.overhead", ["chaos.load"]],
  ["cluster.finality", ["cluster.response-times"]],
  ["cluster.first-minute", ["chain.first-minute"]],
  ["cluster.quorate", ["cluster.response-times"]],
  ["daemon.cost", ["daemon.cpu", "net.memory"]],
  ["ledger.apply", ["sync.thousand"]],
  ["ledger.cost", ["sync.thousand", "net.memory"]],
  ["ledger.memory", ["net.memory"]],
  ["operator.cost", ["operator.api-cost", "operator.thousand-pods"]],
  ["operator.stability", ["operator.calm", "operator.starved"]],
  ["perf.cometbft", ["perf.cpu"]],
  ["sim.speed", ["sim.plants"]],
]);

export interface Resolved {
  /** The name or alias that selects `runs`. An alias may select only a part. */
  readonly name: string;
  readonly runs: Benchmark | LongTest;
}

/** Empty for an unknown name. */
export const resolveName = (wanted: string): readonly Resolved[] =>
  (SUCCESSORS.get(wanted) ?? [wanted]).flatMap((name) => {
    const runs =
      BENCHMARKS_AND_LONG_FORMS.find((one) => one.name === name || one.aliases?.includes(name)) ??
      LONG_TESTS.find((one) => one.name === name);
    return runs === undefined ? [] : { name, runs };
  });

/** What `npm run benchmarks:consensus` runs. */
export const CONSENSUS_NAMES: readonly string[] = [
  "sim.safety",
  "sim.view-change",
  "sim.crash-points",
  "chain.crash-points",
  "sim.plants",
  "consensus.mutation",
  "net.faults",
];
