// The section of report.html that shows each step beside the baseline, and finality against delay or load. Pure.

import { roughText } from "../drawing/axes.ts";
import { LADDERS, ladderOf } from "../drawing/ladder.ts";
import { type Content, type Markup, markup } from "../markup.ts";
import type { Period } from "../period.ts";
import { type Column, columnsOf, periodNotes } from "../period-text.ts";
import type { Report } from "../report.ts";
import { resultOf, scrolling } from "./tables.ts";

const RESULTS = {
  Pass: ["good", "Pass"],
  Fail: ["bad", "Fail"],
  NotMeasured: ["open", "Not measured"],
} as const;

const heading = ({ title }: Column): string => title.charAt(0).toUpperCase() + title.slice(1);

function periodRow(period: Period, columns: readonly Column[]): Markup {
  const { name, result, durationMs, repetitions } = period;
  const [tone, word] = result === undefined ? [] : RESULTS[result];
  const length = `${roughText(durationMs)}${repetitions > 1 ? ` in ${repetitions} repetitions` : ""}`;
  const cells = columns.map(
    (column) =>
      markup`<td class="number" data-label="${heading(column)}">${column.textOf(period)}</td>`,
  );
  return markup`<tr class="${tone}"><td class="end">${tone && word && resultOf(tone, word)}</td>
<th scope="row" class="text lead">${name}<small>${length}</small></th>
${cells}</tr>`;
}

/** Nothing for a stored report that has no periods. */
export function periodSection({ periods = [] }: Report): Content {
  if (periods.length === 0) return false;
  const columns = columnsOf(periods);
  const table = markup`<table class="wide periods">
<thead><tr><th>Result</th><th>Step</th>${columns.map((column) => markup`<th class="number">${heading(column)}</th>`)}</tr></thead>
<tbody>${periods.map((period) => periodRow(period, columns))}</tbody>
</table>`;
  const ladders = LADDERS.map((ladder) => {
    const chart = ladderOf(periods, ladder);
    return chart && scrolling(ladder.title, chart);
  });
  return markup`<section><h2>Steps</h2><p class="soft">The figures of each step, beside those of the baseline.</p>
${[
  scrolling("Steps", table),
  periodNotes(periods).map((note) => markup`<p class="soft text after">${note}</p>`),
  ladders,
]}</section>`;
}
