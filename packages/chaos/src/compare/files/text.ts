// A comparison as lines for a terminal, as Markdown for a pull request, and as JUnit. Pure.

import { formatForPeople } from "@timecoin/runtime/pure/print";
import { type Case, suiteOf } from "../../verdict/junit-suite.ts";
import { propertiesOf } from "../../verdict/page/tested-section.ts";
import { type Fact, hardwareFacts, settingFacts } from "../../verdict/tested.ts";
import type { Comparison } from "../comparison.ts";
import type { Result } from "../method.ts";
import { SIDES } from "../run.ts";
import {
  cellsOf,
  figureLabel,
  figureReason,
  figureWords,
  verdictWords,
  wordsFor,
} from "../wording.ts";

/** Those of the baseline. A warning names any difference. */
export const sharedTested = ({ baseline, candidate }: Comparison) =>
  baseline.tested ?? candidate.tested;

export function comparedFacts(comparison: Comparison): readonly Fact[] {
  const tested = sharedTested(comparison);
  return [
    ...SIDES.map((side) => ({ name: side, value: comparison[side].build })),
    ...(tested === null ? [] : hardwareFacts(tested)),
  ];
}

export function meaningOf({ verdict, pairs }: Comparison): string {
  const counted = pairs === 1 ? "1 pair of runs shows" : `${pairs} pairs of runs show`;
  return {
    NotWorse: `${counted} that every compared figure is within its limit.`,
    Worse:
      "The candidate fails where the baseline does not, or a figure is beyond its limit by more than noise explains.",
    TooNoisy: "The runs show neither that the candidate is worse, nor that it is not.",
  }[verdict];
}

export function comparisonLines(comparison: Comparison): readonly string[] {
  const { name, reasons, figures, failures, notCompared, warnings } = comparison;
  const rows = figures.map((figure) => {
    const { limit: allowed, ...cells } = cellsOf(figure);
    return { figure: figureLabel(figure), ...cells, allowed, result: figureWords(figure) };
  });
  const blocks = [
    [`${name}: ${verdictWords(comparison)}`, ...reasons.map((reason) => `  ${reason}`)],
    rows.length === 0 ? [] : formatForPeople(rows).trimEnd().split("\n"),
    [
      ...comparedFacts(comparison).map((fact) => `${fact.name}: ${fact.value}`),
      `runs: ${failures.reason}`,
      ...notCompared.map((figure) => `not compared: ${figure}`),
      ...warnings.map((warning) => `warning: ${warning}`),
    ],
  ];
  return blocks.flatMap((lines) => (lines.length === 0 ? [] : [...lines, ""]));
}

/** A code span shows its text as it is, and makes neither a link nor a mention. Nothing may end it, or its cell. */
const code = (text: string): string =>
  `\`${
    text
      .replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, " ")
      .replaceAll("`", "'")
      .replaceAll("|", "¦") || " "
  }\``;

/** A comment on GitHub holds 65,536 characters. */
const MAX_MARKDOWN_ROWS = 40;
const MAX_MARKDOWN_TEXT = 300;

function listOf(items: readonly string[]): string {
  const more = items.length - MAX_MARKDOWN_ROWS;
  const shown = items.slice(0, MAX_MARKDOWN_ROWS);
  return [
    ...shown.map((item) => `- ${code(item.slice(0, MAX_MARKDOWN_TEXT))}`),
    ...(more > 0 ? [`- ${more} more are in comparison.json`] : []),
  ].join("\n");
}

const ICONS: Readonly<Record<Result, string>> = { NotWorse: "✅", Worse: "❌", TooNoisy: "⚠️" };

export function markdownOf(comparison: Comparison): string {
  const { name, verdict, reasons, figures, failures, notCompared, warnings } = comparison;
  const rows = figures.map((figure) => {
    const { baseline, candidate, change, range, limit } = cellsOf(figure);
    const result = `${ICONS[figure.result]} ${figureWords(figure)}`;
    return `| ${[code(figure.period), figure.name, baseline, candidate, change, range, limit, result].join(" | ")} |`;
  });
  const table = [
    "| step | figure | baseline | candidate | change | range | allowed | result |",
    "|---|---|--:|--:|--:|--:|--:|---|",
    ...rows,
  ];
  const facts = [...comparedFacts(comparison), { name: "runs", value: failures.reason }];
  const blocks = [
    `### ${ICONS[verdict]} ${code(name)}: ${verdictWords(comparison)}`,
    meaningOf(comparison),
    listOf(reasons),
    rows.length > 0 && table.join("\n"),
    facts.map((fact) => `- **${fact.name}:** ${code(fact.value)}`).join("\n"),
    warnings.length > 0 && `**Warnings**\n\n${listOf(warnings)}`,
    notCompared.length > 0 &&
      `<details><summary>Not compared: ${notCompared.length}</summary>\n\n${listOf(notCompared)}\n\n</details>`,
  ];
  return `${blocks.filter(Boolean).join("\n\n")}\n`;
}

/** TooNoisy is an error, so that no pipeline turns green without evidence. */
function caseOf(name: string, result: Result, reasons: readonly string[], pairs: number): Case {
  const passed = { name, timeMs: 0, output: [wordsFor(result, pairs), ...reasons] };
  if (result === "NotWorse") return passed;
  return { ...passed, problem: { tag: result === "Worse" ? "failure" : "error", reasons } };
}

export function comparisonJunitOf(comparison: Comparison): string {
  const { verdict, reasons, failures, figures, pairs } = comparison;
  const cases = [
    { ...caseOf("comparison", verdict, reasons, pairs), output: comparisonLines(comparison) },
    caseOf("runs", failures.result, [failures.reason], pairs),
    ...figures.map((figure) =>
      caseOf(figureLabel(figure), figure.result, [figureReason(figure)], figure.pairs.length),
    ),
  ];
  const settings = settingFacts(sharedTested(comparison)?.settings ?? {});
  const properties = propertiesOf([...comparedFacts(comparison), ...settings]);
  return suiteOf({ ...comparison, durationMs: 0 }, cases, properties);
}
