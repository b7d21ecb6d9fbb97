// `npm run benchmarks -- NAME [--json] [--scale 0.01]` measures one benchmark and ends with its verdict, or several
// in turn; `-- list` names them all. It is the one place that judges figures. A part of a benchmark never passes.
// With --json the last line is {"name", "figure", "bar", "pass", "detail", "tables", "figures"} on standard output, and
// progress goes to standard error. Exit code 0 if the benchmark holds, 1 if not, 2 for a wrong name.

import { wholeNumber } from "@timecoin/runtime/whole-number";
import { createCommand, listOf, reportFailure } from "../../tools/programs/command-line.ts";
import { ALL_BENCHMARKS } from "./all-benchmarks.ts";
import type { Benchmark, Measurement, Say, Selection } from "./benchmark.ts";
import { describeFigure } from "./figure.ts";
import { NAMED_TEST_TARGET, NAMED_TESTS, runNamedTest } from "./named-tests.ts";
import { prepareRecord, record } from "./record/record.ts";

interface Request {
  readonly scale: number;
  readonly selection: Selection;
  readonly isWhole: boolean;
  readonly isTry: boolean;
  readonly isJson: boolean;
}

interface Options extends Selection {
  readonly scale: number;
  readonly try: boolean;
  readonly json: boolean;
}

const positive = wholeNumber(1, 2 ** 32);
const command = createCommand("npm run benchmarks --")
  .description(
    "Measures benchmarks in turn. A whole run updates docs/benchmarks/figures.json and its pages. --validators updates the figures that name those sizes. Exit code 0 if the benchmark holds, 1 if not, 2 for a wrong command line.",
  )
  .argument("[names...]", "the benchmarks; `list` names them all")
  .option("--try", "a whole run that records nothing", false)
  .option(
    "--scale <share>",
    "only this share of the work, above 0 and at most 1; below 1 it never passes",
    Number,
    1,
  )
  .option("--json", "the result as one line of JSON on standard output", false)
  .option(
    "--validators <n,m>",
    "only these sizes: perf.*, net.faults, net.overhead, stress.fifty, consensus.processes",
    listOf(positive),
  )
  .option(
    "--repeats <count>",
    "so many runs: perf.*, sync.thousand, devnet.hundred, stress.fifty, sdk.one-key",
    positive,
  )
  .option(
    "--beside <commit>",
    "perf.builds: compare the working tree with this commit, and record nothing",
  )
  .option("--seed <number>", "operator.recovery: the first seed (1)", positive)
  .option(
    "--part <k/n>",
    "the Kth of N parts. safety: of the seeds; chain.rules-upgrade: 1/3 daemons, 2/3 on kind, 3/3 simulated; chaos.experiments: 1/5 latency, 2/5 crashes, 3/5 load, 4/5 random, 5/5 Byzantine",
    parsePart,
  );

const say: Say = (line) => console.error(line);

process.exitCode = await main().catch(reportFailure);

async function main(): Promise<number> {
  const kept = ["try", "scale"].find((name) => `npm_config_${name}` in process.env);
  if (kept !== undefined)
    command.error(`npm has taken --${kept} for itself: put -- before the options`);
  const options = command.parse().opts<Options>();
  const names = command.args;
  const { scale, validators, repeats, beside, seed, part = { number: 1, count: 1 } } = options;
  if (!(scale > 0 && scale <= 1)) command.error("--scale is above 0 and at most 1");
  const isFullSize = scale === 1 && (validators ?? repeats) === undefined;
  const isWhole = isFullSize && part.count === 1;
  if (names.length === 0 && (options.try || !isFullSize)) command.error("it names no benchmark");
  if (names.length <= 1 && (names[0] ?? "list") === "list") return list();
  // A wrong name fails before the first benchmark starts.
  const unknown = names.find((name) => findBenchmark(name) === undefined && !NAMED_TESTS.has(name));
  if (unknown !== undefined)
    command.error(`there is no benchmark "${unknown}"; \`list\` names them all`);
  const request = {
    scale,
    selection: { validators, repeats, part, beside, seed },
    isWhole,
    isTry: options.try || beside !== undefined,
    isJson: options.json,
  };
  const codes: number[] = [];
  for (const name of names) codes.push(await measure(name, request).catch(reportFailure));
  return Math.max(...codes);
}

function parsePart(text: string): Selection["part"] {
  const [number = 1, count = 0, ...rest] = text.split("/").map(positive);
  if (number > count || rest.length > 0)
    command.error(`--part is K/N with K at most N, not "${text}"`);
  return { number, count };
}

/** Targets are sentences of any length, so each gets its own line. */
function list(): number {
  const width = Math.max(...ALL_BENCHMARKS.map(({ name }) => name.length));
  const print = (name: string, text: string): void => console.log(`${name.padEnd(width)}  ${text}`);
  for (const { name, target, what } of ALL_BENCHMARKS) {
    print(name, what);
    print("", `must be: ${target}`);
  }
  console.log("\nTests in e2e that also run by a name:");
  for (const [name, files] of NAMED_TESTS) print(name, files.join(", "));
  return 0;
}

function findBenchmark(name: string): Benchmark | undefined {
  return ALL_BENCHMARKS.find((one) => one.name === name);
}

/** Prints a result, and returns its exit code. */
function report(
  name: string,
  target: string,
  measured: Measurement,
  { isJson, isWhole }: Request,
): number {
  const { figures, detail = "", tables } = measured;
  const figure = figures.map(describeFigure).join("; ");
  const isMet = figures.length > 0 && figures.every((one) => one.isMet);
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

async function measure(name: string, request: Request): Promise<number> {
  const { scale, selection, isWhole, isTry } = request;
  const chosen = findBenchmark(name);
  if (chosen === undefined)
    return report(name, NAMED_TEST_TARGET, runNamedTest(name, scale, selection), request);
  const isFullWork = scale === 1 && selection.repeats === undefined && selection.part?.count === 1;
  const conditions = isFullWork && !isTry && (await prepareRecord());
  const measured = await chosen.measure(say, scale, selection);
  const code = report(name, chosen.target, measured, request);
  if (!conditions) return code;
  // Of a run of some sizes, the figures that name their size are as good as those of a whole run.
  const ofSizes = new RegExp(`\\b(${selection.validators?.join("|")}) validators`);
  const figures = measured.figures.filter((one) => isWhole || ofSizes.test(one.name));
  await record(chosen, { ...conditions, isWhole }, { ...measured, figures });
  return code;
}
