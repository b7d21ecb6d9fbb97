// Writes the verdict as junit.xml: one test case per check, and one for the experiment. An inconclusive result is an
// error, so that no pipeline turns green by mistake. Pure.

import { APPLICATION_CHECK } from "./application.ts";
import { type Check, figureOf, whyUnmeasured } from "./check.ts";
import { type Markup, markup } from "./markup.ts";
import { testedProperties } from "./page/tested-section.ts";
import { periodLines } from "./period-text.ts";
import type { Report } from "./report.ts";
import { faultLines, loadLines } from "./summary.ts";

/** Keeps junit.xml small enough for a ConfigMap. */
const MAX_FAULT_LINES = 100;

interface Case {
  readonly name: string;
  /** Only the experiment takes time. CI systems add the cases up, and all checks look at that same run. */
  readonly timeMs: number;
  readonly output: readonly string[];
  readonly problem?: {
    readonly tag: "failure" | "error";
    readonly reasons: readonly string[];
    /** The end of the application's output. */
    readonly printed?: readonly string[];
  };
}

const seconds = (durationMs: number): string => (durationMs / 1_000).toFixed(3);

function caseXml({ name: suite, replay }: Report, { name, timeMs, output, problem }: Case): Markup {
  // GitLab shows only this content: neither the attribute nor the suite's system-out.
  const element =
    problem &&
    markup`    <${problem.tag} message="${problem.reasons.join("; ")}">${[...problem.reasons, ...(problem.printed ?? []), `run it again: ${replay}`]}</${problem.tag}>\n`;
  return markup`  <testcase classname="${suite}" name="${name}" time="${seconds(timeMs)}">
${element}    <system-out>${output}</system-out>
  </testcase>`;
}

function checkCase(check: Check, { application }: Report): Case {
  const { name, result, limit, samples } = check;
  const figures = `${figureOf(check)}, allowed ${limit}`;
  const printed = name === APPLICATION_CHECK ? (application?.output ?? []) : [];
  const output = [`observed ${figures}; samples: ${samples}`, ...printed];
  const passed = { name, timeMs: 0, output };
  if (result === "Pass") return passed;
  return result === "Fail"
    ? { ...passed, problem: { tag: "failure", reasons: [figures], printed } }
    : { ...passed, problem: { tag: "error", reasons: [whyUnmeasured(check)] } };
}

function experimentCase({ outcome, reasons, steps, periods, load, durationMs }: Report): Case {
  const output = [
    outcome,
    ...periodLines(periods),
    ...loadLines(load),
    ...faultLines(steps, MAX_FAULT_LINES),
  ];
  const whole = { name: "experiment", timeMs: durationMs, output };
  return outcome === "Inconclusive" ? { ...whole, problem: { tag: "error", reasons } } : whole;
}

export function junitOf(report: Report): string {
  const { name, replay, startedAt, durationMs, checks } = report;
  const all = [experimentCase(report), ...checks.map((check) => checkCase(check, report))];
  const count = (tag: string): number => all.filter(({ problem }) => problem?.tag === tag).length;
  // The schema of JUnit has neither fractions nor a zone in a timestamp.
  const timestamp = startedAt.slice(0, "2026-01-01T00:00:00".length);
  return markup`<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="${name}" tests="${all.length}" failures="${count("failure")}" errors="${count("error")}" time="${seconds(durationMs)}" timestamp="${timestamp}">
${testedProperties(report.tested)}${all.map((one) => caseXml(report, one))}
  <system-out>run it again: ${replay}</system-out>
</testsuite>
`.source;
}
