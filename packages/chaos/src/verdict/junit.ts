// Writes the verdict as junit.xml: one test case per check, and one for the experiment. An inconclusive result is an
// error, so that no pipeline turns green by mistake. Pure.

import { APPLICATION_CHECK } from "./application.ts";
import { type Check, figureOf, whyUnmeasured } from "./check.ts";
import { type Case, suiteOf } from "./junit-suite.ts";
import { testedProperties } from "./page/tested-section.ts";
import { periodLines } from "./period-text.ts";
import type { Report } from "./report.ts";
import { faultLines, loadLines } from "./summary.ts";

/** Keeps junit.xml small enough for a ConfigMap. */
const MAX_FAULT_LINES = 100;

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
  const cases = [experimentCase(report), ...report.checks.map((check) => checkCase(check, report))];
  return suiteOf(report, cases, testedProperties(report.tested));
}
