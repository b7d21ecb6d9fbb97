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
import { alertPanel, faultPanel, spanOfStep } from "./lanes.ts";
import { finalityPanel, heightPanel, intervalPanel } from "./plots.ts";

const HEADING = 32;
const GAP = 18;
const TIME_AXIS = 26;
const TITLE = 64;

const STYLE = markup`<style>
.tl{--paper:#fff;--ink:#1b2230;--soft:#586274;--grid:#e1e5ec;--step:#fbe3b8;--shade:#b8700912;--fault:#b87009;--line:#1f62c9;--final:#0b7d73;--halt:#c22e3b;--alert:#7a3fc4;font:12px system-ui,sans-serif;fill:var(--soft)}
@media (prefers-color-scheme:dark){.tl{--paper:#171b23;--ink:#e7eaf0;--soft:#9ea8b9;--grid:#2c3340;--step:#57401a;--shade:#f0b04f12;--fault:#e6a743;--line:#74aaff;--final:#4fd0c0;--halt:#ff8590;--alert:#bd96f7}}
.tl-paper{fill:var(--paper)}
.tl-name{font-size:18px}
.tl-name,.tl-title{font-weight:600;fill:var(--ink)}
.tl-title{font-size:13px}
.tl-label,.tl-tick{text-anchor:end}
.tl-label,.tl-on-step{fill:var(--ink)}
.tl-time{text-anchor:middle}
.tl-note{font-size:11px;stroke:var(--paper);stroke-width:4;stroke-linejoin:round;paint-order:stroke}
.tl-grid{fill:none;stroke:var(--grid)}
.tl-shade{fill:var(--shade)}
.tl-step{fill:var(--step)}
.tl-hit{fill:var(--fault)}
.tl-back{fill:var(--paper);stroke:var(--fault)}
.tl-line{fill:none;stroke:var(--line);stroke-width:1.6;stroke-linejoin:round}
.tl-limit{fill:none;stroke:var(--ink);stroke-dasharray:5 4}
.tl-dot{stroke:var(--final);stroke-width:4.5;stroke-linecap:round}
.tl-whisker{fill:none;stroke:var(--final)}
.tl-halt{fill:url(#tl-hatch);stroke:var(--halt);stroke-opacity:.5}
.tl-hatch{stroke:var(--halt);stroke-opacity:.3;stroke-width:1.5}
.tl-plate{fill:var(--paper);stroke:var(--halt)}
.tl-halt-text{fill:var(--halt);font-weight:600;text-anchor:middle}
.tl-firing{fill:var(--alert)}
.tl-pending{fill:var(--paper);stroke:var(--alert)}
.tl-unknown{fill:url(#tl-dots)}
</style>
<defs>
<pattern id="tl-hatch" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><path class="tl-hatch" d="M3 0v7"/></pattern>
<pattern id="tl-dots" width="4" height="4" patternUnits="userSpaceOnUse"><circle cx="2" cy="2" r="1"/></pattern>
</defs>`;

function legendOf({ keys }: Panel): Content {
  let left = LEFT;
  return keys.map(({ sample, text }) => {
    const at = left;
    left += tenths(text.length * LETTER_WIDTH * 0.93) + 52;
    return markup`<g transform="translate(${tenths(at)} -22)">${sample}<text x="26" y="9">${text}</text></g>`;
  });
}

function panelAt(top: number, panel: Panel, { steps, durationMs }: Timeline, x: Scale): Markup {
  const { title, height, body } = panel;
  const columns = timeTicks(durationMs).map((atMs) => `M${x(atMs)} 0v${height}`);
  return markup`<g transform="translate(0 ${top})">
<text class="tl-title" x="12" y="-13">${title}</text>
${legendOf(panel)}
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
    bottom += GAP + HEADING + panel.height;
    return panelAt(bottom - panel.height, panel, report, x);
  });
  const times = timeTicks(report.durationMs).map(
    (atMs) =>
      markup`<text class="tl-time" x="${x(atMs)}" y="${bottom + 20}">${clockText(atMs)}</text>`,
  );
  const height = bottom + TIME_AXIS + 4;
  return markup`<svg xmlns="http://www.w3.org/2000/svg" class="tl" viewBox="0 0 ${WIDTH} ${height}" role="img" aria-label="Timeline of ${report.name}: ${panels.map((panel) => panel.title).join(", ")}">
${STYLE}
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
