// `npm run bench`: the perf benchmarks by single rows, with more options than `npm run benchmarks` has. It exits with
// 0 if every target is met, 1 if one is missed, 2 for a wrong command line.

import { parseOptions, reportFailure, usageFailure, wholeNumber } from "../tools/command-line.ts";
import { FASTEST_TRIAL } from "./comparison/empty-blocks.ts";
import { FAILURE_TRIALS } from "./comparison/failures.ts";
import { KVSTORE_TRIAL } from "./comparison/payments.ts";
import { DEFAULT_SECONDS, repeatsOf, TrialRunner } from "./comparison/trial-runner.ts";
import { describeFigure } from "./figure.ts";
import { PERF_BENCHMARKS } from "./perf-benchmarks.ts";
import { prepareRecord, readRecord, record } from "./record/record.ts";
import { pointsIn } from "./record/runs.ts";

/** These rows have no target, so they belong to no benchmark and are not recorded. */
const OTHER_ROWS = {
  name: "perf.cometbft",
  trials: [FASTEST_TRIAL, KVSTORE_TRIAL, ...FAILURE_TRIALS],
};
const GROUPS = [...PERF_BENCHMARKS, OTHER_ROWS] as const;
const ROWS = GROUPS.flatMap(({ trials }) => trials.map(({ name }) => name));

const OPTIONS = {
  ours: { type: "boolean", default: false },
  rows: { type: "string" },
  validators: { type: "string" },
  seconds: { type: "string", default: `${DEFAULT_SECONDS}` },
  rate: { type: "string" },
  repeats: { type: "string" },
  append: { type: "boolean", default: false },
  try: { type: "boolean", default: false },
  help: { type: "boolean", short: "h", default: false },
} as const;

const USAGE =
  "npm run bench -- [--ours] [--rows idle,fastest] [--validators 4,16] [--seconds 30] [--try]";
const HELP = `${USAGE}

  --ours           ours alone, beside the last record; records nothing
  --rows A,B       some of: ${ROWS.join(", ")}
  --validators N,M instead of each row's own sizes
  --seconds N      how long each run is measured (${DEFAULT_SECONDS}); a flood lasts twice as long, and a peak of \`throughput\` two thirds.
                   Another value records nothing
  --rate N         transactions offered a second for \`finality\`, instead of half of our capacity; records nothing
  --repeats N      runs of each program, instead of each row's own number
  --append         adds the runs to those on record for this code, and uses their capacity and sweeps
  --try            records nothing

Rows with a target go to docs/benchmarks/figures.json and its page. Exit code 0 if every target is met, 1 if not.`;

const wholeOf = (option: string, text: string): number => wholeNumber(option, text, USAGE);

process.exitCode = await compare().catch(reportFailure);

async function compare(): Promise<number> {
  const choice = parseOptions({ options: OPTIONS }, USAGE).values;
  if (choice.help) {
    console.log(HELP);
    return 0;
  }
  const rows = choice.rows?.split(",") ?? ROWS;
  const unknown = rows.find((row) => !ROWS.includes(row));
  if (unknown !== undefined) {
    throw usageFailure(`there is no row "${unknown}"; the rows are ${ROWS.join(", ")}`, USAGE);
  }
  const extent = {
    validators: choice.validators?.split(",").map((one) => wholeOf("--validators", one)),
    seconds: wholeOf("--seconds", choice.seconds),
    txPerSec: choice.rate === undefined ? undefined : wholeOf("--rate", choice.rate),
  };
  const repeats = choice.repeats === undefined ? undefined : wholeOf("--repeats", choice.repeats);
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
  for (const { name: benchmark, trials } of GROUPS) {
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
    const definition = PERF_BENCHMARKS.find(({ name }) => name === benchmark);
    if (definition === undefined) continue;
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
