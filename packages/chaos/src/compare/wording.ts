// The words and numbers that all forms of a comparison share. Pure.

import type { ComparedFigure } from "./figures.ts";
import { MIN_PAIRS, type Result } from "./method.ts";

const RESULT_WORDS: Readonly<Record<Result, string>> = {
  NotWorse: "Not worse",
  Worse: "Worse",
  TooNoisy: "Too noisy to tell",
};

/** Noise is not the cause if there are too few pairs to measure it. */
export const wordsFor = (result: Result, pairs: number): string =>
  result === "TooNoisy" && pairs < MIN_PAIRS ? "Too few runs to tell" : RESULT_WORDS[result];

export const verdictWords = (comparison: {
  readonly verdict: Result;
  readonly pairs: number;
}): string => wordsFor(comparison.verdict, comparison.pairs);

export const figureWords = ({ result, pairs }: ComparedFigure): string =>
  wordsFor(result, pairs.length);

/** Large numbers have no fraction. Adding 0 turns -0 into 0. */
const numberText = (value: number): string =>
  (Math.abs(value) < 100 ? value + 0 : Math.round(value)).toLocaleString("en");

export const percentText = (percent: number): string =>
  `${percent > 0 ? "+" : ""}${numberText(percent)}%`;

export function valueText(value: number | null, unit: ComparedFigure["unit"]): string {
  if (value === null) return "-";
  return unit === "payments/s"
    ? `${numberText(value)}/s`
    : `${numberText(Math.round(value))}${unit}`;
}

export const figureLabel = ({ period, name }: ComparedFigure): string => `${period}, ${name}`;

/** The cells of a figure's row. */
export function cellsOf(figure: ComparedFigure) {
  const { unit, changePercent, rangePercent } = figure;
  return {
    baseline: valueText(figure.baseline, unit),
    candidate: valueText(figure.candidate, unit),
    change: changePercent === null ? "-" : percentText(changePercent),
    range: rangePercent?.map(percentText).join(" to ") ?? "too few pairs",
    limit: percentText(figure.limitPercent),
  };
}

export function figureReason(figure: ComparedFigure): string {
  const { baseline, candidate, change, range, limit } = cellsOf(figure);
  return `${figureLabel(figure)}: ${baseline} to ${candidate}, ${change} (${range}), allowed ${limit}`;
}
