// chaos.compare: `time-cli chaos compare` with its defaults, on the shipped build against itself, and against a copy
// that really is slower. Every comparison makes its own runs.

import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Comparison } from "@timecoin/chaos/internal/compare/comparison";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { runProgram } from "../../tools/run-command.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { median } from "../comparison/median.ts";
import { atLeast, exactly, type Figure, figure, type Target, timed } from "../figure.ts";

const COMPARISONS = 10;
const LINK_DELAY_MS = 100;
/** Finality is a few messages in a row, so it grows by the same share as the time of each. */
const SEND_DELAY_MS = 34;

/** Validators in different regions. The second without faults has too few payments to be compared. */
const EXPERIMENT = `
baseline: 1s
load: {ratePerSecond: 25}
steps:
- name: far
  for: 4s
  faults: [{target: {all: true}, network: {delay: ${LINK_DELAY_MS}ms, direction: Egress}}]
`;

/** The bundler may number the variable. */
const SEND = /(channel\d*\.ws\.send)\(fragment,/g;

/** A copy of the build in which every message to a peer waits for a timer, as after a careless change to batch them. */
function slowerCopyOf(dist: string, folder: string): string {
  const copy = join(folder, "slower");
  cpSync(dist, copy, { recursive: true });
  writeFileSync(join(copy, "package.json"), '{"type": "module"}\n');
  const bundle = join(copy, "timed-bundle.js");
  const source = readFileSync(bundle, "utf8");
  if (source.match(SEND)?.length !== 1) throw new Error(`the bundle must match ${SEND} once`);
  const delayed = `setTimeout((...all) => $1(...all), ${SEND_DELAY_MS}, fragment,`;
  writeFileSync(bundle, source.replace(SEND, delayed));
  return copy;
}

interface Series {
  readonly equal: readonly Comparison[];
  readonly slower: readonly Comparison[];
}

/** The two kinds take turns, so that both meet the same machine. */
async function compareAll(say: Say, count: number, flags: readonly string[]): Promise<Series> {
  const dist = dirname(compiledDaemon());
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-compare-"));
  const file = join(folder.path, "far.yaml");
  writeFileSync(file, EXPERIMENT);
  const candidates = { equal: dist, slower: slowerCopyOf(dist, folder.path) };
  const series: Record<keyof Series, Comparison[]> = { equal: [], slower: [] };
  for (let turn = 1; turn <= count; turn++) {
    for (const kind of ["equal", "slower"] as const) {
      const builds = ["--baseline", dist, "--candidate", candidates[kind]];
      const out = ["--out", join(folder.path, `${kind}-${turn}`)];
      const command = ["--json", "chaos", "compare", file, "--devnet", ...builds, ...out, ...flags];
      const { stdout, stderr } = await runProgram(
        [join(dist, "time-cli.js"), ...command],
        () => undefined,
      );
      if (stdout === "") throw new Error(`the comparison has no verdict: ${stderr.slice(-2_000)}`);
      const comparison = JSON.parse(stdout) as Comparison;
      const { verdict, pairs, figures, reasons } = comparison;
      const changes = figures.map(
        (one) => `${one.changePercent} % (${one.rangePercent?.join(" to ")})`,
      );
      say(
        `${kind} ${turn}: ${[`${verdict} after ${pairs} pairs`, ...changes, ...reasons].join("; ")}`,
      );
      series[kind].push(comparison);
    }
  }
  return series;
}

const countOf = (
  all: readonly Comparison[],
  ...verdicts: readonly Comparison["verdict"][]
): number => all.filter(({ verdict }) => verdicts.includes(verdict)).length;

const ABOUT_30_PERCENT: Target = {
  relation: "within 5 points of ",
  limit: 30,
  holds: (percent) => Math.abs(percent - 30) <= 5,
};

const slowdownOf = (all: readonly Comparison[]): number =>
  median(
    all.flatMap(({ figures }) =>
      figures.flatMap(({ name, changePercent }) =>
        name === "median finality" ? (changePercent ?? []) : [],
      ),
    ),
  );

const alarmFigure = (equal: readonly Comparison[]): Figure =>
  figure("a build against itself: called worse", countOf(equal, "Worse"), exactly(0));

const foundFigure = (slower: readonly Comparison[]): Figure =>
  timed(
    "the slower build: called worse",
    countOf(slower, "Worse"),
    atLeast(Math.ceil(0.9 * slower.length)),
  );

function figuresOf({ equal, slower }: Series): readonly Figure[] {
  const decided = countOf(equal, "Worse", "NotWorse");
  return [
    figure("comparisons of each kind", equal.length, atLeast(1)),
    alarmFigure(equal),
    timed("a build against itself: decided", decided, atLeast(Math.ceil(0.8 * equal.length))),
    timed("the slower build: longer finality", slowdownOf(slower), ABOUT_30_PERCENT, "%"),
    foundFigure(slower),
    timed("pairs of runs, median", median([...equal, ...slower].map(({ pairs }) => pairs))),
  ];
}

export const CHAOS_COMPARE_BENCHMARK: Benchmark = {
  name: "chaos.compare",
  target:
    "of 10 comparisons, a build against itself is never called worse and is decided in 8; one with 30 % longer finality is called worse in 9",
  what: "time-cli chaos compare with its defaults, on four validators with 100 ms between them",
  measure: async (say, scale) => ({
    figures: figuresOf(await compareAll(say, Math.ceil(COMPARISONS * scale), [])),
  }),
  async small(say) {
    const series = await compareAll(say, 1, ["--pairs", "3"]);
    const control = { fault: "a build that is not slower", figure: foundFigure(series.equal) };
    return { figures: figuresOf(series), control };
  },
};
