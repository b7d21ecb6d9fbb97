// sim.view-change: the two tables of the timed simulator (node/sim/timed/README.md). One has the duration of view
// changes under faulty leaders, and the other the share of heights that need no view change without faults.

import { availableParallelism } from "node:os";
import { ROUND_ZERO_SIZES, type RoundZeroCell } from "@timecoin/node/sim/timed/round-zero";
import { type Cell, VIEW_CHANGE_SIZES } from "@timecoin/node/sim/timed/view-change";
import { quantile } from "@timecoin/runtime/pure/quantile";
import { resultOf } from "../../../tools/programs/run-command.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { total } from "../comparison/total.ts";
import { atLeast, atMost, below, type Figure, figure } from "../figure.ts";
import { inParallel } from "../in-parallel.ts";

interface Tables {
  readonly viewChange: readonly Cell[];
  readonly roundZero: readonly RoundZeroCell[];
}

const MAX_DELAY_MS = 100;
const ADVERSARIES = ["silent", "equivocating", "withholding"] as const;

const viewChangeRun = (nodes: number, delays: string): readonly string[] => [
  "--table=view-change",
  "--placement=drawn",
  `--nodes=${nodes}`,
  `--delays=${delays}`,
];
const roundZeroRun = (nodes: number): readonly string[] => [
  "--table=round-zero",
  `--nodes=${nodes}`,
];

/** The longest runs come first, so that all cores stay busy. */
const RUNS = [
  ...ROUND_ZERO_SIZES.toReversed().map(roundZeroRun),
  ...VIEW_CHANGE_SIZES.toReversed().map((nodes) => viewChangeRun(nodes, `2,50,${MAX_DELAY_MS}`)),
];

async function tablesOf(say: Say, scale: number): Promise<Tables> {
  const args = ["node/sim/main.ts", "--mode", "timed", "--scale", `${scale}`, "--json"];
  const parts = await inParallel(RUNS, availableParallelism(), (flags) =>
    resultOf<Partial<Tables>>([...args, ...flags], say),
  );
  const rowOf = ({ adversary }: Cell): number => ADVERSARIES.findIndex((one) => one === adversary);
  return {
    viewChange: parts
      .flatMap(({ viewChange = [] }) => viewChange)
      .toSorted((a, b) => rowOf(a) - rowOf(b) || a.nodes - b.nodes),
    roundZero: parts
      .flatMap(({ roundZero = [] }) => roundZero)
      .toSorted((a, b) => a.nodes - b.nodes),
  };
}

/** The longest view change under one adversary, up to a one-way delay. */
function longestFigure(cells: readonly Cell[], adversary: string, delayMs: number): Figure {
  const timesMs = cells
    .filter((cell) => cell.adversary === adversary && cell.delayMs <= delayMs)
    .flatMap(({ viewChanges, maxMs }) => (viewChanges > 0 ? maxMs : []));
  return figure(`longest, ${adversary} leader`, quantile(timesMs, 1), below(1_000), "ms");
}

function measurementOf({ viewChange, roundZero }: Tables): Measurement {
  const failedShares = roundZero.map(
    (cell) => (100 * (cell.heights - cell.inRoundZero)) / cell.heights,
  );
  return {
    figures: [
      figure("view changes", total(viewChange.map((cell) => cell.viewChanges)), atLeast(1)),
      ...ADVERSARIES.map((adversary) => longestFigure(viewChange, adversary, MAX_DELAY_MS)),
      figure("heights with one, without faults", quantile(failedShares, 1), atMost(0.1), "%"),
    ],
    tables: { viewChange, roundZero },
  };
}

export const VIEW_CHANGE_BENCHMARK: Benchmark = {
  name: "sim.view-change",
  target:
    "a silent, equivocating or withholding leader is replaced within 1 s of its last progress; without faults, 99.9 % of heights need no view change",
  what: "view changes of 4, 7, 15, 31 and 50 simulated validators, with one-way delays up to 100 ms",
  measure: async (say, scale) => measurementOf(await tablesOf(say, scale)),
};
