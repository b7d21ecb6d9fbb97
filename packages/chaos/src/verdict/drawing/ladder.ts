// Draws finality against the delay of the links, for an experiment whose steps have different delays. Both axes begin
// at zero. The chart is narrow, so that a phone shows it whole. Pure.

import { type Markup, markup } from "../markup.ts";
import type { Period } from "../period.ts";
import { LETTER_WIDTH, multiples, roughText, roundStep, tenths } from "./axes.ts";
import { CHART_RULES } from "./chart-style.ts";

const [WIDTH, HEIGHT] = [440, 280];
const [LEFT, RIGHT, TOP, BOTTOM] = [52, WIDTH - 28, 56, HEIGHT - 42];
const MAX_TICKS = 5;

interface Rung {
  readonly name: string;
  readonly delayMs: number;
  readonly p50: number;
  readonly p99: number;
}

/** The baseline has no delay. The stages of a step differ in something else, and are left out. */
const rungsOf = (periods: readonly Period[]): readonly Rung[] =>
  periods
    .flatMap(({ name, step, stage, delayMs = 0, finalityMs: { p50, p99 } }) =>
      p50 === null || p99 === null || stage !== undefined || (step !== undefined && delayMs === 0)
        ? []
        : [{ name, delayMs, p50, p99 }],
    )
    .toSorted((a, b) => a.delayMs - b.delayMs);

/** The delays, as far as their labels do not overlap. */
function delayTicks(delaysMs: readonly number[], x: (delayMs: number) => number): number[] {
  const ticks: number[] = [];
  for (const delayMs of delaysMs) {
    const last = ticks.at(-1);
    if (last === undefined || x(delayMs) - x(last) >= 6 * LETTER_WIDTH) ticks.push(delayMs);
  }
  return ticks;
}

/** Undefined unless at least two steps with payments have different delays. */
export function ladderOf(periods: readonly Period[]): Markup | undefined {
  const rungs = rungsOf(periods);
  const delaysMs = [...new Set(rungs.map(({ delayMs }) => delayMs))];
  if (delaysMs.filter((delayMs) => delayMs > 0).length < 2) return undefined;
  const highestMs = Math.max(1, ...rungs.map(({ p99 }) => p99));
  const stepMs = roundStep(highestMs, MAX_TICKS);
  const topMs = Math.ceil(highestMs / stepMs) * stepMs;
  const x = (ms: number): number => tenths(LEFT + ((RIGHT - LEFT) * ms) / Math.max(...delaysMs));
  const y = (ms: number): number => tenths(BOTTOM - ((BOTTOM - TOP) * ms) / topMs);
  const rows = multiples(stepMs, 0, topMs).map(
    (ms) =>
      markup`<path class="tl-grid" d="M${LEFT} ${y(ms)}H${RIGHT}"/><text class="tl-tick" x="${LEFT - 10}" y="${tenths(y(ms) + 4)}">${roughText(ms)}</text>`,
  );
  const columns = delayTicks(delaysMs, x).map(
    (ms) =>
      markup`<path class="tl-grid" d="M${x(ms)} ${TOP}V${BOTTOM}"/><text class="tl-time" x="${x(ms)}" y="${BOTTOM + 18}">${roughText(ms)}</text>`,
  );
  // Two steps with one delay differ in their other faults, so no line leads through them.
  const line =
    delaysMs.length === rungs.length &&
    markup`<path class="tl-whisker" d="M${rungs.map(({ delayMs, p50 }) => `${x(delayMs)} ${y(p50)}`).join("L")}"/>`;
  const marks = rungs.map(
    ({ name, delayMs, p50, p99 }) =>
      markup`<g><title>${name}: median ${roughText(p50)}, p99 ${roughText(p99)}</title><path class="tl-whisker" d="M${x(delayMs)} ${y(p50)}V${y(p99)}m-4 0h8"/><circle class="tl-dot" cx="${x(delayMs)}" cy="${y(p50)}" r="1.5"/></g>`,
  );
  return markup`<svg xmlns="http://www.w3.org/2000/svg" class="tl ladder" viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="Finality against delay. The table of the steps has the figures.">
${CHART_RULES}
<rect class="tl-paper" width="${WIDTH}" height="${HEIGHT}"/>
<text class="tl-title" x="8" y="16">Finality against delay</text>
<circle class="tl-dot" cx="${LEFT}" cy="35" r="1.5"/><text x="${LEFT + 12}" y="39">median</text>
<path class="tl-whisker" d="M${LEFT + 90} 41V29m-4 0h8"/><text x="${LEFT + 102}" y="39">99th percentile</text>
${[rows, columns, line, marks]}
<text class="tl-time" x="${(LEFT + RIGHT) / 2}" y="${HEIGHT - 6}">one-way delay of every link</text>
</svg>`;
}
