// Searches for planted bugs with random seeds, for all if none is named. A finding counts only if the same run is safe
// and live without the bug. Logs each search, and prints the names of the bugs that it missed as one line of JSON.
// Exit code 1 if it missed any.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { isFailure } from "../command/run-report.ts";
import { runRequest } from "../command/run-request.ts";
import { createToolCommand, numberFrom, oneOf, wholeFrom } from "../command/tool-options.ts";
import { PLANTED_BUGS } from "./planted-bugs.ts";
import type { Finding, Trial, TrialResult } from "./search.ts";

interface Flags {
  readonly bug: readonly string[];
  readonly budgetCpuSeconds: number;
  readonly jobs: number;
  readonly seed?: number;
}

const known = PLANTED_BUGS.map(({ name }) => name);
const addBug = (name: string, earlier: readonly string[]) => [...earlier, oneOf(known)(name)];
const values = createToolCommand("node node/sim/planted/find.ts")
  .option("--bug <name>", "search for this bug; may be repeated", addBug, [])
  .option("--budget-cpu-seconds <count>", "for each bug", numberFrom(0.001), 600)
  .option("--jobs <count>", "parallel searches", wholeFrom(1), 1)
  .option("--seed <number>", "the first seed (default: a random one)", wholeFrom(0))
  .parse()
  .opts<Flags>();
const waiting = [...(values.bug.length === 0 ? known : values.bug)];
const missed: string[] = [];
await Promise.all(Array.from({ length: values.jobs }, searchWaitingBugs));
console.log(JSON.stringify(missed));
process.exitCode = Number(missed.length > 0);

async function searchWaitingBugs(): Promise<void> {
  for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) {
    const result = await search(name);
    logResult(name, result);
    if (result.found === undefined) missed.push(name);
  }
}

/** Searches until the bug is found or has used its CPU time. */
async function search(name: string): Promise<TrialResult> {
  const seed = values.seed ?? Math.floor(Math.random() * 2 ** 40);
  let [runs, cpuSeconds] = [0, 0];
  while (cpuSeconds < values.budgetCpuSeconds) {
    const budgetCpuSeconds = values.budgetCpuSeconds - cpuSeconds;
    const { found, ...spent } = await runTrial({ name, from: { seed, runs }, budgetCpuSeconds });
    runs += spent.runs;
    cpuSeconds += spent.cpuSeconds;
    if (found !== undefined && isTheBug(found)) return { runs, cpuSeconds, found };
  }
  return { runs, cpuSeconds, found: undefined };
}

/** Whether the same run passes without the bug. */
function isTheBug({ request }: Finding): boolean {
  const passes = !isFailure(runRequest(request), request.faulty);
  if (!passes)
    console.error(`seed ${request.seed}, ${request.nodes} nodes: fails without any planted bug`);
  return passes;
}

async function runTrial(trial: Trial): Promise<TrialResult> {
  const child = spawn(
    process.execPath,
    [join(import.meta.dirname, "trial.ts"), JSON.stringify(trial)],
    {
      stdio: ["ignore", "pipe", "inherit"],
    },
  );
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
  });
  const [code] = (await once(child, "close")) as [number | null];
  if (code !== 0) throw new Error(`${trial.name}: its process ended with ${code ?? "no end"}`);
  return JSON.parse(output) as TrialResult;
}

function logResult(name: string, { runs, cpuSeconds, found }: TrialResult): void {
  const what =
    found === undefined
      ? "not found"
      : `seed ${found.request.seed}, ${found.request.nodes} nodes, ${found.request.mode}: ${found.outcome}: ${found.reason}`;
  console.error(`${cpuSeconds.toFixed(1)} s, ${runs} runs: ${name}: ${what}`);
}
