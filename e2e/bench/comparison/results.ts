// What was measured, and what follows from it: medians, ratios, whether a target holds, and what changed since the last
// record. Pure.

import type { Conditions } from "./machine.ts";
import { median } from "./median.ts";
import type { Bound, Figure } from "./trial.ts";

export interface Result {
  /** The name of a figure in the trials. */
  readonly figure: string;
  readonly validators: number;
  /** One for each run, in their order. Empty where all runs failed. */
  readonly ours: readonly number[];
  /** Empty where ours alone was measured. */
  readonly cometbft: readonly number[];
  /** Why runs failed. */
  readonly failures: readonly string[];
  /** Cores that other programs kept busy, at most. */
  readonly busyCores: number;
  readonly seconds: number;
  readonly conditions: Conditions;
}

export const keyOf = ({ figure, validators }: Pick<Result, "figure" | "validators">): string =>
  `${figure} ${validators}`;

/** The value that stands for all runs. */
export const summaryOf = (runs: readonly number[], { isWorstCounted }: Figure): number =>
  isWorstCounted === true ? Math.max(...runs) : median(runs);

/** A result with the runs of an earlier one before its own, if both measured the same commit for equally long. */
export function appended(earlier: Result | undefined, result: Result): Result {
  const isSame =
    earlier?.conditions.commit === result.conditions.commit && earlier.seconds === result.seconds;
  if (!isSame) return result;
  return {
    ...result,
    ours: [...earlier.ours, ...result.ours],
    cometbft: [...earlier.cometbft, ...result.cometbft],
    failures: [...earlier.failures, ...result.failures],
    busyCores: Math.max(earlier.busyCores, result.busyCores),
  };
}

/** Ours as a part of CometBFT's; undefined if one of them is missing. */
export function ratioOf({ ours, cometbft }: Result): number | undefined {
  return ours.length === 0 || cometbft.length === 0 ? undefined : median(ours) / median(cometbft);
}

const boundOf = (bound: Bound | undefined, validators: number): number | undefined =>
  typeof bound === "number" ? bound : bound?.[validators];

export interface Verdict {
  /** The bounds as people read them; empty where there is none. */
  readonly target: string;
  /** False where all of our runs failed; undefined if there is no bound, or nothing to compare with it. */
  readonly holds: boolean | undefined;
}

export function verdictOf(result: Result, figure: Figure): Verdict {
  const sign = figure.isMoreBetter === true ? "≥" : "≤";
  const most = boundOf(figure.targets, result.validators);
  const mostRatio = boundOf(figure.ratioTarget, result.validators);
  const keeps = (value: number | undefined, bound: number | undefined): readonly boolean[] => {
    if (value === undefined || bound === undefined) return [];
    return [figure.isMoreBetter === true ? value >= bound : value <= bound];
  };
  const ours = result.ours.length === 0 ? undefined : summaryOf(result.ours, figure);
  const kept = [...keeps(ours, most), ...keeps(ratioOf(result), mostRatio)];
  const targets = [
    ...(most === undefined ? [] : [`${sign} ${most} ${figure.unit}`]),
    ...(mostRatio === undefined ? [] : [`${sign} ${mostRatio} ×`]),
  ];
  const target = targets.join(", ");
  if (ours === undefined && targets.length > 0) return { target, holds: false };
  return { target, holds: kept.length === 0 ? undefined : kept.every((one) => one) };
}

const WORTH_A_MARK = 0.1;

/**
 * How far the figure moved since `last`, as a part of it; undefined if that is at most a tenth. The ratio to
 * CometBFT counts where both records have one: a slower machine slows both.
 */
export function changeOf(result: Result, last: Result | undefined): number | undefined {
  if (last === undefined || result.ours.length === 0 || last.ours.length === 0) return undefined;
  const [ratio, lastRatio] = [ratioOf(result), ratioOf(last)];
  const change =
    ratio === undefined || lastRatio === undefined
      ? median(result.ours) / median(last.ours) - 1
      : ratio / lastRatio - 1;
  return Math.abs(change) > WORTH_A_MARK ? change : undefined;
}
