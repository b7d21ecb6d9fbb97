// The charts of a comparison: the change of each figure against its limit, and the values of each pair. They share the
// frame and the style of a report's timeline. Marks differ in shape as well as in colour. Pure.

import { fitted, LEFT, linearAxis, RIGHT, tenths, WIDTH } from "../../verdict/drawing/axes.ts";
import { CHART_STYLE } from "../../verdict/drawing/chart-style.ts";
import { type Content, type Markup, markup } from "../../verdict/markup.ts";
import type { Comparison } from "../comparison.ts";
import type { ComparedFigure } from "../figures.ts";
import {
  cellsOf,
  figureLabel,
  figureWords,
  percentText,
  valueText,
  verdictWords,
} from "../wording.ts";

const ROW = 44;
const LEGEND = 34;
const TITLE = 56;
/** The results are written to the right of it. */
const PLOT_RIGHT = RIGHT - 140;
const TICKS_PERCENT = [0, 10, -10, 25, -25, 50, -50, 100, -75, 200, 400, -90, 900];
const MIN_TICK_DISTANCE = 48;
/** The axis ends at ten times the baseline, and at a tenth of it. */
const MAX_LOG = Math.log(10);

const logOf = (percent: number): number => Math.log(Math.max(0.001, 1 + percent / 100));

const pairLogsOf = ({ pairs }: ComparedFigure): readonly number[] =>
  pairs.map(({ baseline, candidate }) =>
    Math.log(Math.max(0.1, candidate) / Math.max(0.1, baseline)),
  );

const diamond = (x: number, y: number, className = "tl-title"): Markup =>
  markup`<path class="${className}" d="M${tenths(x - 5)} ${y}l5 -5l5 5l-5 5z"/>`;

const ring = (x: number, y: number): Markup =>
  markup`<circle class="tl-line" cx="${x}" cy="${y}" r="3.5"/>`;

const rangeLine = (from: number, to: number, y: number): Markup =>
  markup`<path class="tl-cross" stroke-width="2" d="M${from} ${y}H${to}"/>`;

function legendOf(top: number, keys: readonly (readonly [Markup, string])[]): Content {
  return keys.map(
    ([sample, text], index) =>
      markup`<g transform="translate(${LEFT + index * 190} ${top + 10})">${sample}<text x="26" y="9">${text}</text></g>`,
  );
}

const svgOf = (label: string, height: number, content: Content): Markup =>
  markup`<svg xmlns="http://www.w3.org/2000/svg" class="tl" viewBox="0 0 ${WIDTH} ${height}" role="img" aria-label="${label}">
${CHART_STYLE}
<rect class="tl-paper" width="${WIDTH}" height="${height}"/>
${content}
</svg>`;

const rowLabel = ({ period, name }: ComparedFigure, y: number): Markup =>
  markup`<text class="tl-title" x="12" y="${y}">${fitted(period, LEFT - 60)}<title>${period}</title></text><text x="12" y="${y + 15}">${name}</text>`;

function changeRow(figure: ComparedFigure, top: number, x: (log: number) => number): Markup {
  const { limitPercent, changePercent, rangePercent } = figure;
  const limit = x(logOf(limitPercent));
  const [from, to] = limitPercent > 0 ? [limit, PLOT_RIGHT] : [LEFT, limit];
  return markup`<g transform="translate(0 ${top})">${[
    rowLabel(figure, 18),
    markup`<rect class="tl-halt" x="${from}" y="4" width="${tenths(to - from)}" height="${ROW - 8}"/>`,
    pairLogsOf(figure).map((log) => ring(x(log), 30)),
    rangePercent !== null && rangeLine(x(logOf(rangePercent[0])), x(logOf(rangePercent[1])), 16),
    changePercent !== null && diamond(x(logOf(changePercent)), 16),
    markup`<text class="tl-title" x="${PLOT_RIGHT + 14}" y="18">${figureWords(figure)}</text><text x="${PLOT_RIGHT + 14}" y="33">${cellsOf(figure).change}</text>`,
  ]}</g>`;
}

/** A logarithmic axis that has every pair, range and limit. */
function changeScale(figures: readonly ComparedFigure[]) {
  const logs = figures.flatMap((figure) => [
    ...pairLogsOf(figure),
    2 * logOf(figure.limitPercent),
    ...(figure.rangePercent ?? []).map(logOf),
  ]);
  const least = Math.max(-MAX_LOG, 1.25 * logs.reduce((a, b) => Math.min(a, b), -0.1));
  const most = Math.min(MAX_LOG, 1.25 * logs.reduce((a, b) => Math.max(a, b), 0.1));
  const x = (log: number): number =>
    tenths(LEFT + Math.min(1, Math.max(0, (log - least) / (most - least))) * (PLOT_RIGHT - LEFT));
  const ticks: number[] = [];
  for (const percent of TICKS_PERCENT.filter((one) => logOf(one) >= least && logOf(one) <= most))
    if (ticks.every((other) => Math.abs(x(logOf(other)) - x(logOf(percent))) >= MIN_TICK_DISTANCE))
      ticks.push(percent);
  return { x, ticks };
}

function changeDrawing({ name, figures }: Comparison, title: Content, top: number): Markup {
  const label = `Changes from the baseline to the candidate in ${name}`;
  if (figures.length === 0) return svgOf(label, top + 8, title);
  const { x, ticks } = changeScale(figures);
  const bottom = top + LEGEND + figures.length * ROW;
  return svgOf(label, bottom + 30, [
    title,
    legendOf(top, [
      [markup`${rangeLine(0, 20, 5)}${diamond(10, 5)}`, "change, with its range"],
      [ring(12, 5), "one pair of runs"],
      [markup`<rect class="tl-halt" width="20" height="10"/>`, "beyond the limit"],
    ]),
    ticks.map(
      (percent) =>
        markup`<path class="${percent === 0 ? "tl-limit" : "tl-grid"}" d="M${x(logOf(percent))} ${top + LEGEND}V${bottom}"/><text class="tl-time" x="${x(logOf(percent))}" y="${bottom + 18}">${percentText(percent)}</text>`,
    ),
    figures.map((figure, index) => changeRow(figure, top + LEGEND + index * ROW, x)),
  ]);
}

export const changeChartOf = (comparison: Comparison): Markup =>
  changeDrawing(comparison, false, 0);

/** chart.svg: the changes below the verdict. */
export function comparisonChartOf(comparison: Comparison): string {
  const { name, reasons, baseline, candidate } = comparison;
  const below = reasons[0] ?? `${candidate.build} against ${baseline.build}`;
  const title = markup`<text class="tl-name" x="12" y="28">${fitted(name, RIGHT / 2)}: ${verdictWords(comparison)}</text>
<text x="12" y="48">${fitted(below, RIGHT)}</text>`;
  return `${changeDrawing(comparison, title, TITLE).source}\n`;
}

const PANEL = 84;
const PANEL_GAP = 36;
/** The axis' labels are to the left of it. */
const PANEL_LEFT = LEFT + 50;
const MAX_PAIR_LABELS = 25;

function pairPanel(figure: ComparedFigure, top: number, x: (pair: number) => number): Markup {
  const values = figure.pairs.flatMap(({ baseline, candidate }) => [baseline, candidate]);
  // From zero, so that noise does not look like a large difference.
  const { y, ticks } = linearAxis(0, Math.max(...values), PANEL);
  return markup`<g transform="translate(0 ${top})"><title>${figureLabel(figure)}</title>${[
    rowLabel(figure, 12),
    ticks.map(
      ({ value }) =>
        markup`<path class="tl-grid" d="M${PANEL_LEFT} ${y(value)}H${RIGHT}"/><text class="tl-tick" x="${PANEL_LEFT - 10}" y="${tenths(y(value) + 4)}">${valueText(value, figure.unit)}</text>`,
    ),
    figure.pairs.map(({ pair, baseline, candidate }) => [
      ring(tenths(x(pair) - 5), y(baseline)),
      diamond(x(pair) + 5, y(candidate), "tl-hit"),
    ]),
  ]}</g>`;
}

/** Shows drift and outliers, which a mean hides. Nothing if no figure has a pair. */
export function pairChartOf({ figures, baseline }: Comparison): Content {
  const shown = figures.filter(({ pairs }) => pairs.length > 0);
  if (shown.length === 0) return false;
  const count = baseline.runs.length;
  const x = (pair: number): number =>
    tenths(PANEL_LEFT + ((pair - 0.5) / count) * (RIGHT - PANEL_LEFT));
  const bottom = LEGEND + shown.length * (PANEL + PANEL_GAP) - PANEL_GAP / 2;
  const labelled = baseline.runs
    .map((_, index) => index + 1)
    .filter((pair) => pair % Math.ceil(count / MAX_PAIR_LABELS) === 0);
  return svgOf("The figures of each pair of runs", bottom + 28, [
    legendOf(0, [
      [ring(12, 5), "baseline"],
      [diamond(12, 5, "tl-hit"), "candidate"],
    ]),
    shown.map((figure, index) =>
      pairPanel(figure, LEGEND + PANEL_GAP / 2 + index * (PANEL + PANEL_GAP), x),
    ),
    labelled.map(
      (pair) => markup`<text class="tl-time" x="${x(pair)}" y="${bottom + 20}">${pair}</text>`,
    ),
    markup`<text x="12" y="${bottom + 20}">pair</text>`,
  ]);
}
