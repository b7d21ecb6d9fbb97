// The figures of perf.throughput that come from its sweeps. Pure.

import { atLeast, exactly, type Figure, figure, type Target, timed } from "../figure.ts";
import { curveOf, fastestOf, pointsWith, QUICK_FINALITY_MS, rateWithin } from "./curve.ts";
import { type CountedPoint, isCounted, type Point } from "./point.ts";
import { EQUAL_WORK, SETTINGS, type SettingName } from "./settings.ts";
import { total } from "./total.ts";

const QUICK_RATIO_TARGETS: Readonly<Record<number, Target>> = { 16: atLeast(1.5), 50: atLeast(2) };

const bestRateOf = (points: readonly CountedPoint[]): number =>
  fastestOf(points)?.txPerSec ?? Number.NaN;

const quickRateOf = (points: readonly CountedPoint[]): number =>
  points.length === 0 ? Number.NaN : rateWithin(points, QUICK_FINALITY_MS);

/** If CometBFT has no quick point, a smaller window might give one. Its rate would be below that of the smallest. */
const theirQuickRateOf = (points: readonly CountedPoint[]): number =>
  quickRateOf(points) || (curveOf(points)[0]?.txPerSec ?? Number.NaN);

/** A large gain means that a still larger window may be faster. */
function lastGainOf(points: readonly CountedPoint[]): number {
  const rates = points.toSorted((a, b) => a.window - b.window).map(({ txPerSec }) => txPerSec);
  const last = rates.pop() ?? Number.NaN;
  return 100 * (last / (rates.length === 0 ? last : Math.max(...rates)) - 1);
}

function peakSettingOf(points: readonly CountedPoint[]): string {
  const best = fastestOf(points);
  return best === undefined ? "none" : SETTINGS[best.setting].label;
}

/** @param points of this size. CometBFT's values are left out if it has not run. */
export function curveFiguresOf(validators: number, points: readonly Point[]): readonly Figure[] {
  const of = (...settings: readonly SettingName[]) => pointsWith(points, settings);
  const [ours, theirs] = [of(...EQUAL_WORK.ours), of(...EQUAL_WORK.cometbft)];
  const isCompared = points.some(({ setting }) => SETTINGS[setting].program === "cometbft");
  const beside = (one: Figure, value: string): Figure =>
    isCompared ? { ...one, value: `${one.value} (CometBFT: ${value})` } : one;
  const rates = (what: string, own: number, other: number): Figure =>
    beside(timed(what, own), figure(what, other).value);
  const [best, quick] = [bestRateOf(theirs), theirQuickRateOf(theirs)];
  const failures = points.flatMap((point) => (isCounted(point) ? [] : point));
  const ownFailures = failures.filter(({ setting }) => SETTINGS[setting].program === "ours");
  const compared = [
    timed(
      "rate under 5 s with the defaults, against CometBFT's",
      quickRateOf(of("defaults")) / quick,
      QUICK_RATIO_TARGETS[validators],
    ),
    timed("gain of CometBFT's largest window", lastGainOf(of("long-pause")), undefined, "%"),
  ];
  return [
    beside(
      { ...figure("settings of the peak", ours.length), value: peakSettingOf(ours) },
      peakSettingOf(theirs),
    ),
    rates("best point with the defaults", bestRateOf(of("defaults")), best),
    rates("best point without history, default budget", bestRateOf(of("no-history")), best),
    rates("rate under 5 s with the defaults", quickRateOf(of("defaults")), quick),
    rates("rate under 5 s with equal work", quickRateOf(ours), quick),
    ...(isCompared ? compared : []),
    timed("points that do not count", failures.length, exactly(0)),
    figure("lost payments", total(ownFailures.map(({ lost }) => lost)), exactly(0)),
  ];
}
