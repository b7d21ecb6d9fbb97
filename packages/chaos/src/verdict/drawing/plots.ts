// The panels of the timeline that plot a value: block height, block interval and finality. Lines are steps and never
// ramps, so a halt is flat. Each plot has a few points per pixel at most, however long the run. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import { type Content, markup } from "../markup.ts";
import type { Timeline } from "../report.ts";
import type { Halt, Span } from "../timeline.ts";
import {
  type Axis,
  bars,
  boxKey,
  extentOf,
  extentsOf,
  type Key,
  LEFT,
  LETTER_WIDTH,
  linearAxis,
  lineKey,
  logAxis,
  type Panel,
  RIGHT,
  roughText,
  type Scale,
  tenths,
} from "./axes.ts";
import { spanOfStep } from "./lanes.ts";

const HEIGHT = 104;
const ROUNDING_MS = 1;
/** The distance between two marks of finality, so that they do not overlap. */
const MARK_WIDTH = 5;

const gridOf = ({ y, ticks }: Axis): Content =>
  ticks.map(
    ({ value, label }) =>
      markup`<path class="tl-grid" d="M${LEFT} ${y(value)}H${RIGHT}"/><text class="tl-tick" x="${LEFT - 10}" y="${tenths(y(value) + 4)}">${label}</text>`,
  );

const haltBands = ({ halts }: Timeline, x: Scale): Content =>
  bars("tl-halt", extentsOf(halts, x), 0, HEIGHT);

/** The series estimate times between two polls. Nothing happened during a halt, so such a time belongs to its end. */
const outsideHalts = (atMs: number, halts: readonly Halt[]): number =>
  halts.find(({ fromMs, toMs }) => atMs > fromMs + ROUNDING_MS && atMs < toMs)?.toMs ?? atMs;

/** When each block came, beginning with the one that the run started at. */
const blockTimesOf = ({ series, halts }: Timeline): readonly number[] => [
  series.start.atMs,
  ...series.blockInterval.map(({ atMs }) => outsideHalts(atMs, halts)),
];

/** Labels the longest halts first, as far as there is space. */
function haltLabels({ halts }: Timeline, x: Scale, y: Scale): Content {
  const taken: (readonly [number, number])[] = [];
  return halts
    .toSorted((a, b) => b.toMs - b.fromMs - (a.toMs - a.fromMs))
    .map((halt) => {
      const text = `${halt.isAllowed ? "allowed halt" : "halt"}: ${roughText(halt.toMs - halt.fromMs)}`;
      const { left, width } = extentOf(halt, x);
      const half = (text.length * LETTER_WIDTH) / 2 + 12;
      const middle = tenths(Math.min(RIGHT - half, Math.max(LEFT + half, left + width / 2)));
      if (taken.some(([from, to]) => middle - half < to && middle + half > from)) return false;
      taken.push([middle - half, middle + half]);
      const top = tenths(y(halt.height) + (y(halt.height) < 30 ? 8 : -26));
      return markup`<rect class="tl-plate" x="${tenths(middle - half)}" y="${top}" width="${tenths(2 * half)}" height="18" rx="3"/><text class="tl-halt-text" x="${middle}" y="${tenths(top + 13)}">${text}</text>`;
    });
}

export function heightPanel(report: Timeline, x: Scale): Panel {
  const { height: first } = report.series.start;
  const times = blockTimesOf(report);
  const axis = linearAxis(first, first + times.length - 1, HEIGHT);
  // A later block of the same pixel replaces the earlier one.
  const byPixel = new Map(times.map((atMs, index) => [Math.round(x(atMs)), first + index]));
  const steps = [...byPixel].map(([left, height]) => `H${left}V${axis.y(height)}`).join("");
  return {
    title: "Block height",
    keys: [
      lineKey("tl-line", "highest block of any member"),
      ...(report.halts.length === 0 ? [] : [boxKey("tl-halt", "halt: no new block")]),
    ],
    height: HEIGHT,
    body: [
      haltBands(report, x),
      gridOf(axis),
      markup`<path class="tl-line" d="M${LEFT} ${axis.y(first)}${steps}H${RIGHT}"/>`,
      haltLabels(report, x, axis.y),
    ],
  };
}

/** The two limits of a panel differ in their dashes. */
const LIMITS = {
  noProgress: { name: "NoProgress", className: "tl-limit" },
  blockIntervalP99: { name: "BlockIntervalP99", className: "tl-lower-limit" },
  finalityP99: { name: "FinalityP99", className: "tl-limit" },
  finalityP50: { name: "FinalityP50", className: "tl-lower-limit" },
} as const;
type LimitKey = keyof typeof LIMITS;

/** The limit over the run's time: the experiment's, except in the steps that have their own. */
function limitsOf({ steps, experiment, durationMs }: Timeline, key: LimitKey) {
  const limits: (Span & { readonly limitMs: number })[] = [];
  const sharedMs = experiment.slo[key];
  let fromMs = 0;
  const shareUntil = (toMs: number): void => {
    if (sharedMs !== undefined) limits.push({ fromMs, toMs, limitMs: sharedMs });
  };
  for (const step of steps) {
    const limitMs = experiment.steps.find(({ name }) => name === step.name)?.slo?.[key];
    if (limitMs === undefined) continue;
    shareUntil(spanOfStep(step).fromMs);
    limits.push({ ...spanOfStep(step), limitMs });
    fromMs = step.endedAtMs;
  }
  shareUntil(durationMs);
  return { ...LIMITS[key], limits, valuesMs: [...new Set(limits.map(({ limitMs }) => limitMs))] };
}

type Limits = ReturnType<typeof limitsOf>;

const limitLine = ({ limits, className }: Limits, x: Scale, y: Scale): Content => {
  const lines = [...Map.groupBy(limits, ({ limitMs }) => limitMs)].flatMap(([limitMs, spans]) =>
    extentsOf(spans, x).map(({ left, width }) => `M${left} ${y(limitMs)}H${tenths(left + width)}`),
  );
  return lines.length > 0 && markup`<path class="${className}" d="${lines.join("")}"/>`;
};

function limitKeys({ name, className, valuesMs }: Limits, { halts }: Timeline): readonly Key[] {
  const [limitMs, ...others] = valuesMs;
  if (limitMs === undefined) return [];
  const value = others.length === 0 ? `: ${formatDuration(limitMs)}` : " of each step";
  const except = halts.some(({ isAllowed }) => isAllowed) ? ", without allowed halts" : "";
  return [lineKey(className, `${name} limit${value}${except}`)];
}

/** For each column of pixels, the longest interval that touches it. */
function levelsOf(times: readonly number[], x: Scale): ReadonlyMap<number, number> {
  const levels = new Map<number, number>();
  for (const [index, toMs] of times.slice(1).entries()) {
    const fromMs = times[index] ?? toMs;
    const first = Math.round(x(fromMs));
    const last = Math.max(first, Math.round(x(toMs)) - 1);
    for (let column = first; column <= last; column++)
      levels.set(column, Math.max(toMs - fromMs, levels.get(column) ?? 0));
  }
  return levels;
}

/** Each interval is a level that lasts as long as the interval did. */
export function intervalPanel(report: Timeline, x: Scale): Panel {
  const { halts, durationMs, experiment } = report;
  const times = blockTimesOf(report);
  const levels = levelsOf(halts.at(-1)?.toMs === durationMs ? [...times, durationMs] : times, x);
  const limitMs = experiment.slo.noProgress;
  const limits = [limitsOf(report, "noProgress"), limitsOf(report, "blockIntervalP99")];
  const axis = logAxis([...levels.values(), ...limits.flatMap((limit) => limit.valuesMs)], HEIGHT);
  const steps = [...levels]
    .filter(([column, ms]) => levels.get(column + 1) !== ms)
    .map(([column, ms]) => `V${axis.y(ms)}H${column + 1}`)
    .join("");
  const start = `M${x(times[0] ?? 0)} ${axis.y([...levels.values()][0] ?? limitMs)}`;
  return {
    title: "Block interval",
    keys: [
      lineKey("tl-line", "longest time between two blocks (log scale)"),
      ...limits.flatMap((limit) => limitKeys(limit, report)),
    ],
    height: HEIGHT,
    body: [
      haltBands(report, x),
      gridOf(axis),
      limits.map((limit) => limitLine(limit, x, axis.y)),
      markup`<path class="tl-line" d="${start}${steps}"/>`,
    ],
  };
}

/** Undefined if no payment became final. */
export function finalityPanel(report: Timeline, x: Scale): Panel | undefined {
  const { series, halts } = report;
  if (series.finality.length === 0) return undefined;
  // A point stands for the second that begins at its time.
  const leftOf = (atMs: number): number => x(outsideHalts(atMs, halts));
  const isDense = x(1_000) - x(0) < MARK_WIDTH;
  const columns = Map.groupBy(series.finality, ({ atMs }) =>
    isDense ? Math.floor(leftOf(atMs) / MARK_WIDTH) : leftOf(atMs),
  );
  const marks = [...columns.values()].map((points) => ({
    left: leftOf(points[0]?.atMs ?? 0),
    medianMs: Math.max(...points.map(({ ms }) => ms)),
    longestMs: Math.max(...points.map(({ maxMs }) => maxMs)),
  }));
  const limits = [limitsOf(report, "finalityP99"), limitsOf(report, "finalityP50")];
  const valuesMs = marks.flatMap(({ medianMs, longestMs }) => [medianMs, longestMs]);
  const axis = logAxis([...valuesMs, ...limits.flatMap((limit) => limit.valuesMs)], HEIGHT);
  const dots = marks.map(({ left, medianMs }) => `M${left} ${axis.y(medianMs)}h0`);
  const whiskers = marks.map(
    ({ left, medianMs, longestMs }) => `M${left} ${axis.y(medianMs)}V${axis.y(longestMs)}m-2 0h4`,
  );
  return {
    title: "Finality",
    keys: [
      {
        sample: markup`<path class="tl-dot" d="M14 5h0"/>`,
        text: isDense ? "highest median of a second" : "median of each second's final payments",
      },
      {
        sample: markup`<path class="tl-whisker" d="M14 11V0m-3 0h6"/>`,
        text: "longest (log scale)",
      },
      ...limits.flatMap((limit) => limitKeys(limit, report)),
    ],
    height: HEIGHT,
    body: [
      haltBands(report, x),
      gridOf(axis),
      limits.map((limit) => limitLine(limit, x, axis.y)),
      markup`<path class="tl-whisker" d="${whiskers.join("")}"/><path class="tl-dot" d="${dots.join("")}"/>`,
    ],
  };
}
