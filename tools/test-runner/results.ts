// The results of steps, and the summary at the end of a run. Each failed test is named again in the summary, so that
// the end of a log is enough.

import { readFileSync } from "node:fs";
import { relative } from "node:path";

export interface Result {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** Each failed test with its reason. */
  readonly failures: readonly string[];
  readonly files: readonly { readonly file: string; readonly durationMs: number }[];
}

export interface StepResult extends Result {
  readonly name: string;
  readonly durationMs: number;
  readonly isBackground: boolean;
  /** How busy the machine's cores were meanwhile, from 0 to 1. */
  readonly busyShare: number;
}

const SLOWEST_FILES = 10;
const MAX_REASON_CHARS = 2_000;

/** The result of a step that is one test. */
export const oneTest = (isFine: boolean, failure: string): Result => ({
  passed: isFine ? 1 : 0,
  failed: isFine ? 0 : 1,
  skipped: 0,
  failures: isFine ? [] : [failure],
  files: [],
});

interface TestReport {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly numPendingTests: number;
  readonly numTodoTests: number;
  readonly testResults: readonly FileReport[];
}

interface FileReport {
  readonly name: string;
  readonly status: string;
  /** Why the file itself failed, outside any test. */
  readonly message: string;
  readonly assertionResults: readonly {
    readonly status: string;
    readonly fullName: string;
    readonly failureMessages: readonly string[] | null;
  }[];
}

/** Reads the JSON report and the file times of a Vitest run that ended with this exit code. */
export function readReport(outputFile: string, timesFile: string, code: number): Result {
  try {
    const report = JSON.parse(readFileSync(outputFile, "utf8")) as TestReport;
    const failures = report.testResults.flatMap(failuresOf);
    if (code !== 0 && failures.length === 0) failures.push(`the test runner ended with ${code}`);
    return {
      passed: report.numPassedTests,
      failed: Math.max(report.numFailedTests, failures.length),
      skipped: report.numPendingTests + report.numTodoTests,
      failures,
      files: JSON.parse(readFileSync(timesFile, "utf8")) as Result["files"],
    };
  } catch (error) {
    const failure = `the test runner left no report (exit code ${code}): ${String(error)}`;
    return oneTest(false, failure);
  }
}

/** Of one test file: its failed tests, or that it could not be run. */
function failuresOf({ name, status, message, assertionResults }: FileReport): string[] {
  const file = relative(process.cwd(), name);
  const failed = assertionResults.filter((test) => test.status === "failed");
  if (failed.length === 0 && status === "failed")
    return [`${file}: ${reasonIn(message) || "a hook failed, or its worker ended early"}`];
  return failed.map(
    ({ fullName, failureMessages }) =>
      `${file} > ${fullName}: ${reasonIn(failureMessages?.[0] ?? "no reason given")}`,
  );
}

/** A failure as one line, without its stack. Later lines often hold the cause, such as a seed or a pod's state. */
function reasonIn(message: string): string {
  const [text = ""] = message.split(/^\s+at /m, 1);
  return text.replaceAll(/\s+/g, " ").trim().slice(0, MAX_REASON_CHARS);
}

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1).padStart(7)} s`;

const remarkOn = ({ isBackground, busyShare }: StepResult): string =>
  isBackground ? "in the background" : `cores ${Math.round(100 * busyShare)} % busy`;

/** The slowest files, each step, each failure, and last the line "N passed, N failed, N skipped". */
export function summary(steps: readonly StepResult[], totalMs: number): string {
  // In the background, a file's time is mostly spent waiting for a core.
  const slowest = steps
    .flatMap(({ files, isBackground }) => (isBackground ? [] : files))
    .toSorted((a, b) => b.durationMs - a.durationMs)
    .slice(0, SLOWEST_FILES)
    .map(({ file, durationMs }) => `${seconds(durationMs)}  ${file}`);
  const count = (key: "passed" | "failed" | "skipped"): string =>
    `${steps.reduce((sum, step) => sum + step[key], 0)} ${key}`;
  return [
    ...(slowest.length === 0 ? [] : ["The slowest files:", ...slowest, ""]),
    ...steps.map(
      (step) =>
        `${step.failed === 0 ? "ok  " : "FAIL"} ${step.name.padEnd(28)} ${seconds(step.durationMs)}  ${remarkOn(step)}`,
    ),
    `     ${"all".padEnd(28)} ${seconds(totalMs)}`,
    ...steps.flatMap(({ failures }) => failures.map((failure) => `FAIL ${failure}`)),
    [count("passed"), count("failed"), count("skipped")].join(", "),
  ].join("\n");
}
