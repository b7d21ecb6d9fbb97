// What follows from the points of sweeps: the next window, the best point, a program's curve, and its highest rate
// within a median finality. The rules are the same for both programs. Pure.

import { type CountedPoint, isCounted, type Point } from "./point.ts";
import type { SettingName } from "./settings.ts";

/** The median finality for which the programs' rates are compared. */
export const QUICK_FINALITY_MS = 5_000;
/** A window that does not count is tried again, but a sweep ends at its second failure. */
const MAX_FAILURES = 2;
/** A smaller step than this is not worth its time. */
const LEAST_GROWTH = 1.25;
/** Divided by the validators: about two seconds of what two cores finalize. One slow point must not end a sweep earlier. */
const LEAST_LAST_WINDOW = 16_000;

export interface SweepRange {
  readonly firstWindow: number;
  readonly longestWaitSeconds: number;
  readonly coins: number;
}

/**
 * Windows grow up to the one that takes the longest wait at the best rate so far: fourfold while they are far from it,
 * and then twofold. A step without a gain does not end a sweep, because it may be noise.
 * @param points of one sweep, in their order.
 */
export function nextWindow(points: readonly Point[], range: SweepRange): number | undefined {
  const last = points.at(-1);
  if (last === undefined) return Math.min(range.firstWindow, range.coins);
  const counted = points.filter(isCounted);
  if (points.length - counted.length >= MAX_FAILURES) return undefined;
  if (!isCounted(last)) return last.window;
  const txPerSec = Math.max(...counted.map((point) => point.txPerSec));
  const least = LEAST_LAST_WINDOW / Math.max(4, last.validators);
  const wanted = Math.max(least, txPerSec * range.longestWaitSeconds);
  const most = Math.min(range.coins, Math.round(wanted));
  if (most >= 8 * last.window) return 4 * last.window;
  if (most > 3 * last.window) return 2 * last.window;
  return most >= LEAST_GROWTH * last.window ? most : undefined;
}

export const pointsWith = (
  points: readonly Point[],
  settings: readonly SettingName[],
): readonly CountedPoint[] =>
  points.filter(isCounted).filter(({ setting }) => settings.includes(setting));

export const fastestOf = (points: readonly CountedPoint[]): CountedPoint | undefined =>
  points.toSorted((a, b) => b.txPerSec - a.txPerSec)[0];

/** The points by window. A point is left out if another setting is faster, with the same window or a lower median. */
export function curveOf(points: readonly CountedPoint[]): readonly CountedPoint[] {
  const isBeaten = (point: CountedPoint): boolean =>
    points.some(
      ({ setting, txPerSec, window, medianMs }) =>
        setting !== point.setting &&
        txPerSec > point.txPerSec &&
        (window === point.window || medianMs <= point.medianMs),
    );
  return points.filter((point) => !isBeaten(point)).toSorted((a, b) => a.window - b.window);
}

/**
 * The highest rate with a median finality under `limitMs`, or 0 if there is no such point. If a sweep crosses the limit
 * between two windows, the rate at the crossing counts, so that the result does not depend on where the windows fall.
 * Finality is a fixed time plus window / capacity, and so the rate is linear in 1 / finality.
 */
export function rateWithin(points: readonly CountedPoint[], limitMs: number): number {
  const rates = points
    .filter(({ medianMs }) => medianMs < limitMs)
    .flatMap((point) => {
      const [next] = points
        .filter(({ setting, window }) => setting === point.setting && window > point.window)
        .toSorted((a, b) => a.window - b.window);
      if (next === undefined || next.medianMs < limitMs) return point.txPerSec;
      const share = (1 / point.medianMs - 1 / limitMs) / (1 / point.medianMs - 1 / next.medianMs);
      return [point.txPerSec, point.txPerSec + share * (next.txPerSec - point.txPerSec)];
    });
  return Math.max(0, ...rates);
}
