// `npm run benchmarks -- NAME [--json] [--scale 0.01]` measures one benchmark and ends with its verdict, or several
// in turn; `-- list` names them all. A scale below 1 is a quick try of a long benchmark, and never passes.
// With --json the last line is {"name", "figure", "bar", "pass", "detail", "tables", "figures"} on standard output, and
// what it does goes to standard error. Exit code 0 if the benchmark holds, 1 if not, 2 for a wrong name.

import { parseArgs } from "node:util";
import { formatFailure, ToolingError } from "../tools/coded-error.ts";
import { ALL_BENCHMARKS } from "./all-benchmarks.ts";
import type { Benchmark, Measurement, Say, Selection } from "./benchmark.ts";
import { describeFigure } from "./figure.ts";
import { LONG_TEST_TARGET, LONG_TESTS, type LongTest, runLongTest } from "./long-tests.ts";
import { currentConditions } from "./record/conditions.ts";
import { record } from "./record/record.ts";
import { runSmallForms } from "./small-form.ts";

interface Request {
  readonly scale: number;
  readonly selection: Selection;
  readonly isWhole: boolean;
  readonly isJson: boolean;
}

const OPTIONS = {
  json: { type: "boolean", default: false },
  small: { type: "boolean", default: false },
  scale: { type: "string", default: "1" },
  validators: { type: "string" },
  repeats: { type: "string" },
  part: { type: "string" },
  help: { type: "boolean", short: "h", default: false },
} as const;

const HELP = `npm run benchmarks -- NAME... [--scale 0.01] [--json]   measure one benchmark, or several in turn
npm run benchmarks -- --small [NAME...]                 run the small forms, of all benchmarks if none is named
npm run benchmarks -- list                              name them all

  --small           prove that a benchmark runs and can fail; it judges no speed, and records nothing
  --scale N         a quick try with a part of the work, above 0 and at most 1; it never passes
  --json            the result as one line of JSON on standard output
  --validators N,M  perf.throughput, perf.overload, perf.finality, perf.cpu, ops.log-level: only these sizes
  --repeats N       the same and sync.thousand: so many runs instead of 3
  --part K/N        safety: the Kth of N equal parts of the seeds; chain.rules-upgrade: 1/2 on kind, 2/2 simulated;
                    cluster.restore: 1/4 with volumes, 2/4 from files, 3/4 without volumes, 4/4 version 0.1.0

Exit code 0 if the benchmark holds, 1 if not, 2 for a wrong command line.`;

const say: Say = (line) => console.error(line);

process.exitCode = await main();

async function main(): Promise<number> {
  try {
    const { values, positionals } = readOptions();
    if (values.help) return help();
    const scale = Number(values.scale);
    if (!(scale > 0 && scale <= 1)) {
      throw usage(`--scale is above 0 and at most 1, not "${values.scale}"`);
    }
    if (values.small) return await runSmall(positionals, values.json);
    if ((positionals[0] ?? "list") === "list") return list();
    const selection = selectionOf(values);
    const { validators, repeats, part } = selection;
    const isWhole = scale === 1 && (validators ?? repeats) === undefined && part?.count === 1;
    const request = { scale, selection, isWhole, isJson: values.json };
    const codes: number[] = [];
    for (const one of positionals.map(find)) codes.push(await measure(one, request));
    return Math.max(...codes);
  } catch (error) {
    console.error(formatFailure(error));
    return error instanceof ToolingError && error.code === "BENCHMARK_USAGE" ? 2 : 1;
  }
}

function runSmall(names: readonly string[], isJson: boolean): Promise<number> {
  const chosen = names.map(find).map((one) => {
    if ("file" in one) throw usage(`the small form of ${one.name} is the test ${one.file}`);
    return one;
  });
  return runSmallForms(names.length === 0 ? ALL_BENCHMARKS : [...new Set(chosen)], say, isJson);
}

function selectionOf({
  validators,
  repeats,
  part,
}: ReturnType<typeof readOptions>["values"]): Selection {
  const wholeOf = (option: string, text: string): number => {
    if (/^[1-9]\d*$/.test(text)) return Number(text);
    throw usage(`${option} takes whole numbers above 0, not "${text}"`);
  };
  const [number = 1, count = 0, ...rest] = (part ?? "1/1")
    .split("/")
    .map((one) => wholeOf("--part", one));
  if (number > count || rest.length > 0)
    throw usage(`--part is K/N with K at most N, not "${part}"`);
  return {
    validators: validators?.split(",").map((one) => wholeOf("--validators", one)),
    repeats: repeats === undefined ? undefined : wholeOf("--repeats", repeats),
    part: { number, count },
  };
}

function help(): number {
  console.log(HELP);
  return 0;
}

/** Targets are sentences of any length, so each gets its own line. */
function list(): number {
  const width = Math.max(...ALL_BENCHMARKS.map(({ name }) => name.length));
  const print = (name: string, text: string): void => console.log(`${name.padEnd(width)}  ${text}`);
  for (const { name, target, what } of ALL_BENCHMARKS) {
    print(name, what);
    print("", `must be: ${target}`);
  }
  console.log("\nOther names:");
  for (const { name, aliases = [] } of ALL_BENCHMARKS)
    for (const alias of aliases) print(alias, `runs ${name}`);
  for (const { name, file } of LONG_TESTS) print(name, `runs the long form of ${file}`);
  return 0;
}

function find(wanted: string): Benchmark | LongTest {
  const found =
    ALL_BENCHMARKS.find(({ name, aliases = [] }) => [name, ...aliases].includes(wanted)) ??
    LONG_TESTS.find(({ name }) => name === wanted);
  if (found === undefined) throw usage(`there is no benchmark "${wanted}"`);
  return found;
}

/** Prints a result, and returns its exit code. */
function report(
  name: string,
  target: string,
  measured: Measurement,
  { isJson, isWhole }: Request,
): number {
  const { figures = [], detail = "", tables } = measured;
  const figure = measured.figure ?? figures.map(describeFigure).join("; ");
  const isMet = measured.pass ?? (figures.length > 0 && figures.every((one) => one.isMet));
  const pass = isMet && isWhole;
  const notes = [detail, isWhole ? "" : "a part of a benchmark never passes"].filter(
    (note) => note !== "",
  );
  const verdict = `${pass ? "holds" : "FAILS"}: ${name} ${figure} (must be ${target})`;
  if (isJson)
    console.log(JSON.stringify({ name, figure, bar: target, pass, detail, tables, figures }));
  else console.log([verdict, ...notes].join("; "));
  return pass ? 0 : 1;
}

async function measure(chosen: Benchmark | LongTest, request: Request): Promise<number> {
  const { scale, selection } = request;
  if ("file" in chosen) {
    const measured = await runLongTest(chosen, say, scale);
    return report(chosen.name, LONG_TEST_TARGET, measured, request);
  }
  const conditions = await currentConditions();
  const measured = await chosen.measure(say, scale, selection);
  // The figures of some sizes are as good as those of a whole run. Those of less work are not.
  const isFullWork = scale === 1 && selection.repeats === undefined && selection.part?.count === 1;
  if (isFullWork) record(chosen.name, measured.figures ?? [], conditions, request.isWhole);
  return report(chosen.name, chosen.target, measured, request);
}

function readOptions() {
  try {
    return parseArgs({ options: OPTIONS, allowPositionals: true });
  } catch (error) {
    throw usage((error as Error).message);
  }
}

function usage(reason: string): ToolingError {
  return new ToolingError({
    code: "BENCHMARK_USAGE",
    thing: "the command line",
    place: "npm run benchmarks",
    reason,
  });
}
