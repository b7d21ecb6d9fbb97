// The statistics of a comparison (docs/design/experiments.md#comparisons). A run is one sample: the payments of a run
// share its blocks and its machine's state, so they are not independent. Pure.

import { studentT } from "./student-t.ts";

export type Result = "NotWorse" | "Worse" | "TooNoisy";

/** A comparison is judged at most this often, and each look gets an equal part of the risk of 5 %. */
const LOOKS = 3;
const RISK_PER_LOOK = 0.05 / LOOKS;
/** Fewer pairs say too little about the noise. */
export const MIN_PAIRS = 3;
const FIRST_LOOK_PAIRS = 4;
/** A few rounded figures can be equal by chance, which does not prove that there is no noise. */
const MIN_DEVIATION = 0.01;

/** After how many pairs a comparison is judged. Early looks follow an even number, so each build was first equally often. */
export function looksOf(maxPairs: number): readonly number[] {
  const looks = Array.from({ length: LOOKS }, (_, index) => {
    const even = 2 * Math.ceil((maxPairs * (index + 1)) / LOOKS / 2);
    return Math.min(maxPairs, Math.max(FIRST_LOOK_PAIRS, even));
  });
  return [...new Set(looks)];
}

export const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

export interface Bounds {
  readonly least: number;
  readonly most: number;
}

/**
 * Confidence bounds of the mean of `losses`: the logarithms of how many times worse the candidate was in each pair. Any
 * one figure can make the verdict Worse, so the lower bounds of all figures share the risk. NotWorse needs every upper
 * bound, so each of those has the whole risk.
 */
export function boundsOf(losses: readonly number[], figures: number): Bounds | undefined {
  const { length } = losses;
  if (length < MIN_PAIRS) return undefined;
  const mean = meanOf(losses);
  const variance = (meanOf(losses.map((loss) => (loss - mean) ** 2)) * length) / (length - 1);
  const error = Math.max(MIN_DEVIATION, Math.sqrt(variance)) / Math.sqrt(length);
  return {
    least: mean - studentT(RISK_PER_LOOK / figures, length - 1) * error,
    most: mean + studentT(RISK_PER_LOOK, length - 1) * error,
  };
}

export interface FailureCount {
  readonly failed: number;
  readonly runs: number;
}

function choose(all: number, some: number): number {
  let ways = 1;
  for (let taken = 1; taken <= some; taken++) ways *= (all - some + taken) / taken;
  return some > all ? 0 : ways;
}

/** Fisher's exact test: chance alone would rarely put this share of all failures on the candidate's side. */
export function failsMoreOften(baseline: FailureCount, candidate: FailureCount): boolean {
  const failed = baseline.failed + candidate.failed;
  let ways = 0;
  for (let own = candidate.failed; own <= failed; own++)
    ways += choose(candidate.runs, own) * choose(baseline.runs, failed - own);
  return ways / choose(baseline.runs + candidate.runs, failed) <= RISK_PER_LOOK;
}
