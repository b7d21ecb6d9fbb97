// Draws block interval and finality over time as an SVG, with the faults shaded. The scale is logarithmic, so that a
// one-minute halt and one-second blocks are both visible. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import { xmlText } from "./junit.ts";
import type { Observations } from "./observations.ts";
import type { Point, RunName } from "./report.ts";
import { seriesOf } from "./report.ts";

const [WIDTH, HEIGHT] = [960, 360];
const FRAME = { left: 70, right: 20, top: 50, bottom: 40 };
const LINES_MS = [10, 100, 1_000, 10_000, 100_000];
const MIN_MS = 10;
const MAX_MS = 100_000;
const SECONDS_MARKS = 8;

const STYLE =
  "text{font:12px sans-serif;fill:#444}.title{font-size:15px;fill:#111}.grid{stroke:#ddd}.fault{fill:#d33;opacity:.12}polyline{fill:none;stroke-width:1.5}.interval{stroke:#1465b4}.finality{stroke:#2a8c4a}";

const fixed = (value: number): string => value.toFixed(1);

/** Maps times and values to coordinates. */
function scales(endMs: number) {
  const width = WIDTH - FRAME.left - FRAME.right;
  const height = HEIGHT - FRAME.top - FRAME.bottom;
  const x = (atMs: number): number => FRAME.left + (atMs / Math.max(1, endMs)) * width;
  const y = (ms: number): number => {
    const bounded = Math.min(MAX_MS, Math.max(MIN_MS, ms));
    const share = Math.log10(bounded / MIN_MS) / Math.log10(MAX_MS / MIN_MS);
    return FRAME.top + (1 - share) * height;
  };
  return { x, y };
}

type Scales = ReturnType<typeof scales>;

const lineOf = (points: readonly Point[], className: string, { x, y }: Scales): string =>
  `<polyline class="${className}" points="${points.map(({ atMs, ms }) => `${fixed(x(atMs))},${fixed(y(ms))}`).join(" ")}"/>`;

function gridOf(endMs: number, { x, y }: Scales): readonly string[] {
  const rows = LINES_MS.flatMap((ms) => [
    `<line class="grid" x1="${FRAME.left}" x2="${WIDTH - FRAME.right}" y1="${fixed(y(ms))}" y2="${fixed(y(ms))}"/>`,
    `<text x="8" y="${fixed(y(ms) + 4)}">${formatDuration(ms)}</text>`,
  ]);
  const stepMs = Math.max(1_000, Math.ceil(endMs / SECONDS_MARKS / 1_000) * 1_000);
  const marks = Array.from({ length: Math.floor(endMs / stepMs) + 1 }, (_, n) => n * stepMs);
  const columns = marks.map(
    (atMs) => `<text x="${fixed(x(atMs))}" y="${HEIGHT - 14}">${atMs / 1_000} s</text>`,
  );
  return [...rows, ...columns];
}

export function chartOf({ name }: RunName, seen: Observations): string {
  const at = scales(seen.endedAtMs);
  const { blockInterval, finality } = seriesOf(seen);
  const faults = seen.steps.flatMap(({ name: step, startedAtMs, endedAtMs }) => {
    const [from, to] = [at.x(startedAtMs), at.x(endedAtMs)];
    return [
      `<rect class="fault" x="${fixed(from)}" y="${FRAME.top}" width="${fixed(to - from)}" height="${HEIGHT - FRAME.top - FRAME.bottom}"/>`,
      `<text x="${fixed(from + 3)}" y="${FRAME.top + 14}">${xmlText(step)}</text>`,
    ];
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}">`,
    `<style>${STYLE}</style><rect width="${WIDTH}" height="${HEIGHT}" fill="#fff"/>`,
    `<text class="title" x="8" y="20">${xmlText(name)}</text>`,
    '<text x="8" y="38">blue: from one block to the next; green: from sending a payment to its finality; red: faults</text>',
    ...gridOf(seen.endedAtMs, at),
    ...faults,
    lineOf(blockInterval, "interval", at),
    ...(finality.length === 0 ? [] : [lineOf(finality, "finality", at)]),
    "</svg>\n",
  ].join("\n");
}
