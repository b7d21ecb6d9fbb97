// The cells of the timed runs as whole tables, and as markdown.

import { measuredCosts } from "./costs.ts";
import {
  ROUND_ZERO_DELAYS_MS,
  ROUND_ZERO_SIZES,
  type RoundZeroCell,
  roundZeroCell,
} from "./round-zero.ts";
import type { Adversary, AdversaryPlace } from "./run.ts";
import {
  type Cell,
  VIEW_CHANGE_DELAYS_MS,
  VIEW_CHANGE_SIZES,
  viewChangeCell,
} from "./view-change.ts";

export interface TableOptions {
  /** 1 gives the number of runs that the benchmark targets assume. */
  readonly scale: number;
  readonly say: (line: string) => void;
  /** Sizes, delays or a placement that replace the table's own. */
  readonly sizes?: readonly number[] | undefined;
  readonly delaysMs?: readonly number[] | undefined;
  readonly placement?: AdversaryPlace | undefined;
}

interface Row {
  readonly adversary: Adversary;
  readonly placement: AdversaryPlace;
  /** The number of runs, with the seeds from 1 on, and the heights of each. */
  readonly runs: number;
  readonly heights: number;
}

/**
 * Rows of the view-change table: who misbehaves, and where the f are in the order of leaders. Silent ones are skipped
 * from their second failure on, so one run shows each of them about twice; equivocating ones are out after the first
 * height that one of them leads, which ends the run.
 */
const ROWS: readonly Row[] = [
  { adversary: "silent", placement: "drawn", runs: 40, heights: 30 },
  { adversary: "silent", placement: "row", runs: 40, heights: 30 },
  { adversary: "equivocating", placement: "drawn", runs: 120, heights: 20 },
  { adversary: "withholding", placement: "drawn", runs: 40, heights: 30 },
];

/** The cost of a run grows with n², so sets of more than seven get fewer runs. */
const shareOfRuns = (nodes: number): number => Math.min(1, (7 / nodes) ** 2);

/**
 * With up to four validators two late frames lose a round, at a few of 10,000 heights. A cell of 1,000 heights could
 * miss the benchmark of 99.9 % by chance.
 */
const roundZeroHeights = (nodes: number): number => (nodes <= 4 ? 10_000 : 1_000);

/** The cells of the view-change table, each reported as it completes. */
export function viewChangeTable(options: TableOptions): readonly Cell[] {
  const { scale, sizes = VIEW_CHANGE_SIZES, delaysMs = VIEW_CHANGE_DELAYS_MS } = options;
  const { costs } = measuredCosts();
  const rows = ROWS.filter(({ placement }) => placement === (options.placement ?? placement));
  return rows.flatMap(({ runs, ...row }) =>
    sizes.flatMap((nodes) => {
      const scaled = Math.ceil(runs * scale * shareOfRuns(nodes));
      const seeds = Array.from({ length: scaled }, (_, i) => i + 1);
      return delaysMs.map((delayMs) =>
        reported(options, viewChangeCell({ ...row, nodes, costs, seeds, delayMs })),
      );
    }),
  );
}

/** The cells of the round-zero table, each reported as it completes. */
export function roundZeroTable(options: TableOptions): readonly RoundZeroCell[] {
  const { scale, sizes = ROUND_ZERO_SIZES, delaysMs = ROUND_ZERO_DELAYS_MS } = options;
  const { costs } = measuredCosts();
  return sizes.flatMap((nodes) => {
    const heights = Math.ceil(roundZeroHeights(nodes) * scale);
    return delaysMs.map((delayMs) =>
      reported(options, roundZeroCell({ nodes, delayMs, costs, heights, seed: 1 })),
    );
  });
}

function reported<T>({ say }: TableOptions, cell: T): T {
  say(JSON.stringify(cell));
  return cell;
}

export const markdownRow = (...cells: readonly (string | number)[]): string =>
  `| ${cells.join(" | ")} |`;

const rowName = ({ adversary, placement }: Cell): string =>
  `${adversary}${placement === "row" ? ", one after the other" : ""}`;

/** The cells of each row, in the order in which they came. */
const rowsOf = <T>(cells: readonly T[], nameOf: (cell: T) => string) => [
  ...Map.groupBy(cells, nameOf),
];

function head(cells: readonly { readonly delayMs: number }[], ...first: string[]): string[] {
  const names = [...first, ...new Set(cells.map(({ delayMs }) => `δ = ${delayMs} ms`))];
  return [markdownRow(...names), markdownRow(...names.map(() => "---"))];
}

/** p50 / p99 / max in ms of the adversary's rounds; under them honest leaders' rounds and the worst height. */
export function viewChangeMarkdown(cells: readonly Cell[]): string {
  const row = markdownRow;
  const nameOf = (cell: Cell) => `n = ${cell.nodes}, f = ${cell.faulty} ${rowName(cell)}`;
  const body = rowsOf(cells, nameOf).flatMap(([who, chosen]) => [
    row(who, "p50 / p99 / max", ...chosen.map((c) => `${c.p50Ms} / ${c.p99Ms} / ${c.maxMs}`)),
    row("", "of view changes", ...chosen.map((c) => c.viewChanges)),
    row("", "honest leader's rounds: max", ...chosen.map((c) => c.honestLedMaxMs || "none")),
    row(
      "",
      "worst height: rounds, ms",
      ...chosen.map((c) => `${c.worstRounds}, ${c.worstHeightMs}`),
    ),
  ]);
  return [...head(cells, "leaders", ""), ...body].join("\n");
}

/** Share of heights in round 0, and the median time of a height. */
export function roundZeroMarkdown(cells: readonly RoundZeroCell[]): string {
  const body = rowsOf(cells, ({ nodes }) => `${nodes}`).map(([nodes, chosen]) =>
    markdownRow(nodes, ...chosen.map((c) => `${(100 * c.share).toFixed(2)} %, ${c.p50Ms} ms`)),
  );
  return [...head(cells, "n"), ...body].join("\n");
}
