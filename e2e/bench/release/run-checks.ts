// `npm run release:checks`: runs the checks that have not passed on this code, and lists the state of all. Each result
// is saved at once, so an interruption loses only the check that was running.

import { appendFileSync } from "node:fs";
import { logPath } from "../../tools/cluster/cache.ts";
import { withCacheLock } from "../../tools/cluster/cache-lock.ts";
import { processIdentity } from "../../tools/cluster/process-identity.ts";
import { ToolingError } from "../../tools/coded-error.ts";
import { Progress } from "../../tools/progress.ts";
import { describeFigure } from "../figure.ts";
import { currentCommit } from "../record/conditions.ts";
import { figuresOfProcess } from "./check-process.ts";
import { blocksRelease, type ReleaseCheck } from "./plan.ts";
import { type CheckStatus, readResult, statusesOf, writeResult } from "./results.ts";

export interface ChecksOptions {
  readonly checks: readonly ReleaseCheck[];
  /** The checkout. */
  readonly root: string;
  /** The program that measures one benchmark. Its arguments are the name and `--json`. */
  readonly program: string;
  /** Added to that program's environment. */
  readonly env: NodeJS.ProcessEnv;
  /** Removes what a check may leave behind outside its processes. */
  readonly cleanUp: () => Promise<void>;
  readonly isJson: boolean;
}

const logOf = (name: string): string => logPath(`release-check-${name}`);

const durationOf = (minutes: number): string =>
  minutes < 60 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;

function summaryOf(statuses: readonly CheckStatus[]): string {
  const open = statuses.filter(({ state }) => state !== "passed");
  const passed = `${statuses.length - open.length} of ${statuses.length} checks have passed on this code.`;
  const minutes = open.reduce((sum, one) => sum + one.minutes, 0);
  return open.length === 0 ? passed : `${passed} Expect ${durationOf(minutes)} for the rest.`;
}

/** Prints the state and the expected time of each check. Returns whether all have passed. */
export function listChecks({ checks, root, isJson }: ChecksOptions): boolean {
  const statuses = statusesOf(checks, root);
  for (const { name, kind, state, minutes, notes } of statuses) {
    const row = `${name.padEnd(27)}${kind.padEnd(13)}${state.padEnd(12)}${durationOf(minutes).padStart(11)}`;
    const log = state === "failed" ? [`The log is ${logOf(name)}`] : [];
    if (isJson) console.log(JSON.stringify({ name, kind, state, minutes, notes }));
    else console.log([row, ...notes, ...log].join("\n    "));
  }
  if (!isJson) console.log(summaryOf(statuses));
  return statuses.every(({ state }) => state === "passed");
}

/** Some checks clone the checkout, and would not see an uncommitted change. Errors: BENCHMARK_CODE_CHANGED. */
function requireCommit(commit: string, root: string): void {
  const now = currentCommit(root);
  const isDirty = now.endsWith("+");
  if (now === commit && !isDirty) return;
  throw new ToolingError({
    code: "BENCHMARK_CODE_CHANGED",
    thing: "the code",
    place: root,
    reason: isDirty ? "it has uncommitted changes" : "it changed while the checks ran",
  });
}

async function runCheck(check: CheckStatus, commit: string, options: ChecksOptions): Promise<void> {
  const { name, key, program = options.program } = check;
  const { root, env } = options;
  const started = { key, minutes: readResult(name)?.minutes, notes: [] };
  writeResult(name, { ...started, state: "running", runner: processIdentity(process.pid) });
  const logFile = logOf(name);
  appendFileSync(logFile, `==> commit ${commit}, ${new Date().toISOString()}\n`);
  const startedAtMs = performance.now();
  const figures = await figuresOfProcess([program, name, "--json"], { cwd: root, env, logFile });
  requireCommit(commit, root);
  const minutes = Math.ceil((performance.now() - startedAtMs) / 60_000);
  const notes = figures.filter(({ isMet }) => !isMet).map(describeFigure);
  if (figures.length === 0) notes.push("The benchmark ended without a result.");
  const hasFailed = figures.length === 0 || figures.some((one) => blocksRelease(check, one));
  if (hasFailed) writeResult(name, { ...started, state: "failed", notes });
  else writeResult(name, { key, state: "passed", minutes, notes });
  console.error([`${name} ${hasFailed ? "FAILED" : "passed"}`, ...notes].join("; "));
}

/** Continues after a failed check. Returns the exit code. Errors: BENCHMARK_CODE_CHANGED, CLUSTER_LOCKED. */
export async function runChecks(options: ChecksOptions): Promise<number> {
  const { checks, root, cleanUp } = options;
  const commit = currentCommit(root);
  requireCommit(commit, root);
  const runOpenChecks = async (): Promise<void> => {
    const tried = new Set<string>();
    for (;;) {
      await cleanUp();
      const statuses = statusesOf(checks, root);
      const open = statuses.filter(({ name, state }) => state !== "passed" && !tried.has(name));
      // A check that has failed on this code will probably fail again, so it runs last.
      const next = open.find(({ state }) => state !== "failed") ?? open[0];
      if (next === undefined) return;
      tried.add(next.name);
      console.error(`==> ${next.name}, about ${durationOf(next.minutes)}. ${summaryOf(statuses)}`);
      await runCheck(next, commit, options);
    }
  };
  await withCacheLock(new Progress(), runOpenChecks, "release-checks.lock");
  return listChecks(options) ? 0 : 1;
}
