// Draws finality against the delay of the links or the rate of the load, for an experiment whose steps differ in it.
// Both axes begin at zero. The chart is narrow, so that a phone shows it whole. Pure.

import { type Markup, markup } from "../markup.ts";
import type { Period } from "../period.ts";
import { LETTER_WIDTH, multiples, roughText, roundStep, tenths } from "./axes.ts";
import { CHART_RULES } from "./chart-style.ts";

const [WIDTH, HEIGHT] = [440, 280];
const [LEFT, RIGHT, TOP, BOTTOM] = [52, WIDTH - 28, 56, HEIGHT - 42];
const MAX_TICKS = 5;

/** What grows from step to step. */
export interface Ladder {
  readonly title: string;
  readonly axisTitle: string;
  /** Undefined if the period is no rung. */
  readonly levelIn: (period: Period) => number | undefined;
  readonly textOf: (level: number) => string;
}

export const LADDERS: readonly Ladder[] = [
  {
    title: "Finality against delay",
    axisTitle: "one-way delay of every link",
    levelIn: ({ step, delayMs }) => (step === undefined ? 0 : delayMs),
    textOf: roughText,
  },
  {
    title: "Finality against load",
    axisTitle: "payments offered per second",
    levelIn: ({ ratePerSecond }) => ratePerSecond,
    textOf: String,
  },
];

/** The stages of a step differ in something else, and are left out. */
const rungsOf = (periods: readonly Period[], { levelIn }: Ladder) =>
  periods
    .flatMap((period) => {
      const [level, { p50, p99 }] = [levelIn(period), period.finalityMs];
      return p50 === null || p99 === null || period.stage !== undefined || level === undefined
        ? []
        : [{ name: period.name, level, p50, p99 }];
    })
    .toSorted((a, b) => a.level - b.level);

/** The levels, as far as their labels do not overlap. */
function levelTicks(levels: readonly number[], x: (level: number) => number): number[] {
  const ticks: number[] = [];
  for (const level of levels) {
    const last = ticks.at(-1);
    if (last === undefined || x(level) - x(last) >= 6 * LETTER_WIDTH) ticks.push(level);
  }
  return ticks;
}

/** Undefined unless at least two periods with payments have different levels above zero. */
export function ladderOf(periods: readonly Period[], ladder: Ladder): Markup | undefined {
  const { title, axisTitle, textOf } = ladder;
  const rungs = rungsOf(periods, ladder);
  const levels = [...new Set(rungs.map(({ level }) => level))];
  if (levels.filter((level) => level > 0).length < 2) return undefined;
  const highestMs = Math.max(1, ...rungs.map(({ p99 }) => p99));
  const stepMs = roundStep(highestMs, MAX_TICKS);
  const topMs = Math.ceil(highestMs / stepMs) * stepMs;
  const x = (level: number): number =>
    tenths(LEFT + ((RIGHT - LEFT) * level) / Math.max(...levels));
  const y = (ms: number): number => tenths(BOTTOM - ((BOTTOM - TOP) * ms) / topMs);
  const rows = multiples(stepMs, 0, topMs).map(
    (ms) =>
      markup`<path class="tl-grid" d="M${LEFT} ${y(ms)}H${RIGHT}"/><text class="tl-tick" x="${LEFT - 10}" y="${tenths(y(ms) + 4)}">${roughText(ms)}</text>`,
  );
  const columns = levelTicks(levels, x).map(
    (level) =>
      markup`<path class="tl-grid" d="M${x(level)} ${TOP}V${BOTTOM}"/><text class="tl-time" x="${x(level)}" y="${BOTTOM + 18}">${textOf(level)}</text>`,
  );
  // Two steps on one level differ in something else, so no line leads through them.
  const line =
    levels.length === rungs.length &&
    markup`<path class="tl-whisker" d="M${rungs.map(({ level, p50 }) => `${x(level)} ${y(p50)}`).join("L")}"/>`;
  const marks = rungs.map(
    ({ name, level, p50, p99 }) =>
      markup`<g><title>${name}: median ${roughText(p50)}, p99 ${roughText(p99)}</title><path class="tl-whisker" d="M${x(level)} ${y(p50)}V${y(p99)}m-4 0h8"/><circle class="tl-dot" cx="${x(level)}" cy="${y(p50)}" r="1.5"/></g>`,
  );
  return markup`<svg xmlns="http://www.w3.org/2000/svg" class="tl ladder" viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${title}. The table of the steps has the figures.">
${CHART_RULES}
<rect class="tl-paper" width="${WIDTH}" height="${HEIGHT}"/>
<text class="tl-title" x="8" y="16">${title}</text>
<circle class="tl-dot" cx="${LEFT}" cy="35" r="1.5"/><text x="${LEFT + 12}" y="39">median</text>
<path class="tl-whisker" d="M${LEFT + 90} 41V29m-4 0h8"/><text x="${LEFT + 102}" y="39">99th percentile</text>
${[rows, columns, line, marks]}
<text class="tl-time" x="${(LEFT + RIGHT) / 2}" y="${HEIGHT - 6}">${axisTitle}</text>
</svg>`;
}
