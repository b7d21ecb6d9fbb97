// Runs and judges small forms. A small form holds if every figure was measured, every figure that does not depend on
// the machine meets its target, and the control misses its own. The small form of a test is that test.

import { formatFailure } from "../tools/coded-error.ts";
import type { Benchmark, Say, SmallRun } from "./benchmark.ts";
import { describeFigure } from "./figure.ts";
import { type LongTest, runLongTest } from "./long-tests.ts";

/** What is wrong with the result of a small form. */
export function problemsOf({ figures, control }: SmallRun): readonly string[] {
  const problems = figures
    .filter(({ isMeasured, isMet, isTimed }) => !isMeasured || !(isMet || isTimed))
    .map(describeFigure);
  const { name, isMeasured, isMet } = control.figure;
  if (!figures.some((one) => one.name === name))
    problems.push(`the control takes "${name}", which the benchmark does not report`);
  if (!isMeasured || isMet)
    problems.push(`it cannot fail: with ${control.fault}, ${describeFigure(control.figure)}`);
  return problems;
}

async function runSmallForm(chosen: Benchmark | LongTest, say: Say): Promise<readonly string[]> {
  try {
    if ("file" in chosen) {
      const { figures } = await runLongTest(chosen, say, 0);
      return figures.filter(({ isMet }) => !isMet).map(describeFigure);
    }
    const run = await chosen.small(say);
    for (const one of run.figures) say(describeFigure(one));
    if (run.detail) say(run.detail);
    say(`with ${run.control.fault}, ${describeFigure(run.control.figure)}`);
    return problemsOf(run);
  } catch (error) {
    return [formatFailure(error)];
  }
}

/** Runs them in turn, also after a failure, and prints a line for each at the end. Returns the exit code. */
export async function runSmallForms(
  benchmarks: readonly (Benchmark | LongTest)[],
  say: Say,
  isJson: boolean,
): Promise<number> {
  const results = [];
  for (const benchmark of benchmarks) {
    const { name } = benchmark;
    say(`==> ${name}`);
    const startedAtMs = performance.now();
    const problems = await runSmallForm(benchmark, say);
    const seconds = Math.round((performance.now() - startedAtMs) / 1_000);
    for (const problem of problems) say(`FAIL ${name}: ${problem}`);
    results.push({ name, pass: problems.length === 0, seconds, problems });
  }
  for (const result of results) {
    const { name, pass, seconds, problems } = result;
    const line = `${pass ? "ok  " : "FAIL"} ${name.padEnd(24)} ${`${seconds}`.padStart(5)} s  ${problems.join("; ")}`;
    console.log(isJson ? JSON.stringify(result) : line.trimEnd());
  }
  return results.every(({ pass }) => pass) ? 0 : 1;
}
