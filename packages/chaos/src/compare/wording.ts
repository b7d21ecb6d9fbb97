// The words and numbers that all forms of a comparison share. Pure.

import type { ComparedFigure } from "./figures.ts";
import type { Result } from "./method.ts";

export const RESULT_WORDS: Readonly<Record<Result, string>> = {
  NotWorse: "Not worse",
  Worse: "Worse",
  TooNoisy: "Too noisy to tell",
};

/** Large numbers have no fraction. Adding 0 turns -0 into 0. */
const numberText = (value: number): string =>
  (Math.abs(value) < 100 ? value + 0 : Math.round(value)).toLocaleString("en");

export const percentText = (percent: number): string =>
  `${percent > 0 ? "+" : ""}${numberText(percent)}%`;

export function valueText(value: number | null, unit: ComparedFigure["unit"]): string {
  if (value === null) return "-";
  return unit === "ms" ? `${numberText(Math.round(value))}ms` : `${numberText(value)}/s`;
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
