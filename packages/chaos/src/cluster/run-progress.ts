// The run as reported to the operator: the steps so far, and the result.

import type { BegunStep, StepListener } from "../experiment-run.ts";
import { kindOf } from "../plan/experiment.ts";
import { powerOf } from "../plan/member.ts";
import {
  MAX_ANSWER_BYTES,
  MAX_ROWS,
  MAX_TEXT,
  type RunProgress,
  type RunResult,
} from "../plan/runner-protocol.ts";
import type { StageName } from "../plan/upgrade.ts";
import type { Check } from "../verdict/check.ts";
import type { StepFacts } from "../verdict/observations.ts";
import type { ReportFiles } from "../verdict/report-files.ts";

export class ProgressTracker implements StepListener {
  progress: RunProgress = { resolved: [], injection: [] };

  began({ index, name, repetition, hits, prediction }: BegunStep): void {
    const rows = hits.map(({ fault, members }) => ({
      step: name,
      repetition,
      kind: kindOf(fault),
      members: members.map((member) => member.name),
      power: powerOf(members),
      predicted: prediction,
    }));
    const resolved = [...this.progress.resolved, ...rows].slice(-MAX_ROWS);
    this.progress = { ...this.progress, step: { index, name, repetition }, resolved };
  }

  staged(stage: StageName): void {
    const { step } = this.progress;
    this.progress = { ...this.progress, step: step && { ...step, stage } };
  }

  ended({ name: step, repetition, injections, change }: StepFacts): void {
    const rows = injections.map((one) => {
      const { kind, metric, before, during, after, hasBitten: bit, isCleared: cleared } = one;
      return { step, repetition, kind, metric, before, during, after, bit, cleared };
    });
    if (change !== undefined) {
      const { change: kind, made, wanted, isFinished: cleared } = change;
      const during = `${made} of ${wanted}`;
      const readings = {
        metric: "steps made under the faults",
        before: `0 of ${wanted}`,
        during,
        after: during,
      };
      rows.push({ step, repetition, kind, ...readings, bit: made > 0, cleared });
    }
    const injection = [...this.progress.injection, ...rows].slice(-MAX_ROWS);
    this.progress = { ...this.progress, injection };
  }
}

function injectedOf(steps: readonly StepFacts[]): RunResult["injected"] {
  const injections = steps.flatMap((step) => step.injections);
  if (steps.some(({ change }) => change?.made === 0)) return "DidNotBite";
  if (injections.length === 0) return "NotMeasured";
  if (injections.some(({ hasBitten }) => !hasBitten)) return "DidNotBite";
  return injections.every(({ isCleared }) => isCleared) ? "AllBit" : "NotCleared";
}

/** The operator rejects an oversized response, and the verdict must still reach it. */
const bounded = ([name, text]: readonly [string, string]) =>
  text.length <= MAX_ANSWER_BYTES / 4
    ? [name, text]
    : [`${name}.omitted`, "It is too large for a ConfigMap. Shorten the run.\n"];

/** A status has a limited number of rows. Passed checks give way first, and the report has them all. */
function shownChecks(checks: readonly Check[]): readonly Check[] {
  const isPassed = ({ result }: Check): number => Number(result === "Pass");
  const kept = new Set(checks.toSorted((a, b) => isPassed(a) - isPassed(b)).slice(0, MAX_ROWS));
  return checks.filter((check) => kept.has(check));
}

export const resultOf = ({ report, files }: ReportFiles): RunResult => ({
  verdict: report.outcome,
  reasons: [...report.reasons],
  checks: shownChecks(report.checks).map(({ name, result, observed, limit, baseline, note }) => ({
    name,
    result,
    observed: observed.slice(0, MAX_TEXT),
    limit,
    ...(baseline === undefined ? {} : { baseline }),
    ...(note === undefined ? {} : { note: note.slice(0, MAX_TEXT) }),
  })),
  injected: injectedOf(report.steps),
  files: Object.fromEntries(Object.entries(files).map(bounded)),
});
