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

async function tablesOf(say: Say, flags: readonly string[]): Promise<Tables> {
  const args = ["node/sim/main.ts", "--mode", "timed", ...flags, "--json", "--table"];
  const { viewChange } = await resultOf<Tables>([...args, "view-change"], say);
  const { roundZero } = await resultOf<Tables>([...args, "round-zero"], say);
  return { viewChange, roundZero };
}

/** The worst cell of one adversary, up to a one-way delay. Faulty leaders in a row have no target. */
function worstMs(
  cells: readonly Cell[],
  adversary: string,
  delayMs: number,
  of: "p99Ms" | "maxMs",
) {
  const chosen = cells.filter(
    (cell) => cell.adversary === adversary && cell.placement === "drawn" && cell.delayMs <= delayMs,
  );
  return quantile(
    chosen.map((cell) => cell[of]),
    1,
  );
}

const silentFigure = (ms: number): Figure =>
  figure("longest, silent leader, 100 ms links", ms, below(1_000), "ms");

function measurementOf({ viewChange, roundZero }: Tables): Measurement {
  const equivocating = (delayMs: number, of: "p99Ms" | "maxMs"): number =>
    worstMs(viewChange, "equivocating", delayMs, of);
  const failedShares = roundZero.map(
    (cell) => (100 * (cell.heights - cell.inRoundZero)) / cell.heights,
  );
  return {
    figures: [
      figure("view changes", total(viewChange.map((cell) => cell.viewChanges)), atLeast(1)),
      silentFigure(worstMs(viewChange, "silent", 100, "maxMs")),
      figure(
        "longest, equivocating leader, 50 ms links",
        equivocating(50, "maxMs"),
        below(600),
        "ms",
      ),
      figure(
        "longest, equivocating leader, 100 ms links",
        equivocating(100, "maxMs"),
        below(1_300),
        "ms",
      ),
      figure(
        "p99, equivocating leader, 100 ms links",
        equivocating(100, "p99Ms"),
        below(1_000),
        "ms",
      ),
      figure("heights with one, without faults", quantile(failedShares, 1), atMost(0.1), "%"),
    ],
    tables: { viewChange, roundZero },
  };
}

export const VIEW_CHANGE_BENCHMARK: Benchmark = {
  name: "sim.view-change",
  aliases: ["sim.round-zero"],
  target: "about a second on links of 100 ms; without faults, 99.9 % of heights need none",
  what: "view changes of 3 to 31 simulated validators, with one-way delays up to 500 ms",
  measure: async (say, scale) => measurementOf(await tablesOf(say, ["--scale", `${scale}`])),
  async small(say) {
    const cells = ["--nodes", "4", "--delays", "50,500", "--placement", "drawn"];
    const tables = await tablesOf(say, ["--scale", "0.002", ...cells]);
    const slow = silentFigure(worstMs(tables.viewChange, "silent", 500, "maxMs"));
    return { ...measurementOf(tables), control: { fault: "links of 500 ms", figure: slow } };
  },
};
