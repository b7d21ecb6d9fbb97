// Compares the figures of the runs, pair by pair. Only the baseline build decides which figures have enough samples, so
// a candidate cannot escape a figure by being slow. Pure.

import { quantile } from "@timecoin/runtime/pure/quantile";
import type { Period } from "../verdict/period.ts";
import {
  LEAST_TIME_MS,
  type Measure,
  PERIOD_MEASURES,
  RUN_MEASURES,
  STEP_MEASURES,
} from "./measures.ts";
import { boundsOf, meanOf, type Result } from "./method.ts";
import { type Run, type Runs, SIDES, type Side } from "./run.ts";

/** Zero has no logarithm. */
const LEAST_VALUE = 0.1;

export interface PairValues {
  /** Starts at 1. */
  readonly pair: number;
  readonly baseline: number;
  readonly candidate: number;
}

export interface ComparedFigure {
  /** A step, a stage of one, "without faults" or "whole run". */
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
  /** The tolerated change, with the margin. It is negative if less is worse. */
  readonly limitPercent: number;
  readonly pairs: readonly PairValues[];
}

/** One figure of one part of the runs. */
interface Subject {
  readonly period: string;
  readonly measure: Measure;
  readonly valueIn: (run: Run) => number | null;
  /** Why it cannot be compared, if it cannot. */
  readonly obstacle: string | undefined;
}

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

function valuesOf(runs: Runs, { valueIn }: Subject) {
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
  const { name, unit, tolerances, margin = 0 } = subject.measure;
  const { pairs, hasGaps } = valuesOf(runs, subject);
  const meanIn = (side: Side): number | null =>
    pairs.length === 0 ? null : tenths(Math.exp(meanOf(pairs.map((pair) => logOf(pair[side])))));
  const sign = unit === "payments/s" ? -1 : 1;
  const marginPercent = Math.round((100 * margin) / (meanIn("baseline") ?? Infinity));
  const limitPercent = sign * (tolerances * tolerancePercent + marginPercent);
  const limit = sign * Math.log1p(limitPercent / 100);
  const changes = pairs.map(({ baseline, candidate }) => logOf(candidate) - logOf(baseline));
  const bounds = boundsOf(
    changes.map((change) => sign * change),
    figures,
  );
  const { least = -Infinity, most = Infinity } = bounds ?? {};
  const ends = [percentOf(sign * least), percentOf(sign * most)];
  return {
    period: subject.period,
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
  /** The figures that have too few samples or were not measured, each with the reason. */
  readonly notCompared: readonly string[];
}

function periodSubjects({ baseline }: Runs): readonly Subject[] {
  const keyOf = ({ step, stage }: Period): string => JSON.stringify([step, stage]);
  const byKey = Map.groupBy(
    baseline.flatMap(({ periods }) => periods),
    keyOf,
  );
  return [...byKey].flatMap(([key, same]) =>
    same.slice(0, 1).flatMap((period) =>
      PERIOD_MEASURES.filter(({ appliesTo }) => appliesTo(period)).map((measure): Subject => {
        const { count, of } = measure.needs;
        const samples = quantile(
          same.map((one) => one[of === "payments" ? "finalityMs" : "blockIntervalMs"].samples),
          0.5,
        );
        return {
          // "Baseline" is the name of a build here.
          period: period.step === undefined ? "without faults" : period.name,
          measure,
          valueIn: ({ periods }) => {
            const own = periods.find((one) => keyOf(one) === key);
            return own === undefined ? null : measure.valueIn(own);
          },
          obstacle: samples >= count ? undefined : `needs ${count} ${of} in a run, has ${samples}`,
        };
      }),
    ),
  );
}

/** For a figure that a report of an earlier release may lack. */
function ifMeasured(runs: Runs, subject: Omit<Subject, "obstacle">): Subject {
  const lacking = SIDES.find((side) => runs[side].every((run) => subject.valueIn(run) === null));
  return { ...subject, obstacle: lacking && `no report of the ${lacking} has it` };
}

/** A repeated step counts with its longest time. */
function stepSubjects(runs: Runs): readonly Subject[] {
  const byName = Map.groupBy(
    runs.baseline.flatMap(({ steps = [] }) => steps),
    ({ name }) => name,
  );
  return [...byName].flatMap(([period, same]) =>
    STEP_MEASURES.filter(({ appliesTo }) => same.some(appliesTo)).map((measure) => {
      const valueIn = (run: Run): number | null => {
        const own = run.steps?.filter((step) => step.name === period && measure.appliesTo(step));
        const times = own?.map((step) => measure.valueIn(step, run)) ?? [];
        const isKnown = times.length > 0 && times.every((time) => time !== null);
        return isKnown ? Math.round(Math.max(LEAST_TIME_MS, ...times)) : null;
      };
      return ifMeasured(runs, { period, measure, valueIn });
    }),
  );
}

const runSubjects = (runs: Runs): readonly Subject[] =>
  RUN_MEASURES.map((measure) =>
    ifMeasured(runs, { period: "whole run", measure, valueIn: measure.valueIn }),
  );

/** The other figures cannot clear a build alone, because they do not show that it is as fast. */
export const hasSpeedFigure = (figures: readonly ComparedFigure[]): boolean =>
  figures.some((figure) => PERIOD_MEASURES.some(({ name }) => name === figure.name));

export function compareFigures(runs: Runs, tolerancePercent: number): FigureComparison {
  const subjects = [...periodSubjects(runs), ...stepSubjects(runs), ...runSubjects(runs)];
  const enough = subjects.filter(({ obstacle }) => obstacle === undefined);
  return {
    figures: enough.map((subject) => compared(runs, subject, tolerancePercent, enough.length)),
    notCompared: subjects.flatMap(({ period, measure, obstacle }) =>
      obstacle === undefined ? [] : [`${period}, ${measure.name}: ${obstacle}`],
    ),
  };
}
