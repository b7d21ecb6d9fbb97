// Runs two builds in pairs until the comparison is decided. The order within a pair alternates, so that neither a drift
// of the machine nor a warm cache favours one build.

import { type Comparison, type ComparisonOptions, comparisonOf } from "./comparison.ts";
import { newDefectsOf } from "./failures.ts";
import { hasSpeedFigure } from "./figures.ts";
import { looksOf } from "./method.ts";
import { type Run, runDirectory, SIDES, type Side } from "./run.ts";

export interface PairOptions extends ComparisonOptions {
  readonly maxPairs: number;
  /** Undefined if the user has stopped the comparison. Pairs count from 1. */
  readonly run: (side: Side, pair: number) => Promise<Run | undefined>;
}

export async function runPairs({ maxPairs, run, ...options }: PairOptions): Promise<Comparison> {
  const runs: Record<Side, Run[]> = { baseline: [], candidate: [] };
  for (let pair = 1; pair <= maxPairs; pair++) {
    for (const side of pair % 2 === 1 ? SIDES : SIDES.toReversed()) {
      const finished = await run(side, pair);
      if (finished === undefined) return comparisonOf(runs, { ...options, isStopped: true });
      const hasReport = finished.periods.length > 0;
      const page = hasReport ? `${runDirectory(side, pair)}/report.html` : undefined;
      runs[side].push({ ...finished, page });
    }
    if (newDefectsOf(runs).length > 0) break;
    if (!looksOf(maxPairs).includes(pair)) continue;
    const { verdict, figures, pairs } = comparisonOf(runs, options);
    // More runs cannot help an experiment that yields no figure of speed.
    if (verdict !== "TooNoisy" || !hasSpeedFigure(figures) || pairs === 0) break;
  }
  return comparisonOf(runs, options);
}
