// Searches for one planted bug in its own process, until a run fails or the CPU time is spent, and prints the result as
// one JSON line. The runs are in a worker thread (trial-runs.ts), so that an endless one is detected too.

import { Worker } from "node:worker_threads";
import type { RunRequest } from "../command/run-request.ts";
import type { Finding, Trial, TrialResult } from "./search.ts";

/** A run that takes this long is endless: the longest ones reach MAX_EVENTS in a few seconds. */
const ENDLESS_CPU_SECONDS = 20;
const POLL_MS = 1_000;

/** A message from the worker: its next run, or its finding. */
export type TrialMessage =
  | { readonly type: "runs"; readonly request: RunRequest }
  | { readonly type: "found"; readonly found: Finding };

const trial = JSON.parse(process.argv[2] ?? "{}") as Trial;
let runs = 0;
let current: RunRequest | undefined;
let beganAt = cpuSecondsNow();
const thread = new Worker(new URL("./trial-runs.ts", import.meta.url), { workerData: trial });
thread.on("message", (message: TrialMessage) => {
  if (message.type === "found") return end(message.found);
  const nowCpuSeconds = cpuSecondsNow();
  const isOver = nowCpuSeconds >= trial.budgetCpuSeconds || runs >= (trial.maxRuns ?? Infinity);
  if (isOver) return end(undefined);
  runs++;
  current = message.request;
  beganAt = nowCpuSeconds;
});
thread.on("error", (error) => {
  throw error;
});
setInterval(() => {
  const spent = cpuSecondsNow() - beganAt;
  if (current === undefined || spent < ENDLESS_CPU_SECONDS) return;
  end({ request: current, outcome: "endless", reason: `no end after ${Math.round(spent)} s` });
}, POLL_MS);

function end(found: Finding | undefined): void {
  const result: TrialResult = { runs, cpuSeconds: cpuSecondsNow(), found };
  console.log(JSON.stringify(result));
  process.exit();
}

/** The CPU time of all threads of this process, start-up included. */
function cpuSecondsNow(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000_000;
}
