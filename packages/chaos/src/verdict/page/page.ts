// report.html: the verdict, the timeline and the tables on one page. It is a function of report.json alone. Pure.

import { commandLineOf } from "../application.ts";
import { clockText, roughText } from "../drawing/axes.ts";
import { timelineOf } from "../drawing/chart.ts";
import { type Content, type Markup, markup } from "../markup.ts";
import type { Report } from "../report.ts";
import { usageTexts } from "../summary.ts";
import { documentOf, OUTCOME_TONES, section, utcText } from "./document.ts";
import { periodSection } from "./period-section.ts";
import { checkTable, counted, faultTable, loadTables, resultOf, scrolling } from "./tables.ts";
import { testedSection } from "./tested-section.ts";

const MAX_REASONS = 20;

const plural = (count: number, noun: string): string =>
  `${counted(count)} ${noun}${count === 1 ? "" : "s"}`;

function headerOf({ name, members, seed, startedAt, durationMs }: Report): Markup {
  const validators = members.filter(({ power }) => power > 0).length;
  const facts = [
    utcText(startedAt),
    `ran for ${clockText(durationMs)}`,
    plural(validators, "validator"),
    ...(members.length > validators ? [plural(members.length - validators, "full node")] : []),
    `seed ${seed}`,
  ];
  return markup`<header><p class="soft">TimeCoin chaos experiment</p><h1>${name}</h1><p class="soft">${facts.join(" · ")}</p></header>`;
}

function verdictOf({ outcome, reasons, checks, steps }: Report): Markup {
  const hasFaults = steps.some(({ injections }) => injections.length > 0);
  const failed = checks.filter(({ result }) => result === "Fail").length;
  const meaning = {
    Passed: `All ${checks.length} checks held.${hasFaults ? " Every fault had its effect and ended." : ""}`,
    Failed: `${failed} of ${checks.length} checks failed.`,
    Inconclusive: "No check is known to have failed, but the run proves nothing.",
  }[outcome];
  const more = reasons.length - MAX_REASONS;
  const shown = [
    ...reasons.slice(0, MAX_REASONS),
    ...(more > 0 ? [`${more} more are in report.json`] : []),
  ];
  return markup`<section class="verdict ${OUTCOME_TONES[outcome]}"><h2>${resultOf(OUTCOME_TONES[outcome], outcome)}</h2>
<p>${meaning}</p>${shown.length > 0 && markup`<ul>${shown.map((reason) => markup`<li>${reason}</li>`)}</ul>`}</section>`;
}

const figure = (name: string, value: string, note: string): Markup =>
  markup`<div><dt>${name}</dt><dd><b>${value}</b><small>${note}</small></dd></div>`;

function haltFigure({ halts }: Report): Markup {
  if (halts.length === 0) return figure("Halts", "none", "blocks kept coming");
  const longest = halts.reduce((a, b) => (b.toMs - b.fromMs > a.toMs - a.fromMs ? b : a));
  const note = longest.isAllowed ? "allowed: no quorum" : `at height ${counted(longest.height)}`;
  return figure(
    halts.length === 1 ? "Halt" : `Longest of ${counted(halts.length)} halts`,
    roughText(longest.toMs - longest.fromMs),
    note,
  );
}

function loadFigures({ load }: Report): Content {
  if (load === null) return false;
  const { p50, p99 } = load.finalityMs;
  return [
    figure("Final payments", counted(load.final), `of ${counted(load.offered)} offered`),
    p50 !== null &&
      p99 !== null &&
      figure("Finality, median", roughText(p50), `p99 ${roughText(p99)}, halts included`),
  ];
}

function usageFigure({ usage }: Report): Content {
  if (usage === undefined) return false;
  const { cpu, memory } = usageTexts(usage);
  return figure("Memory of a member", memory, `at most; CPU time ${cpu}`);
}

function figuresOf(report: Report): Markup {
  const { steps, series } = report;
  const injections = steps.flatMap((step) => step.injections);
  const hit = new Set(injections.flatMap(({ members }) => members));
  const blocks = series.blockInterval.length;
  const { height } = series.start;
  return markup`<section aria-label="Figures"><dl>${[
    figure(
      "Faults",
      counted(injections.length),
      `in ${plural(steps.length, "step")}, at ${plural(hit.size, "member")}`,
    ),
    figure("Blocks", counted(blocks), `height ${counted(height)} to ${counted(height + blocks)}`),
    haltFigure(report),
    loadFigures(report),
    usageFigure(report),
  ]}</dl></section>`;
}

function loadSection({ load, experiment }: Report): Content {
  if (load === null) return false;
  const rate = plural(experiment.load?.ratePerSecond ?? 0, "payment");
  const bursts = experiment.load?.burst === undefined ? "" : ", and bursts";
  const hasRates = experiment.steps.some((step) => step.load !== undefined);
  return section(
    "Load",
    `${rate} a second${hasRates ? " or the rate of the step" : ""}${bursts}. Each has exactly one outcome.`,
    loadTables(load),
  );
}

function applicationSection({ application }: Report): Content {
  if (application === undefined) return false;
  const { command, output } = application;
  const lines = [`$ ${commandLineOf(command)}`, ...output];
  return section(
    "Application",
    "Its command, and the end of its output.",
    markup`<pre>${lines}</pre>`,
  );
}

export function pageOf(report: Report): string {
  const timeline = scrolling("Timeline", timelineOf(report));
  const body = [
    headerOf(report),
    verdictOf(report),
    figuresOf(report),
    periodSection(report),
    section("Timeline", "As the runner saw it. The times of the faults are shaded.", timeline),
    section("Checks", "Each observed value against its limit.", checkTable(report)),
    section(
      "Faults",
      "Each effect is measured before, during and after its step.",
      faultTable(report),
    ),
    loadSection(report),
    testedSection(report.tested),
    applicationSection(report),
    section(
      "Run it again",
      "The same seed selects the same members, except for the leader.",
      markup`<pre>${report.replay}</pre>`,
    ),
  ];
  return documentOf(`${report.name}: ${report.outcome}`, body);
}
