// sim.view-change: the two tables of the timed simulator (node/sim/timed/README.md). One has the duration of view
// changes under faulty leaders, and the other the share of heights that need no view change without faults.

import type { RoundZeroCell } from "@timecoin/node/sim/timed/round-zero";
import type { Cell } from "@timecoin/node/sim/timed/view-change";
import { quantile } from "@timecoin/runtime/pure/quantile";
import { resultOf } from "../../tools/run-command.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { total } from "../comparison/total.ts";
import { atLeast, atMost, below, type Figure, figure } from "../figure.ts";

interface Tables {
  readonly viewChange: readonly Cell[];
  readonly roundZero: readonly RoundZeroCell[];
}

const MAX_DELAY_MS = 100;
const ADVERSARIES = ["silent", "equivocating", "withholding"] as const;

/** @param delays those of the view-change table. */
async function tablesOf(say: Say, flags: readonly string[], delays: string): Promise<Tables> {
  const args = ["node/sim/main.ts", "--mode", "timed", ...flags, "--json", "--table"];
  const cells = ["--placement", "drawn", "--delays", delays];
  const { viewChange } = await resultOf<Tables>([...args, "view-change", ...cells], say);
  const { roundZero } = await resultOf<Tables>([...args, "round-zero"], say);
  return { viewChange, roundZero };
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
  aliases: ["sim.round-zero"],
  target:
    "a silent, equivocating or withholding leader is replaced within 1 s of its last progress; without faults, 99.9 % of heights need no view change",
  what: "view changes of 4, 7, 15, 31 and 50 simulated validators, with one-way delays up to 100 ms",
  measure: async (say, scale) =>
    measurementOf(await tablesOf(say, ["--scale", `${scale}`], `2,50,${MAX_DELAY_MS}`)),
  async small(say) {
    const flags = ["--scale", "0.002", "--nodes", "4", "--delays", "50"];
    const tables = await tablesOf(say, flags, "50,500");
    const slow = longestFigure(tables.viewChange, "silent", 500);
    return { ...measurementOf(tables), control: { fault: "links of 500 ms", figure: slow } };
  },
};
