// Statistics of consecutive blocks: how evenly they came, and how many took one round. Pure.

import { quantile } from "@timecoin/runtime/pure/quantile";

export interface BlockFacts {
  readonly height: number;
  readonly timeMs: number;
  readonly nTx: number;
  readonly certificate: { readonly round: number };
}

export interface BlockFigures {
  readonly count: number;
  /** Between two blocks. */
  readonly meanMs: number;
  readonly p99Ms: number;
  readonly longestMs: number;
  /** Share of the heights that were decided in their first round, 0 to 1. */
  readonly inFirstRound: number;
  readonly txPerSec: number;
}

/** Of at least two blocks that follow each other. */
export function blockFigures(blocks: readonly BlockFacts[]): BlockFigures {
  const times = blocks.map(({ timeMs }) => timeMs);
  const intervals = times.slice(1).map((timeMs, i) => timeMs - (times[i] ?? 0));
  if (intervals.length === 0) throw new Error("there are no two blocks to measure between");
  const allMs = intervals.reduce((sum, each) => sum + each, 0);
  // Those of the first block were sent before the measurement began.
  const txs = blocks.slice(1).reduce((sum, { nTx }) => sum + nTx, 0);
  return {
    count: blocks.length,
    meanMs: allMs / intervals.length,
    p99Ms: quantile(intervals, 0.99),
    longestMs: quantile(intervals, 1),
    inFirstRound:
      blocks.filter(({ certificate }) => certificate.round === 0).length / blocks.length,
    txPerSec: txs / (allMs / 1_000),
  };
}

/** The time from the block before `height` to that block. */
export interface Gap {
  readonly height: number;
  readonly fromMs: number;
  readonly toMs: number;
}

/** The gaps above a limit, the longest first. If there is none, only the longest gap. */
export function longGaps(blocks: readonly BlockFacts[], limitMs: number): readonly Gap[] {
  const lengthOf = ({ fromMs, toMs }: Gap): number => toMs - fromMs;
  return blocks
    .slice(1)
    .map(({ height, timeMs }, i) => ({ height, fromMs: blocks[i]?.timeMs ?? 0, toMs: timeMs }))
    .toSorted((a, b) => lengthOf(b) - lengthOf(a))
    .filter((gap, rank) => rank === 0 || lengthOf(gap) > limitMs);
}
