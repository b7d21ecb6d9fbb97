// The chart docs/benchmarks/comparison.svg: finality against the rate, in one panel for each size. The panels are
// stacked, so that a phone shows them at full size. The image has its own background, because a page's theme may differ
// from the system's. Pure.

import { multiples, roundStep, tenths } from "@timecoin/chaos/verdict/drawing/axes";
import { type Markup, markup } from "@timecoin/chaos/verdict/markup";
import { curveOf, pointsWith, QUICK_FINALITY_MS } from "../comparison/curve.ts";
import { type CountedPoint, isCounted, type Point } from "../comparison/point.ts";
import { EQUAL_WORK, type SettingName } from "../comparison/settings.ts";

const WIDTH = 380;
/** The image's size on a wide screen, as a multiple of its coordinates. */
const ZOOM = 1.25;
const [LEFT, RIGHT] = [66, WIDTH - 24];
const ROW = 19;
const PLOT_HEIGHT = 200;
const [ABOVE_PLOT, BELOW_PLOT] = [34, 48];
const PANEL_HEIGHT = ABOVE_PLOT + PLOT_HEIGHT + BELOW_PLOT;
const MAX_RATE_STEPS = 5;

export const CHART_TEXT =
  "Median and p99 finality against final payments a second, for TimeCoin with and without its history index and for CometBFT, with one panel for each number of validators";

interface Series {
  readonly label: string;
  /** The class that gives its colour. */
  readonly color: string;
  /** The path of its marker, from the point. Shapes tell the series apart without colour. */
  readonly marker: string;
  readonly settings: readonly SettingName[];
}

const SERIES: readonly Series[] = [
  {
    label: "TimeCoin with history (the default)",
    color: "a",
    marker: "m-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0",
    settings: ["defaults"],
  },
  {
    label: "TimeCoin without history (equal work)",
    color: "b",
    marker: "m-3-3h6v6h-6z",
    settings: ["no-history"],
  },
  {
    label: "The same with a block budget of 3 s",
    color: "b",
    marker: "m0-6l6 6l-6 6l-6-6z",
    settings: ["long-blocks"],
  },
  {
    label: "CometBFT with its better pause",
    color: "c",
    marker: "m0-4.5l4.2 7.5h-8.4z",
    settings: EQUAL_WORK.cometbft,
  },
];

const STYLE = markup`<style>
svg{--paper:#fff;--ink:#1f2328;--grid:#d8dee4;--a:#0072b2;--b:#00875f;--c:#d55e00;font:13px system-ui,sans-serif;color:var(--ink)}
@media (prefers-color-scheme:dark){svg{--paper:#161b22;--ink:#e6edf3;--grid:#363d47;--a:#56b4e9;--b:#3fcf9b;--c:#ff9a4d}}
rect{fill:var(--paper)}
text{fill:var(--ink)}
path{fill:none;stroke:currentColor}
.a{color:var(--a)}.b{color:var(--b)}.c{color:var(--c)}
.title{font-weight:600;font-size:15px}
.grid{stroke:var(--grid)}
.limit{stroke-dasharray:1 3}
.median .line{stroke-width:2}
.median .marker{fill:currentColor}
.p99 .line{stroke-dasharray:4 3}
.p99 .marker{fill:var(--paper)}
</style>`;

type Kind = "median" | "p99";

/** @param line and `markers` are coordinates, such as "12 40". */
function drawn(kind: Kind, series: Omit<Series, "settings">, line: string[], markers = line) {
  return markup`<g class="${kind} ${series.color}">${[
    line.length > 1 && markup`<path class="line" d="M${line.join("L")}"/>`,
    markup`<path class="marker" d="${markers.map((at) => `M${at}${series.marker}`).join("")}"/>`,
  ]}</g>`;
}

function legend(): Markup {
  const entry = (kind: Kind, series: Omit<Series, "settings">, x: number, row: number): Markup => {
    const y = (row + 1) * ROW;
    const sample = drawn(kind, series, [`${x} ${y}`, `${x + 34} ${y}`], [`${x + 17} ${y}`]);
    return markup`${sample}<text x="${x + 42}" y="${y + 4}">${series.label}</text>`;
  };
  const plain = { color: "ink", marker: SERIES[0]?.marker ?? "" };
  return markup`${[
    ...SERIES.map((series, row) => entry("median", series, 14, row)),
    entry("median", { ...plain, label: "median" }, 14, SERIES.length),
    entry("p99", { ...plain, label: "p99" }, 130, SERIES.length),
  ]}`;
}

/** The steps 1, 3, 10, 30 and so on that enclose these times. */
function timeTicks(timesMs: readonly number[]): readonly number[] {
  const steps = multiples(1, 0, 6).flatMap((power) => [10 ** power, 3 * 10 ** power]);
  const from = steps.findLast((ms) => ms <= Math.min(...timesMs)) ?? 1;
  const to = steps.find((ms) => ms >= Math.max(...timesMs)) ?? Infinity;
  return steps.filter((ms) => ms >= from && ms <= to);
}

function panel(validators: number, points: readonly CountedPoint[], top: number): Markup {
  const bottom = ABOVE_PLOT + PLOT_HEIGHT;
  const fastest = Math.max(...points.map(({ txPerSec }) => txPerSec));
  const step = roundStep(fastest, MAX_RATE_STEPS);
  const mostRate = step * Math.ceil(fastest / step);
  const ticks = timeTicks([
    QUICK_FINALITY_MS,
    ...points.flatMap((one) => [one.medianMs, one.p99Ms]),
  ]);
  const [low, high] = [Math.min(...ticks), Math.max(...ticks)];
  const x = (rate: number): number => tenths(LEFT + ((RIGHT - LEFT) * rate) / mostRate);
  const y = (ms: number): number =>
    tenths(bottom - (PLOT_HEIGHT * Math.log(ms / low)) / Math.log(high / low));
  const curves = (kind: Kind) =>
    SERIES.map((series) => {
      const curve = curveOf(pointsWith(points, series.settings));
      const line = curve.map((one) => `${x(one.txPerSec)} ${y(one[`${kind}Ms`])}`);
      return line.length > 0 && drawn(kind, series, line);
    });
  return markup`<g transform="translate(0 ${top})">
<text class="title" x="14" y="${ABOVE_PLOT - 14}">${validators} validators</text>
${ticks.map((ms) => markup`<path class="grid" d="M${LEFT} ${y(ms)}H${RIGHT}"/><text x="${LEFT - 6}" y="${tenths(y(ms) + 4)}" text-anchor="end">${ms / 1_000} s</text>`)}
${multiples(step, 0, mostRate).map((rate) => markup`<path class="grid" d="M${x(rate)} ${ABOVE_PLOT}V${bottom}"/><text x="${x(rate)}" y="${bottom + 18}" text-anchor="middle">${rate.toLocaleString("en-US")}</text>`)}
<path class="limit" d="M${LEFT} ${y(QUICK_FINALITY_MS)}H${RIGHT}"/>
<text x="${RIGHT + 3}" y="${tenths(y(QUICK_FINALITY_MS) + 4)}" font-size="12">${QUICK_FINALITY_MS / 1_000} s</text>
<text x="${(LEFT + RIGHT) / 2}" y="${bottom + 36}" text-anchor="middle">final payments a second</text>
<text transform="translate(17 ${bottom - PLOT_HEIGHT / 2}) rotate(-90)" text-anchor="middle">finality (logarithmic)</text>
${[...curves("p99"), ...curves("median")]}
</g>`;
}

/** A size without a point that counts has no panel. */
export function comparisonChart(points: readonly Point[]): string {
  const sizes = [...Map.groupBy(points.filter(isCounted), ({ validators }) => validators)];
  const top = (SERIES.length + 2) * ROW - 6;
  const height = top + sizes.length * PANEL_HEIGHT;
  const panels = sizes
    .toSorted(([a], [b]) => a - b)
    .map(([validators, ofSize], index) => panel(validators, ofSize, top + index * PANEL_HEIGHT));
  return markup`<svg xmlns="http://www.w3.org/2000/svg" role="img" width="${ZOOM * WIDTH}" height="${ZOOM * height}" viewBox="0 0 ${WIDTH} ${height}">
<title>${CHART_TEXT}</title>
${STYLE}
<rect width="${WIDTH}" height="${height}" rx="6"/>
${[legend(), ...panels]}
</svg>
`.source;
}
