// `npm run benchmarks -- NAME [--json] [--scale 0.01]` measures one benchmark and ends with its verdict, or several
// in turn; `-- list` names them all. A scale below 1 is a quick try of a long benchmark, and never passes.
// With --json the last line is {"name", "figure", "bar", "pass", "detail", "tables"} on standard output, and
// what it does goes to standard error. Exit code 0 if the benchmark holds, 1 if not, 2 for a wrong name.

import { parseArgs } from "node:util";
import { formatFailure, ToolingError } from "../tools/coded-error.ts";
import { ALL_BENCHMARKS } from "./all-benchmarks.ts";
import type { Benchmark, Selection } from "./benchmark.ts";

const OPTIONS = {
  json: { type: "boolean", default: false },
  scale: { type: "string", default: "1" },
  validators: { type: "string" },
  repeats: { type: "string" },
  part: { type: "string" },
  help: { type: "boolean", short: "h", default: false },
} as const;

const HELP = `npm run benchmarks -- NAME... [--scale 0.01] [--json]   measure one benchmark, or several in turn
npm run benchmarks -- list                              name them all

  --scale N         a quick try with a part of the work, above 0 and at most 1; it never passes
  --json            the result as one line of JSON on standard output
  --validators N,M  perf.throughput, perf.overload, perf.finality, perf.cpu, ops.log-level: only these sizes
  --repeats N       the same and sync.thousand: so many runs instead of 3
  --part K/N        safety: the Kth of N equal parts of the seeds; chain.rules-upgrade: 1/2 on kind, 2/2 simulated;
                    cluster.restore: 1/4 with volumes, 2/4 from files, 3/4 without volumes, 4/4 version 0.1.0

Exit code 0 if the benchmark holds, 1 if not, 2 for a wrong command line.`;

process.exitCode = await main();

async function main(): Promise<number> {
  try {
    const { values, positionals } = readOptions();
    if (values.help) return help();
    const [name = "list"] = positionals;
    const scale = Number(values.scale);
    if (!(scale > 0 && scale <= 1)) {
      throw usage(`--scale is above 0 and at most 1, not "${values.scale}"`);
    }
    if (name === "list") return list();
    const selection = selectionOf(values);
    const chosen = positionals.map((wanted) => {
      const found = ALL_BENCHMARKS.find((benchmark) => benchmark.name === wanted);
      if (found === undefined) throw usage(`there is no benchmark "${wanted}"`);
      return found;
    });
    const codes: number[] = [];
    for (const one of chosen) codes.push(await measure(one, scale, selection, values.json));
    return Math.max(...codes);
  } catch (error) {
    console.error(formatFailure(error));
    return error instanceof ToolingError && error.code === "BENCHMARK_USAGE" ? 2 : 1;
  }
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
  for (const { name, target, what } of ALL_BENCHMARKS) {
    console.log(`${name.padEnd(width)}  ${what}\n${" ".repeat(width)}  must be: ${target}`);
  }
  return 0;
}

async function measure(
  chosen: Benchmark,
  scale: number,
  selection: Selection,
  isJson: boolean,
): Promise<number> {
  const { name, target } = chosen;
  const say = (line: string): void => console.error(line);
  const { figure, pass, detail, tables } = await chosen.measure(say, scale, selection);
  if (isJson) console.log(JSON.stringify({ name, figure, bar: target, pass, detail, tables }));
  else console.log(`${pass ? "holds" : "FAILS"}: ${name} ${figure} (must be ${target}); ${detail}`);
  return pass ? 0 : 1;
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
