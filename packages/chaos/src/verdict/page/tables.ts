// The tables of report.html: checks against their limits, faults with their proofs, and the load. Every result has a
// word and an icon beside its colour. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import { someOf } from "../../plan/describe.ts";
import type { Check } from "../check.ts";
import { clockText } from "../drawing/axes.ts";
import { type Content, type Markup, markup } from "../markup.ts";
import type { Report } from "../report.ts";
import {
  measurementsOf,
  outcomesOf,
  PAYMENT_OUTCOMES,
  type Proof,
  proofResultOf,
  shownFaults,
  stepLabel,
} from "../summary.ts";

/** These keep the page small enough for a ConfigMap. */
const MAX_FAULT_ROWS = 200;
const MAX_NAMES = 20;

export type Tone = "good" | "bad" | "open";

const ICONS: Readonly<Record<Tone, Markup>> = {
  good: markup`<circle cx="8" cy="8" r="7"/><path d="M5 8.3l2.2 2.2L11 6"/>`,
  bad: markup`<rect x="1.2" y="1.2" width="13.6" height="13.6" rx="2"/><path d="M5.3 5.3l5.4 5.4m0-5.4l-5.4 5.4"/>`,
  open: markup`<path d="M8 1.5l7 13H1zM8 6.5v3.5m0 2.2v0"/>`,
};

export const resultOf = (tone: Tone, word: string): Markup =>
  markup`<span class="result ${tone}"><svg class="icon" viewBox="0 0 16 16" aria-hidden="true">${ICONS[tone]}</svg>${word}</span>`;

/** A keyboard can reach it, and so scroll it. */
export const scrolling = (label: string, content: Content): Markup =>
  markup`<div class="scroll" role="group" aria-label="${label}" tabindex="0">${content}</div>`;

export const counted = (count: number): string => count.toLocaleString("en");

const meter = (share: number): Markup =>
  markup`<svg class="meter" aria-hidden="true"><rect width="100%" height="8" rx="2"/><rect class="used" width="${share === 0 ? 0 : Math.max(2, Math.min(100, Math.round(share * 100)))}%" height="8" rx="2"/></svg>`;

function percent(share: number): string {
  if (share > 0 && share < 0.01) return "<1%";
  // Only the whole is 100%.
  return `${counted(share > 1 ? Math.ceil(share * 100) : Math.floor(share * 100))}%`;
}

/** What a check measures, by the first word of its name. */
export const MEANINGS: Readonly<Record<string, string>> = {
  NoFork: "Different or uncertified blocks",
  NoDoubleSign: "Honest members that signed twice",
  MonotonicHeight: "Times that a height decreased",
  EqualStateRoot: "Members with another state",
  CoinsConserved: "Members with another coin supply",
  OneWinner: "Conflicting payments both final",
  InvalidRefused: "Invalid payments accepted",
  LostTransactions: "Accepted payments in no block",
  ValidAccepted: "Valid payments never accepted",
  Progress: "Fewest blocks during the step",
  NoProgress: "Longest time without a block",
  BlockIntervalP99: "Block interval, 99th percentile",
  Recovery: "Time to resume after a lost quorum",
  CatchUp: "Longest wait for a member",
  ViewChange: "Longest time in a failed round",
  FinalityP50: "Time to finality, median",
  FinalityP99: "Time to finality, 99th percentile",
  Throughput: "Payments that became final",
  Slowdown: "Growth of the median time to finality",
  Healed: "Faults whose damage remained",
  ChangeFinished: "Changes that ran out of time",
  Upgraded: "Members that run the new build, or why the upgrade ended",
  AllMembersAnswer: "Members that no longer respond",
  Application: "How the command of your application ended",
  NoCrash: "Members that exited by themselves",
  AlertFires: "The faults must make it fire",
  AlertClears: "It must stop firing after the faults",
  AlertSilent: "The faults must not make it fire",
};

const RESULTS = {
  Fail: { tone: "bad", word: "Fail", rank: 0 },
  NotMeasured: { tone: "open", word: "Not measured", rank: 1 },
  Pass: { tone: "good", word: "Pass", rank: 2 },
} as const;

function checkRow(check: Check): Markup {
  const { name, result, observed, limit, samples, baseline, note, shareOfLimit } = check;
  const { tone, word } = RESULTS[result];
  return markup`<tr class="${tone}"><td class="end">${resultOf(tone, word)}</td>
<th scope="row" class="text lead"><span class="name">${name}</span> <span class="meaning">${MEANINGS[name.split(" ")[0] ?? ""]}</span></th>
<td class="text" data-label="Observed">${observed}${baseline !== undefined && markup`<small>baseline ${baseline}</small>`}${note !== undefined && markup`<small>${note}</small>`}</td><td class="limit" data-label="Limit">${limit}</td>
<td class="whole" data-label="Limit used">${shareOfLimit !== undefined && markup`${meter(shareOfLimit)}${percent(shareOfLimit)}`}</td>
<td class="number soft" data-label="Samples">${counted(samples)}</td></tr>`;
}

/** Those that did not pass come first, then those with a figure of their own. */
export function checkTable({ checks }: Report): Markup {
  const rank = ({ result, observed }: Check): number =>
    2 * RESULTS[result].rank + Number(observed === "0");
  return scrolling(
    "Checks",
    markup`<table class="wide">
<thead><tr><th>Result</th><th class="check">Check</th><th>Observed</th><th>Limit</th><th>Limit used</th><th class="number">Samples</th></tr></thead>
<tbody>${checks.toSorted((a, b) => rank(a) - rank(b)).map(checkRow)}</tbody>
</table>`,
  );
}

function stepCell(step: Report["steps"][number], { steps }: Report, rows: number): Markup {
  const { startedAtMs, endedAtMs, prediction, change } = step;
  const notes = [
    `${clockText(startedAtMs)} to ${clockText(endedAtMs)}`,
    ...(prediction === "SafeMayHalt" ? ["may halt"] : []),
    ...(change === undefined ? [] : [`${change.change}: ${change.made} of ${change.wanted}`]),
  ];
  return markup`<th scope="row" rowspan="${rows}" class="text step">${stepLabel(step, steps)}${notes.map((note) => markup`<small>${note}</small>`)}</th>`;
}

/** One row for each measurement. `lead` is the cell of its step, if it is the step's first fault. */
function faultRows(proof: Proof, lead: Content, report: Report): Content {
  const { kind, fault = kind, members } = proof;
  const result = proofResultOf(proof);
  const tone = result === "proved" ? "good" : result === "not healed" ? "bad" : "open";
  const isAll = members.length > 1 && report.members.every(({ name }) => members.includes(name));
  const targets = isAll ? `all ${members.length} members` : someOf(members, MAX_NAMES);
  return measurementsOf(proof).map(({ metric, before, during, after }, position, { length }) => {
    const cells = markup`<td class="metric">${metric}</td><td data-label="Before">${before}</td><td data-label="During">${during}</td><td data-label="After">${after}</td>`;
    if (position > 0) return markup`<tr class="${tone} more">${cells}</tr>`;
    return markup`<tr class="${tone}">${lead}<td rowspan="${length}" class="fault lead">${fault}<small>${targets}</small></td>
${cells}<td rowspan="${length}" class="end">${resultOf(tone, result)}</td></tr>`;
  });
}

export function faultTable(report: Report): Content {
  const { shown, leftOut } = shownFaults(report.steps, MAX_FAULT_ROWS);
  if (report.steps.length === 0) return markup`<p>No step was completed.</p>`;
  if (shown.length === 0) return markup`<p>No step had a fault.</p>`;
  const rows = [...Map.groupBy(shown, ({ step }) => step)].map(([step, faults]) => {
    const lead = stepCell(
      step,
      report,
      faults.flatMap(({ proof }) => measurementsOf(proof)).length,
    );
    return faults.map(({ proof }, position) => faultRows(proof, position === 0 && lead, report));
  });
  const table = markup`<table class="wide">
<thead><tr><th>Step</th><th>Fault and members</th><th>Measured</th><th>Before</th><th>During</th><th>After</th><th>Proof</th></tr></thead>
<tbody>${rows}</tbody>
</table>`;
  return markup`${scrolling("Faults", table)}${leftOut > 0 && markup`<p class="soft">${counted(leftOut)} more faults are in report.json.</p>`}`;
}

type Load = NonNullable<Report["load"]>;

function outcomeTable(load: Load): Markup {
  const rows = outcomesOf(load).map(
    ({ outcome, count }) =>
      markup`<tr class="${count === 0 && "zero"}"><th scope="row">${outcome}</th><td class="soft">${PAYMENT_OUTCOMES[outcome]}</td><td class="number">${counted(count)}</td></tr>`,
  );
  return scrolling(
    "Outcomes",
    markup`<table>
<thead><tr><th colspan="2">Outcome</th><th class="number">Payments</th></tr></thead>
<tbody>${rows}</tbody>
<tfoot><tr><th colspan="2">offered</th><td class="number">${counted(load.offered)}</td></tr></tfoot>
</table>`,
  );
}

/** From the first bucket with a payment to the last. */
function histogramTable({ histogram, final }: Load): Content {
  const first = histogram.findIndex(({ count }) => count > 0);
  const last = histogram.findLastIndex(({ count }) => count > 0);
  const rows = histogram.map(({ upToMs, count }, position) => {
    const from = formatDuration(histogram[position - 1]?.upToMs ?? 0);
    const range = upToMs === null ? `over ${from}` : `${from} to ${formatDuration(upToMs)}`;
    return markup`<tr class="${count === 0 && "zero"}"><td>${range}</td><td class="whole">${meter(count / final)}${percent(count / final)}</td><td class="number">${counted(count)}</td></tr>`;
  });
  return (
    final > 0 &&
    scrolling(
      "Times to finality",
      markup`<table>
<thead><tr><th colspan="2">Time to finality, halts included</th><th class="number">Payments</th></tr></thead>
<tbody>${rows.slice(first, last + 1)}</tbody>
<tfoot><tr><th colspan="2">final</th><td class="number">${counted(final)}</td></tr></tfoot>
</table>`,
    )
  );
}

export const loadTables = (load: Load): Markup =>
  markup`<div class="halves">${[outcomeTable(load), histogramTable(load)]}</div>`;
