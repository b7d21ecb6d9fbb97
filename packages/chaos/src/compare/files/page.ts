// comparison.html: the verdict, the charts and the tables on one page. It is a function of comparison.json alone. Pure.

import { type Content, type Markup, markup } from "../../verdict/markup.ts";
import { documentOf, OUTCOME_TONES, section, utcText } from "../../verdict/page/document.ts";
import { resultOf, scrolling, type Tone } from "../../verdict/page/tables.ts";
import { factTable, settingList } from "../../verdict/page/tested-section.ts";
import type { Comparison } from "../comparison.ts";
import type { ComparedFigure } from "../figures.ts";
import type { Result } from "../method.ts";
import { SIDES } from "../run.ts";
import { cellsOf, figureWords, verdictWords } from "../wording.ts";
import { changeChartOf, pairChartOf } from "./charts.ts";
import { comparedFacts, meaningOf, sharedTested } from "./text.ts";

const TONES: Readonly<Record<Result, Tone>> = { NotWorse: "good", Worse: "bad", TooNoisy: "open" };

const listOf = (items: readonly string[]): Content =>
  items.length > 0 &&
  markup`<ul class="text">${items.map((item) => markup`<li>${item}</li>`)}</ul>`;

function figureRow(figure: ComparedFigure): Markup {
  const { baseline, candidate, change, range, limit } = cellsOf(figure);
  const cells = {
    Baseline: baseline,
    Candidate: candidate,
    Change: change,
    Range: range,
    Allowed: limit,
  };
  return markup`<tr class="${TONES[figure.result]}"><td class="end">${resultOf(TONES[figure.result], figureWords(figure))}</td>
<th scope="row" class="text lead"><span class="name">${figure.period}</span> <span class="meaning">${figure.name}</span></th>
${Object.entries(cells).map(([label, text]) => markup`<td class="number" data-label="${label}">${text}</td>`)}</tr>`;
}

function figureSection(comparison: Comparison): Markup {
  const { figures, notCompared } = comparison;
  const heads = ["Baseline", "Candidate", "Change", "Range", "Allowed"];
  const table = markup`<table class="wide">
<thead><tr><th>Result</th><th>Figure</th>${heads.map((head) => markup`<th class="number">${head}</th>`)}</tr></thead>
<tbody>${figures.map(figureRow)}</tbody>
</table>`;
  return section(
    "Figures",
    "The range has the changes that the noise between the runs leaves possible. A figure is decided once its whole range is on one side of the limit.",
    [
      figures.length > 0 && [
        scrolling("Changes", changeChartOf(comparison)),
        scrolling("Figures", table),
      ],
      notCompared.length > 0 &&
        markup`<details${figures.length === 0 && " open"}><summary>Not compared: ${notCompared.length}</summary>${listOf(notCompared)}</details>`,
    ],
  );
}

function runSection(comparison: Comparison): Markup {
  const count = Math.max(...SIDES.map((side) => comparison[side].runs.length));
  const rows = Array.from({ length: count }, (_, index) => {
    const cells = SIDES.map((side) => {
      const run = comparison[side].runs[index];
      if (run === undefined) return markup`<td></td>`;
      const notes = [utcText(run.startedAt), ...run.reasons.slice(0, 1)];
      const link = run.page !== undefined && markup` <a href="${run.page}">report</a>`;
      return markup`<td class="text">${resultOf(OUTCOME_TONES[run.outcome], run.outcome)}${link}${notes.map((note) => markup`<small>${note}</small>`)}</td>`;
    });
    return markup`<tr><th scope="row">${index + 1}</th>${cells}</tr>`;
  });
  const chart = pairChartOf(comparison);
  return section("Runs", `${comparison.failures.reason}.`, [
    chart !== false && scrolling("Pairs", chart),
    scrolling(
      "Runs",
      markup`<table><thead><tr><th>Pair</th><th>Baseline</th><th>Candidate</th></tr></thead><tbody>${rows}</tbody></table>`,
    ),
  ]);
}

export function comparisonPageOf(comparison: Comparison): string {
  const { name, startedAt, verdict, reasons, warnings, tolerancePercent, replay } = comparison;
  const tested = sharedTested(comparison);
  return documentOf(`${name}: ${verdictWords(comparison)}`, [
    markup`<header><p class="soft">TimeCoin comparison of two builds</p><h1>${name}</h1><p class="soft">${utcText(startedAt)}, tolerance ${tolerancePercent}%</p></header>`,
    markup`<section class="verdict ${TONES[verdict]}"><h2>${resultOf(TONES[verdict], verdictWords(comparison))}</h2>
<p>${meaningOf(comparison)}</p>${listOf(reasons)}</section>`,
    warnings.length > 0 &&
      markup`<section><h2>${resultOf("open", "Warnings")}</h2>${listOf(warnings)}</section>`,
    section("What was compared", "The members reported their versions themselves.", [
      factTable(comparedFacts(comparison)),
      tested !== null && settingList(tested.settings),
    ]),
    figureSection(comparison),
    runSection(comparison),
    replay !== undefined &&
      section(
        "Run it again",
        "The command makes new runs of both builds.",
        markup`<pre>${replay}</pre>`,
      ),
  ]);
}
