// Writes the verdict as junit.xml: one test case per check, and one for the experiment. An inconclusive result is an
// error, so that no pipeline turns green by mistake. Pure.

import { whyUnmeasured } from "./check.ts";
import type { Verdict } from "./judge.ts";
import type { RunName } from "./report.ts";

const ESCAPES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
};

/** Escapes text for XML, which does not allow control characters. */
export const xmlText = (text: string): string =>
  text.replaceAll(/\p{Cc}/gu, " ").replaceAll(/[&<>"]/g, (sign) => ESCAPES[sign] ?? "");

interface Case {
  readonly name: string;
  readonly problem?: readonly [tag: "failure" | "error", message: string];
}

const replayLine = (replay: string): string => xmlText(`run it again: ${replay}`);

function caseXml({ name: suite, replay }: RunName, { name, problem }: Case): string {
  const head = `  <testcase classname="${xmlText(suite)}" name="${xmlText(name)}"`;
  if (problem === undefined) return `${head}/>`;
  const [tag, message] = problem;
  const reason = xmlText(message);
  // GitLab shows only this content: neither the attribute nor the suite's system-out.
  const content = `${reason}\n${replayLine(replay)}`;
  return `${head}>\n    <${tag} message="${reason}">${content}</${tag}>\n  </testcase>`;
}

export function junitOf(run: RunName, { outcome, reasons, checks }: Verdict): string {
  const { name, replay } = run;
  const cases = checks.map((check): Case => {
    if (check.result === "Pass") return { name: check.name };
    const message = `${check.observed}, allowed ${check.limit}`;
    return check.result === "Fail"
      ? { name: check.name, problem: ["failure", message] }
      : { name: check.name, problem: ["error", whyUnmeasured(check)] };
  });
  const whole: Case =
    outcome === "Inconclusive"
      ? { name: "experiment", problem: ["error", reasons.join("; ")] }
      : { name: "experiment" };
  const all = [whole, ...cases];
  const count = (tag: string): number => all.filter(({ problem }) => problem?.[0] === tag).length;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuite name="${xmlText(name)}" tests="${all.length}" failures="${count("failure")}" errors="${count("error")}">`,
    ...all.map((one) => caseXml(run, one)),
    `  <system-out>${replayLine(replay)}</system-out>`,
    "</testsuite>\n",
  ].join("\n");
}
