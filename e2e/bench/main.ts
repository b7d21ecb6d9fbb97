// `npm run benchmarks -- NAME [--json] [--scale 0.01]` measures one benchmark and ends with its verdict, or several
// in turn; `-- list` names them all. It is the one place that judges figures. A part of a benchmark never passes.
// With --json the last line is {"name", "figure", "bar", "pass", "detail", "tables", "figures"} on standard output, and
// progress goes to standard error. Exit code 0 if the benchmark holds, 1 if not, 2 for a wrong name.

import { parseArgs } from "node:util";
import { ToolingError } from "../tools/coded-error.ts";
import { reportFailure } from "../tools/command-line.ts";
import { fromRoot } from "../tools/network/product-images.ts";
import { ALL_BENCHMARKS } from "./all-benchmarks.ts";
import type { Measurement, Say, Selection } from "./benchmark.ts";
import { describeFigure, type Figure } from "./figure.ts";
import { LONG_TEST_TARGET, LONG_TESTS, runLongTest } from "./long-tests.ts";
import {
  BENCHMARKS_AND_LONG_FORMS,
  CONSENSUS_NAMES,
  type Resolved,
  resolveName,
  SUCCESSORS,
} from "./names.ts";
import { prepareRecord, record } from "./record/record.ts";
import { CLUSTER_ENV, deleteBenchmarkClusters } from "./release/clusters.ts";
import { RELEASE_CHECKS } from "./release/plan.ts";
import { type ChecksOptions, listChecks, runChecks } from "./release/run-checks.ts";
import { runSmallForms } from "./small-form.ts";

interface Request {
  readonly scale: number;
  readonly selection: Selection;
  readonly isWhole: boolean;
  readonly isTry: boolean;
  readonly isJson: boolean;
}

const OPTIONS = {
  json: { type: "boolean", default: false },
  small: { type: "boolean", default: false },
  release: { type: "boolean", default: false },
  try: { type: "boolean", default: false },
  consensus: { type: "boolean", default: false },
  scale: { type: "string", default: "1" },
  validators: { type: "string" },
  repeats: { type: "string" },
  part: { type: "string" },
  help: { type: "boolean", short: "h", default: false },
} as const;

const HELP = `npm run benchmarks -- NAME... [--scale 0.01] [--json]   measure and record one benchmark, or several in turn
npm run benchmarks -- --small [NAME...]                 run the small forms, of all benchmarks if none is named
npm run benchmarks -- list                              name them all
npm run release:checks -- [NAME...]                     run the release checks that have not passed on this code
npm run release:checks -- list                          show their state and expected time

  --release         the same as npm run release:checks; its only option is --json
  --small           prove that a benchmark runs and can fail; it judges no speed, and records nothing
  --try             a whole run that records nothing
  --scale N         only this share of the work, above 0 and at most 1; below 1 it never passes
  --json            the result as one line of JSON on standard output
  --consensus       without a NAME: the benchmarks of consensus
  --validators N,M  only these sizes: perf.*, net.faults, net.overhead, stress.fifty, consensus.processes
  --repeats N       N runs: perf.*, sync.thousand, devnet.hundred, stress.fifty
  --part K/N        the Kth of N parts. With --small: of the benchmarks; safety: of the seeds;
                    chain.rules-upgrade: 1/3 on kind, 2/3 simulated, 3/3 from 0.2.0 on loopback;
                    chaos.experiments: 1/5 latency, 2/5 crashes, 3/5 load, 4/5 random, 5/5 Byzantine;
                    cluster.restore: 1/4 with volumes, 2/4 from files, 3/4 without volumes, 4/4 version 0.1.0

A whole run updates docs/benchmarks/figures.json and its pages. --validators updates the figures that name those sizes.
Exit code 0 if the benchmark holds, 1 if not, 2 for a wrong command line.`;

const say: Say = (line) => console.error(line);

process.exitCode = await main().catch(reportFailure);

async function main(): Promise<number> {
  const { values, positionals } = readOptions();
  if (values.help) return help();
  const scale = Number(values.scale);
  if (!(scale > 0 && scale <= 1)) {
    throw usage(`--scale is above 0 and at most 1, not "${values.scale}"`);
  }
  const names = values.consensus && positionals.length === 0 ? CONSENSUS_NAMES : positionals;
  const selection = selectionOf(values);
  const { validators, repeats, part } = selection;
  const isFullSize = scale === 1 && (validators ?? repeats) === undefined;
  const isWhole = isFullSize && part?.count === 1;
  if (values.release && (!isWhole || values.small || values.try || values.consensus))
    throw usage("the release checks take no option but --json");
  if (values.release) return await runRelease(names, values.json);
  if (values.small && !isFullSize)
    throw usage("--small takes no --scale, --validators or --repeats");
  if (values.small) return await runSmall(names, selection, values.json);
  if (names.length === 0 && (values.try || !isFullSize)) throw usage("it names no benchmark");
  if (names.length <= 1 && (names[0] ?? "list") === "list") return list();
  // A wrong name fails before the first benchmark starts.
  for (const name of names) find(name);
  const request = { scale, selection, isWhole, isTry: values.try, isJson: values.json };
  const codes: number[] = [];
  for (const name of names) codes.push(await measure(name, request).catch(reportFailure));
  return Math.max(...codes);
}

async function runRelease(words: readonly string[], isJson: boolean): Promise<number> {
  const names = new Set(words);
  const isList = names.delete("list");
  const named = [...names].map((name) => {
    const check = RELEASE_CHECKS.find((one) => one.name === name);
    if (check !== undefined) return check;
    throw usage(`"${name}" is not a release check; \`npm run release:checks -- list\` names them`);
  });
  const options: ChecksOptions = {
    checks: named.length === 0 ? RELEASE_CHECKS : named,
    root: fromRoot(),
    program: import.meta.filename,
    env: CLUSTER_ENV,
    cleanUp: deleteBenchmarkClusters,
    isJson,
  };
  if (!isList) return await runChecks(options);
  listChecks(options);
  return 0;
}

function runSmall(names: readonly string[], { part }: Selection, isJson: boolean): Promise<number> {
  const named = names.flatMap(find).map(({ runs }) => runs);
  const { number = 1, count = 1 } = part ?? {};
  const chosen = names.length === 0 ? BENCHMARKS_AND_LONG_FORMS : [...new Set(named)];
  const ofPart = chosen.filter((_, index) => index % count === number - 1);
  if (ofPart.length === 0) throw usage(`part ${number} of ${count} has no benchmark`);
  return runSmallForms(ofPart, say, isJson);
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
  for (const { name, longForms = [] } of ALL_BENCHMARKS)
    for (const form of longForms) print(form.name, `runs a long form of ${name}: ${form.what}`);
  for (const [name, successors] of SUCCESSORS) print(name, `runs ${successors.join(" and ")}`);
  for (const { name, aliases = [] } of BENCHMARKS_AND_LONG_FORMS)
    for (const alias of aliases) print(alias, `runs ${name}`);
  for (const { name, file } of LONG_TESTS) print(name, `runs the long form of ${file}`);
  return 0;
}

function find(name: string): readonly Resolved[] {
  const found = resolveName(name);
  if (found.length === 0) throw usage(`there is no benchmark "${name}"`);
  return found;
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

/** Runs an alias, a long form or a former name. It prints one result, even if the name has several successors. */
async function runUnrecorded(typed: string, request: Request): Promise<number> {
  const { scale, selection } = request;
  const parts = find(typed);
  const target = parts
    .map(({ runs }) => ("file" in runs ? LONG_TEST_TARGET : runs.target))
    .join(". Then ");
  const figures: Figure[] = [];
  for (const { name, runs } of parts) {
    if (typed !== runs.name)
      say(`${typed} runs ${runs.name} or a part of it, and records nothing.`);
    const measured = await ("file" in runs
      ? runLongTest(runs, say, scale)
      : runs.measure(say, scale, { ...selection, name }));
    if (parts.length === 1) return report(typed, target, measured, request);
    figures.push(...measured.figures.map((one) => ({ ...one, name: `${name}: ${one.name}` })));
  }
  return report(typed, target, { figures }, request);
}

async function measure(name: string, request: Request): Promise<number> {
  const { scale, selection, isWhole, isTry } = request;
  const chosen = ALL_BENCHMARKS.find((one) => one.name === name);
  if (chosen === undefined) return await runUnrecorded(name, request);
  const isFullWork = scale === 1 && selection.repeats === undefined && selection.part?.count === 1;
  const conditions = isFullWork && !isTry && (await prepareRecord());
  const measured = await chosen.measure(say, scale, { ...selection, name });
  const code = report(name, chosen.target, measured, request);
  if (!conditions) return code;
  // Of a run of some sizes, the figures that name their size are as good as those of a whole run.
  const ofSizes = new RegExp(`\\b(${selection.validators?.join("|")}) validators`);
  const figures = measured.figures.filter((one) => isWhole || ofSizes.test(one.name));
  await record(chosen, { ...conditions, isWhole }, { ...measured, figures });
  return code;
}

function readOptions() {
  const kept = ["try", "small", "release", "scale"].find(
    (name) => `npm_config_${name}` in process.env,
  );
  if (kept !== undefined)
    throw usage(`npm has taken --${kept} for itself: put -- before the options`);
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
    place: process.argv.includes("--release") ? "npm run release:checks" : "npm run benchmarks",
    reason,
  });
}
