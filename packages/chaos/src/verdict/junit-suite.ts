// The XML of a JUnit test suite. Pure.

import { type Content, type Markup, markup } from "./markup.ts";

export interface Case {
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

interface Suite {
  readonly name: string;
  readonly startedAt: string;
  readonly durationMs: number;
  readonly replay?: string;
}

const seconds = (durationMs: number): string => (durationMs / 1_000).toFixed(3);

const againOf = ({ replay }: Suite): Content => replay !== undefined && `run it again: ${replay}`;

function caseXml(suite: Suite, { name, timeMs, output, problem }: Case): Markup {
  // GitLab shows only this content: neither the attribute nor the suite's system-out.
  const element =
    problem &&
    markup`    <${problem.tag} message="${problem.reasons.join("; ")}">${[problem.reasons, problem.printed, againOf(suite)]}</${problem.tag}>\n`;
  return markup`  <testcase classname="${suite.name}" name="${name}" time="${seconds(timeMs)}">
${element}    <system-out>${output}</system-out>
  </testcase>`;
}

export function suiteOf(suite: Suite, cases: readonly Case[], properties: Content): string {
  const { name, startedAt, durationMs } = suite;
  const count = (tag: string): number => cases.filter(({ problem }) => problem?.tag === tag).length;
  // The schema of JUnit has neither fractions nor a zone in a timestamp.
  const timestamp = startedAt.slice(0, "2026-01-01T00:00:00".length);
  return markup`<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="${name}" tests="${cases.length}" failures="${count("failure")}" errors="${count("error")}" time="${seconds(durationMs)}" timestamp="${timestamp}">
${properties}${cases.map((one) => caseXml(suite, one))}
  <system-out>${againOf(suite)}</system-out>
</testsuite>
`.source;
}
