// Compares the figures of each period, pair by pair. Only the baseline build decides which figures have enough samples,
// so a candidate cannot escape a figure by being slow. Pure.

import { quantile } from "@timecoin/runtime/pure/quantile";
import { MIN_BLOCKS, type Period } from "../verdict/period.ts";
import { boundsOf, meanOf, type Result } from "./method.ts";
import type { Run, Runs } from "./run.ts";

interface Measure {
  readonly name: string;
  readonly unit: "ms" | "payments/s";
  /** A tail varies more than a median, so it has a multiple of the tolerance. */
  readonly tolerances: number;
  readonly appliesTo: (period: Period) => boolean;
  readonly valueIn: (period: Period) => number | null;
  readonly needs: { readonly count: number; readonly of: "payments" | "blocks" };
}

const hasLoad = ({ paymentsPerSecond }: Period): boolean => paymentsPerSecond !== null;

const MEASURES: readonly Measure[] = [
  {
    name: "median finality",
    unit: "ms",
    tolerances: 1,
    appliesTo: hasLoad,
    valueIn: ({ finalityMs }) => finalityMs.p50,
    needs: { count: 50, of: "payments" },
  },
  {
    name: "p99 finality",
    unit: "ms",
    tolerances: 2,
    appliesTo: hasLoad,
    valueIn: ({ finalityMs }) => finalityMs.p99,
    needs: { count: 500, of: "payments" },
  },
  {
    name: "throughput",
    unit: "payments/s",
    tolerances: 1,
    appliesTo: (period) => hasLoad(period) && !period.mayHalt,
    valueIn: ({ paymentsPerSecond }) => paymentsPerSecond,
    // Payments become final a block at a time, so one block more or less must not matter.
    needs: { count: 50, of: "blocks" },
  },
  {
    name: "median block interval",
    unit: "ms",
    tolerances: 1,
    // Under load, fewer and fuller blocks are no loss.
    appliesTo: (period) => !hasLoad(period) && !period.mayHalt,
    valueIn: ({ blockIntervalMs }) => blockIntervalMs.p50,
    needs: { count: MIN_BLOCKS, of: "blocks" },
  },
];

/** Zero has no logarithm. */
const LEAST_VALUE = 0.1;

export interface PairValues {
  /** Starts at 1. */
  readonly pair: number;
  readonly baseline: number;
  readonly candidate: number;
}

export interface ComparedFigure {
  /** A step, a stage of one, or "without faults". */
  readonly period: string;
  readonly name: string;
  readonly unit: Measure["unit"];
  readonly result: Result;
  /** Geometric means of the pairs; null without a pair. */
  readonly baseline: number | null;
  readonly candidate: number | null;
  /** From the baseline to the candidate. */
  readonly changePercent: number | null;
  /** The changes that the noise leaves possible; null with too few pairs. */
  readonly rangePercent: readonly [number, number] | null;
  /** The tolerated change. It is negative if less is worse. */
  readonly limitPercent: number;
  readonly pairs: readonly PairValues[];
}

interface Subject {
  readonly period: Period;
  readonly measure: Measure;
}

const periodIn = ({ periods }: Run, { step, stage }: Period): Period | undefined =>
  periods.find((one) => one.step === step && one.stage === stage);

/** "Baseline" is the name of a build here. */
const labelOf = ({ name, step }: Period): string => (step === undefined ? "without faults" : name);

const samplesOf = (period: Period | undefined, { needs }: Measure): number =>
  period?.[needs.of === "payments" ? "finalityMs" : "blockIntervalMs"].samples ?? 0;

const tenths = (value: number): number => Math.round(value * 10) / 10;
const percentOf = (logRatio: number): number => tenths(100 * Math.expm1(logRatio));
const logOf = (value: number): number => Math.log(Math.max(LEAST_VALUE, value));

/** The figures of an Inconclusive run may be those of a fault that had no effect. */
export const usablePairsOf = ({ baseline, candidate }: Runs) =>
  baseline.flatMap((first, index) => {
    const second = candidate[index];
    if (second === undefined || [first, second].some((run) => run.outcome === "Inconclusive"))
      return [];
    return [{ pair: index + 1, baseline: first, candidate: second }];
  });

function valuesOf(runs: Runs, { period, measure }: Subject) {
  const valueIn = (run: Run): number | null => {
    const own = periodIn(run, period);
    return own === undefined ? null : measure.valueIn(own);
  };
  const measured = usablePairsOf(runs).flatMap(({ pair, ...both }) => {
    const baseline = valueIn(both.baseline);
    return baseline === null ? [] : [{ pair, baseline, candidate: valueIn(both.candidate) }];
  });
  const pairs = measured.filter((one): one is PairValues => one.candidate !== null);
  return { pairs, hasGaps: pairs.length < measured.length };
}

function compared(
  runs: Runs,
  subject: Subject,
  tolerancePercent: number,
  figures: number,
): ComparedFigure {
  const { name, unit, tolerances } = subject.measure;
  const { pairs, hasGaps } = valuesOf(runs, subject);
  const sign = unit === "ms" ? 1 : -1;
  const limitPercent = sign * tolerances * tolerancePercent;
  const limit = sign * Math.log1p(limitPercent / 100);
  const changes = pairs.map(({ baseline, candidate }) => logOf(candidate) - logOf(baseline));
  const bounds = boundsOf(
    changes.map((change) => sign * change),
    figures,
  );
  const { least = -Infinity, most = Infinity } = bounds ?? {};
  const ends = [percentOf(sign * least), percentOf(sign * most)];
  const meanIn = (side: "baseline" | "candidate"): number | null =>
    pairs.length === 0 ? null : tenths(Math.exp(meanOf(pairs.map((pair) => logOf(pair[side])))));
  return {
    period: labelOf(subject.period),
    name,
    unit,
    result: least > limit ? "Worse" : most <= limit && !hasGaps ? "NotWorse" : "TooNoisy",
    baseline: meanIn("baseline"),
    candidate: meanIn("candidate"),
    changePercent: pairs.length === 0 ? null : percentOf(meanOf(changes)),
    rangePercent: bounds === undefined ? null : [Math.min(...ends), Math.max(...ends)],
    limitPercent,
    pairs,
  };
}

export interface FigureComparison {
  readonly figures: readonly ComparedFigure[];
  /** The figures that have too few samples in a run, each with the reason. */
  readonly notCompared: readonly string[];
}

export function compareFigures(runs: Runs, tolerancePercent: number): FigureComparison {
  const byKey = Map.groupBy(
    runs.baseline.flatMap(({ periods }) => periods),
    ({ step, stage }) => JSON.stringify([step, stage]),
  );
  const subjects = [...byKey.values()].flatMap((same) =>
    same.slice(0, 1).flatMap((period) =>
      MEASURES.filter(({ appliesTo }) => appliesTo(period)).map((measure) => {
        const samples = quantile(
          same.map((one) => samplesOf(one, measure)),
          0.5,
        );
        return { period, measure, samples };
      }),
    ),
  );
  const enough = subjects.filter(({ samples, measure }) => samples >= measure.needs.count);
  return {
    figures: enough.map((subject) => compared(runs, subject, tolerancePercent, enough.length)),
    notCompared: subjects
      .filter((subject) => !enough.includes(subject))
      .map(
        ({ period, measure: { name, needs }, samples }) =>
          `${labelOf(period)}, ${name}: needs ${needs.count} ${needs.of} in a run, has ${samples}`,
      ),
  };
}
