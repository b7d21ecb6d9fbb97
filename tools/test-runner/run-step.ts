// Runs one step of a plan, in the foreground or at a low priority.

import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { cpus, setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import type { Step } from "./plans.ts";
import { oneTest, readReport, type StepResult } from "./results.ts";

/** About a tenth of a normal share. With less, Vitest would time out while it starts its workers. */
const BACKGROUND_NICENESS = 10;

/** The process groups of the background, which Ctrl-C does not reach. */
const groups = new Set<number>();

export function stopBackground(): void {
  for (const pid of groups) process.kill(-pid, "SIGTERM");
}

/** Linux first divides the CPU among sessions and containers, so the step's own session needs the priority too. */
function lowerPriority(pid: number): void {
  const session = `/proc/${pid}/autogroup`;
  try {
    setPriority(pid, BACKGROUND_NICENESS);
    if (existsSync(session)) writeFileSync(session, `${BACKGROUND_NICENESS}`);
  } catch (error) {
    console.error(`warning: a background step may slow the other tests: ${String(error)}`);
  }
}

function exitCodeOf(child: ChildProcess): Promise<number> {
  return new Promise((resolve) => {
    child.once("error", (error) => {
      console.error(error.message);
      resolve(1);
    });
    child.once("close", (code) => resolve(code ?? 1));
  });
}

/** The output of a background step is printed in one piece when it ends. */
async function execute(
  { name, command: [program, ...args], env }: Step,
  isBackground: boolean,
): Promise<number> {
  const options = { env: { ...process.env, ...env }, detached: isBackground };
  if (!isBackground) {
    console.log(`\n==> ${name}`);
    return await exitCodeOf(
      spawn(program, args, { ...options, stdio: ["ignore", "inherit", "inherit"] }),
    );
  }
  const child = spawn(program, args, { ...options, stdio: ["ignore", "pipe", "pipe"] });
  const printed: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (part: Buffer) => printed.push(part));
  const { pid } = child;
  if (pid !== undefined) {
    groups.add(pid);
    child.once("exit", () => groups.delete(pid));
    lowerPriority(pid);
  }
  const code = await exitCodeOf(child);
  console.log(`\n==> ${name}, which ran in the background\n${Buffer.concat(printed).toString()}`);
  return code;
}

/** The mean over all cores, since the machine started. */
function idleMs(): number {
  const cores = cpus();
  return cores.reduce((sum, { times }) => sum + times.idle / cores.length, 0);
}

export async function runStep(step: Step, isBackground: boolean): Promise<StepResult> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "timecoin-tests-"));
  const report = join(scratch.path, "report.json");
  const times = join(scratch.path, "times.json");
  const isVitest = step.project !== undefined;
  const reporters = isVitest
    ? [
        "--reporter=default",
        "--reporter=json",
        `--reporter=${join(import.meta.dirname, "file-times.ts")}`,
        `--outputFile.json=${report}`,
      ]
    : [];
  const [startedAtMs, idleBeforeMs] = [performance.now(), idleMs()];
  const code = await execute(
    {
      ...step,
      command: [...step.command, ...reporters],
      env: { ...step.env, TEST_FILE_TIMES: times },
    },
    isBackground,
  );
  const result = isVitest
    ? readReport(report, times, code)
    : oneTest(code === 0, `${step.command.join(" ")} failed: see its output above`);
  const durationMs = performance.now() - startedAtMs;
  const busyShare = Math.max(0, 1 - (idleMs() - idleBeforeMs) / durationMs);
  return { ...result, name: step.name, durationMs, isBackground, busyShare };
}
