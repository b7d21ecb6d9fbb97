// Draws a report's timeline as SVG: faults, blocks, finality and alerts on one time axis. It is a function of
// report.json alone, and brings its own style, for light and dark. Marks differ in shape as well as in colour. Pure.

import { type Content, type Markup, markup } from "../markup.ts";
import type { Report, Timeline } from "../report.ts";
import {
  bars,
  clockText,
  extentsOf,
  fitted,
  LEFT,
  LETTER_WIDTH,
  type Panel,
  RIGHT,
  type Scale,
  tenths,
  timeScale,
  timeTicks,
  WIDTH,
} from "./axes.ts";
import { CHART_STYLE } from "./chart-style.ts";
import { alertPanel, faultPanel, spanOfStep } from "./lanes.ts";
import { finalityPanel, heightPanel, intervalPanel } from "./plots.ts";

const HEADING = 32;
const LEGEND_LINE = 16;
const GAP = 18;
const TIME_AXIS = 26;
const TITLE = 64;

/** Keys that do not fit begin another line. The last line is next to the panel. */
function legendOf({ keys }: Panel): { readonly content: Content; readonly extraHeight: number } {
  let [left, top] = [LEFT, 0];
  const placed = keys.map((key) => {
    const width = tenths(key.text.length * LETTER_WIDTH * 0.93) + 26;
    if (left + width > WIDTH) [left, top] = [LEFT, top + LEGEND_LINE];
    const at = { x: left, y: top };
    left += width + 26;
    return { ...key, ...at };
  });
  const content = placed.map(
    ({ sample, text, x, y }) =>
      markup`<g transform="translate(${tenths(x)} ${y - top - 22})">${sample}<text x="26" y="9">${text}</text></g>`,
  );
  return { content, extraHeight: top };
}

function panelAt(top: number, panel: Panel, { steps, durationMs }: Timeline, x: Scale): Markup {
  const { title, height, body } = panel;
  const columns = timeTicks(durationMs).map((atMs) => `M${x(atMs)} 0v${height}`);
  return markup`<g transform="translate(0 ${top})">
<text class="tl-title" x="12" y="-13">${title}</text>
${legendOf(panel).content}
${bars("tl-shade", extentsOf(steps.map(spanOfStep), x), 0, height)}
<path class="tl-grid" d="${columns.join("")}"/>
${body}
</g>`;
}

function drawing(report: Timeline, title: Content, titleHeight: number): Markup {
  const x = timeScale(report.durationMs);
  const panels = [faultPanel, alertPanel, heightPanel, intervalPanel, finalityPanel].flatMap(
    (panelOf) => panelOf(report, x) ?? [],
  );
  let bottom = titleHeight - GAP;
  const drawn = panels.map((panel) => {
    bottom += GAP + HEADING + legendOf(panel).extraHeight + panel.height;
    return panelAt(bottom - panel.height, panel, report, x);
  });
  const times = timeTicks(report.durationMs).map(
    (atMs) =>
      markup`<text class="tl-time" x="${x(atMs)}" y="${bottom + 20}">${clockText(atMs)}</text>`,
  );
  const height = bottom + TIME_AXIS + 4;
  return markup`<svg xmlns="http://www.w3.org/2000/svg" class="tl" viewBox="0 0 ${WIDTH} ${height}" role="img" aria-label="Timeline of ${report.name}: ${panels.map((panel) => panel.title).join(", ")}">
${CHART_STYLE}
<rect class="tl-paper" width="${WIDTH}" height="${height}"/>
${[title, drawn, times]}
<text x="12" y="${bottom + 20}">time of the run</text>
</svg>`;
}

/** An svg element for a page that shows the verdict itself. */
export const timelineOf = (report: Timeline): Markup => drawing(report, false, 0);

/** chart.svg: the timeline below the verdict. */
export function chartOf(report: Report): string {
  const { name, outcome, reasons, checks } = report;
  const more = reasons.length > 1 ? ` (and ${reasons.length - 1} more)` : "";
  const why = fitted(reasons[0] ?? `all ${checks.length} checks held`, RIGHT - 120) + more;
  const title = markup`<text class="tl-name" x="12" y="28">${fitted(name, RIGHT / 2)}: ${outcome}</text>
<text x="12" y="48">${why}</text>`;
  return `${drawing(report, title, TITLE).source}\n`;
}
