// `npm run bench`: our network and CometBFT's in turn on this machine, under the same conditions, as one table with
// ratios. It exits with 0 if every target is met, 1 if one is missed, 2 for a wrong command line.

import { availableParallelism } from "node:os";
import { formatFailure, ToolingError } from "../tools/coded-error.ts";
import { parseOptions, usageFailure } from "../tools/command-line.ts";
import { Progress } from "../tools/progress.ts";
import { FIGURES, TRIALS } from "./comparison/all-trials.ts";
import { tableOf } from "./comparison/page.ts";
import { lastRecord, record } from "./comparison/record.ts";
import { appended, keyOf, verdictOf } from "./comparison/results.ts";
import type { Trial } from "./comparison/trial.ts";
import { DEFAULT_REPEATS, DEFAULT_SECONDS, TrialRunner } from "./comparison/trial-runner.ts";

const OPTIONS = {
  ours: { type: "boolean", default: false },
  rows: { type: "string" },
  validators: { type: "string" },
  seconds: { type: "string", default: `${DEFAULT_SECONDS}` },
  rate: { type: "string" },
  repeats: { type: "string", default: `${DEFAULT_REPEATS}` },
  append: { type: "boolean", default: false },
  try: { type: "boolean", default: false },
  help: { type: "boolean", short: "h", default: false },
} as const;

const USAGE =
  "npm run bench -- [--ours] [--rows idle,fastest] [--validators 4,16] [--seconds 30] [--try]";
const HELP = `${USAGE}

  --ours           ours alone, beside the last record; records nothing
  --rows A,B       some of: ${TRIALS.map(({ name }) => name).join(", ")}
  --validators N,M instead of each row's own sizes
  --seconds N      how long each run is measured (${DEFAULT_SECONDS}); a flood lasts twice as long
  --rate N         transactions offered a second for \`finality\`, instead of half of our capacity; records nothing
  --repeats N      runs of each program (${DEFAULT_REPEATS})
  --append         adds the runs to those on record for this commit, and uses their rates and windows
  --try            records nothing

Results go to docs/benchmarks/generated/comparison.md. Exit code 0 if every target is met, 1 if not.`;

process.exitCode = await main();

async function main(): Promise<number> {
  try {
    const { values } = parseOptions({ options: OPTIONS }, USAGE);
    if (values.help) {
      console.log(HELP);
      return 0;
    }
    return await compare(values);
  } catch (error) {
    console.error(formatFailure(error));
    return error instanceof ToolingError && error.code === "CLUSTER_USAGE" ? 2 : 1;
  }
}

interface Choice {
  readonly ours: boolean;
  readonly rows?: string | undefined;
  readonly validators?: string | undefined;
  readonly seconds: string;
  readonly rate?: string | undefined;
  readonly repeats: string;
  readonly append: boolean;
  readonly try: boolean;
}

async function compare(choice: Choice): Promise<number> {
  const progress = new Progress();
  const trials = chosenTrials(choice.rows);
  const extent = {
    validators: choice.validators?.split(",").map((one) => wholeOf("--validators", one)),
    seconds: wholeOf("--seconds", choice.seconds),
    txPerSec: choice.rate === undefined ? undefined : wholeOf("--rate", choice.rate),
    repeats: wholeOf("--repeats", choice.repeats),
  };
  progress.log("bench", `${availableParallelism()} cores; ratios count more than figures`);
  const last = lastRecord();
  const earlier: typeof last = choice.append ? last : new Map();
  const runner = new TrialRunner({ progress, isOursAlone: choice.ours, earlier });
  const results = (await runner.run(trials, extent)).map((result) =>
    appended(earlier.get(keyOf(result)), result),
  );
  console.log(tableOf(results, FIGURES, last));
  if (!(choice.try || choice.ours || choice.rate !== undefined)) record(results, FIGURES);
  const holds = results.every((result) => {
    const figure = FIGURES[result.figure];
    return figure === undefined || (verdictOf(result, figure).holds ?? true);
  });
  return holds && results.every(({ failures }) => failures.length === 0) ? 0 : 1;
}

function chosenTrials(rows: string | undefined): readonly Trial[] {
  if (rows === undefined) return TRIALS;
  return rows.split(",").map((name) => {
    const trial = TRIALS.find((one) => one.name === name);
    if (trial !== undefined) return trial;
    const names = TRIALS.map((one) => one.name).join(", ");
    throw usageFailure(`there is no row "${name}"; the rows are ${names}`, USAGE);
  });
}

function wholeOf(option: string, text: string): number {
  const value = Number(text);
  if (Number.isInteger(value) && value > 0) return value;
  throw usageFailure(`${option} takes whole numbers above 0, not "${text}"`, USAGE);
}
