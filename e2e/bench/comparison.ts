// `node e2e/bench/comparison.ts`: the perf benchmarks by single rows, with more options than `npm run benchmarks` has. It exits with
// 0 if every target is met, 1 if one is missed, 2 for a wrong command line.

import { wholeNumber } from "@timecoin/runtime/whole-number";
import { createCommand, listOf, reportFailure } from "../../tools/programs/command-line.ts";
import { DEFAULT_SECONDS, repeatsOf, TrialRunner } from "./comparison/trial-runner.ts";
import { describeFigure } from "./figure.ts";
import { PERF_BENCHMARKS } from "./perf-benchmarks.ts";
import { prepareRecord, readRecord, record } from "./record/record.ts";
import { pointsIn } from "./record/runs.ts";

const ROWS = PERF_BENCHMARKS.flatMap(({ trials }) => trials.map(({ name }) => name));

interface Options {
  readonly ours: boolean;
  readonly rows?: readonly string[];
  readonly validators?: readonly number[];
  readonly seconds: number;
  readonly rate?: number;
  readonly repeats?: number;
  readonly append: boolean;
  readonly try: boolean;
}

const positive = wholeNumber(1, 1_000_000);
const command = createCommand("node e2e/bench/comparison.ts")
  .description(
    "Measures rows of the comparison with CometBFT. The figures go to docs/benchmarks/figures.json and its page. Exit code 0 if every target is met, 1 if not.",
  )
  .option("--ours", "ours alone, beside the last record; records nothing", false)
  .option("--rows <a,b>", `some of: ${ROWS.join(", ")}`, listOf(String))
  .option("--validators <n,m>", "instead of each row's own sizes", listOf(positive))
  .option(
    "--seconds <count>",
    "how long each run is measured; a flood lasts twice as long, and a peak of `throughput` two thirds. Only the default is recorded",
    positive,
    DEFAULT_SECONDS,
  )
  .option(
    "--rate <count>",
    "transactions offered a second for `finality`, instead of half of our capacity; records nothing",
    positive,
  )
  .option("--repeats <count>", "runs of each program, instead of each row's own number", positive)
  .option(
    "--append",
    "adds the runs to those on record for this code, and uses their sweeps",
    false,
  )
  .option("--try", "records nothing", false);

process.exitCode = await compare().catch(reportFailure);

async function compare(): Promise<number> {
  const choice = command.parse().opts<Options>();
  const { rows = ROWS, repeats } = choice;
  const unknown = rows.find((row) => !ROWS.includes(row));
  if (unknown !== undefined)
    command.error(`there is no row "${unknown}"; the rows are ${ROWS.join(", ")}`);
  const extent = { validators: choice.validators, seconds: choice.seconds, txPerSec: choice.rate };
  const isMethodKept = extent.seconds === DEFAULT_SECONDS && choice.rate === undefined;
  const conditions = await prepareRecord();
  const last = readRecord();
  const appended = last.filter(
    ({ commit }) => choice.append && isMethodKept && commit === conditions.commit,
  );
  const earlier = Object.fromEntries(appended.flatMap((run) => Object.entries(run.samples ?? {})));
  const runner = new TrialRunner({
    isOursAlone: choice.ours,
    earlier,
    earlierPoints: pointsIn(appended),
  });
  let holds = true;
  for (const definition of PERF_BENCHMARKS) {
    const { name: benchmark, trials } = definition;
    const chosen = trials.filter(({ name }) => rows.includes(name));
    if (chosen.length === 0) continue;
    const needed = repeatsOf(chosen);
    const measured = await runner.run(chosen, { ...extent, repeats });
    const { figures } = measured;
    const onRecord = last.flatMap((run) => (run.benchmark === benchmark ? run.figures : []));
    for (const one of figures) {
      const old = onRecord.find(({ name }) => name === one.name);
      console.log(`${benchmark}, ${describeFigure(one)}${old ? `; on record: ${old.value}` : ""}`);
    }
    holds &&= figures.every(({ isMet }) => isMet);
    const isWhole =
      chosen.length === trials.length &&
      extent.validators === undefined &&
      (repeats ?? needed) >= needed;
    // A figure is a median, so fewer runs must not replace it.
    const hasRuns = Object.values(measured.samples ?? {}).some((runs) => runs.length >= needed);
    if (!hasRuns) console.error(`Not recorded: a figure needs ${needed} runs.`);
    else if (isMethodKept && !choice.try && !choice.ours)
      await record(definition, { ...conditions, isWhole }, measured);
  }
  return holds ? 0 : 1;
}
