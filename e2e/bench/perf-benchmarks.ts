// perf.throughput, perf.overload, perf.finality and perf.cpu: rows of `npm run bench`, judged by their targets. They
// record nothing. Those that one command measures share the capacity that was found.

import { Progress } from "../tools/progress.ts";
import type { Benchmark, Measurement, Selection } from "./benchmark.ts";
import { IDLE_TRIAL } from "./comparison/empty-blocks.ts";
import { tableOf } from "./comparison/page.ts";
import { FINALITY_TRIAL, OVERLOAD_TRIAL, THROUGHPUT_TRIAL } from "./comparison/payments.ts";
import { verdictOf } from "./comparison/results.ts";
import type { Trial } from "./comparison/trial.ts";
import { DEFAULT_REPEATS, DEFAULT_SECONDS, TrialRunner } from "./comparison/trial-runner.ts";

/** Enough for two blocks. */
const MIN_SECONDS = 4;

let runner: TrialRunner | undefined;

async function measure(trial: Trial, scale: number, selection: Selection): Promise<Measurement> {
  runner ??= new TrialRunner({ progress: new Progress(), isOursAlone: false, earlier: new Map() });
  const { validators = trial.validators, repeats = Math.ceil(DEFAULT_REPEATS * scale) } = selection;
  const seconds = Math.max(MIN_SECONDS, Math.round(DEFAULT_SECONDS * scale));
  const results = await runner.run([trial], { validators, repeats, seconds, txPerSec: undefined });
  const verdicts = results.flatMap((result) => {
    const figure = trial.figures[result.figure];
    const verdict = figure === undefined ? undefined : verdictOf(result, figure);
    return verdict === undefined || verdict.target === "" ? [] : [verdict.holds === true];
  });
  const failures = [...new Set(results.flatMap(({ failures }) => failures))];
  const isWhole =
    scale === 1 &&
    repeats >= DEFAULT_REPEATS &&
    trial.validators.every((size) => validators.includes(size));
  const met = verdicts.filter((holds) => holds).length;
  return {
    figure: `${met} of ${verdicts.length} targets met${isWhole ? "" : ", in a part of the benchmark"}`,
    pass: isWhole && met === verdicts.length && failures.length === 0,
    detail: ["", tableOf(results, trial.figures), ...failures].join("\n"),
    tables: { results },
  };
}

const measuring =
  (trial: Trial): Benchmark["measure"] =>
  (_say, scale, selection = {}) =>
    measure(trial, scale, selection);

export const PERF_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "perf.throughput",
    target:
      "1.1, 1.4 and 2.0 × CometBFT's at 4, 16 and 50 validators; a payment costs a validator at most 3 signature checks",
    what: "the most payments a second that are sustained, beside CometBFT with the same ledger",
    measure: measuring(THROUGHPUT_TRIAL),
  },
  {
    name: "perf.overload",
    target:
      "90 % of the capacity becomes final; 99 % of the admitted within 4 blocks, and all in the end; no gap above 3 s, or 6 s at 50; under 300 MB",
    what: "4, 16 and 50 validators that are offered ten times their capacity for 60 s",
    measure: measuring(OVERLOAD_TRIAL),
  },
  {
    name: "perf.finality",
    target: "p50 at most 2 block intervals, and at most 0.5 × CometBFT's at that rate",
    what: "from sending a payment to its finality at half of our capacity, with 4, 16 and 50 validators",
    measure: measuring(FINALITY_TRIAL),
  },
  {
    name: "perf.cpu",
    target: "at most 0.3 × CometBFT's at 4, 16 and 50 validators; idle memory does not rise",
    what: "CPU time for an empty block",
    measure: measuring(IDLE_TRIAL),
  },
];
