// The perf benchmarks: our network and CometBFT's in turn. Those that one command measures share their
// sweeps. docs/benchmarks/method.md describes the loads.

import type { Benchmark, Say, Selection } from "./benchmark.ts";
import { IDLE_TRIAL } from "./comparison/empty-blocks.ts";
import { FINALITY_TRIAL, OVERLOAD_TRIAL, THROUGHPUT_TRIAL } from "./comparison/payments.ts";
import type { Trial } from "./comparison/trial.ts";
import { DEFAULT_SECONDS, repeatsOf, TrialRunner } from "./comparison/trial-runner.ts";

/** Enough for two blocks. */
const MIN_SECONDS = 4;

export interface PerfBenchmark extends Benchmark {
  /** The rows of `node e2e/bench/comparison.ts`. */
  readonly trials: readonly Trial[];
}

let runner: TrialRunner | undefined;

const measuring = (trials: readonly Trial[]) => ({
  trials,
  measure(_say: Say, scale: number, { validators, repeats }: Selection = {}) {
    runner ??= new TrialRunner();
    return runner.run(trials, {
      validators,
      repeats: repeats ?? (scale < 1 ? Math.ceil(repeatsOf(trials) * scale) : undefined),
      seconds: Math.max(MIN_SECONDS, Math.round(DEFAULT_SECONDS * scale)),
    });
  },
});

export const PERF_BENCHMARKS: readonly PerfBenchmark[] = [
  {
    name: "perf.throughput",
    target:
      "with equal work, peaks of 1.1, 1.5 and 1.7 times CometBFT's at 4, 16 and 50 validators; with the defaults and a median finality under 5 s, 1.5 times its rate at 16, and twice at 50",
    what: "finality against the payments a second, and the peak that is sustained, beside CometBFT with the same ledger",
    ...measuring([THROUGHPUT_TRIAL]),
  },
  {
    name: "perf.overload",
    target:
      "85 % of the capacity that the client's CPU time leaves becomes final; 99 % of the admitted within 4 blocks, and all in the end; no gap above 3 s, or 6 s at 50; under 300 MB",
    what: "4, 10, 16 and 50 validators that are offered ten times their capacity for 60 s",
    ...measuring([OVERLOAD_TRIAL]),
  },
  {
    name: "perf.finality",
    target:
      "a median of at most 2 block intervals, and at most 0.5 times CometBFT's; a p99 below CometBFT's",
    what: "from sending a payment to its finality at half of our capacity, with 4, 16 and 50 validators",
    ...measuring([FINALITY_TRIAL]),
  },
  {
    name: "perf.cpu",
    target: "at most 0.3 times CometBFT's at 4, 16 and 50 validators; idle memory does not rise",
    what: "CPU time for an empty block each second, beside CometBFT with its kvstore",
    ...measuring([IDLE_TRIAL]),
  },
];
