// The worker thread of trial.ts. It plants the bug, then runs seeds until one fails, announcing each before it
// starts.

import { enableCompileCache, flushCompileCache } from "node:module";
import { parentPort, workerData } from "node:worker_threads";
import { plant } from "./plant.ts";
import { bugNamed } from "./planted-bugs.ts";
import { runsFrom, type Trial } from "./search.ts";
import type { TrialMessage } from "./trial.ts";

const { name, from } = workerData as Trial;
const bug = bugNamed(name);
if (bug === undefined) throw new Error(`no planted bug "${name}"`);
const planted = plant(bug);
// Most searches take less time than compiling. Node recompiles a file whose text differs, so planted files are safe.
enableCompileCache();
// The simulator imports the product's modules, which must not be loaded before the bug is planted.
const { runRequest } = await import("../command/run-request.ts");
const { isFailure } = await import("../command/run-report.ts");
flushCompileCache();
const missing = planted.missing()[0];
if (missing !== undefined) throw new Error(`${name}: ${missing.file} is never loaded`);
for (const request of runsFrom(from, bug)) {
  post({ type: "runs", request });
  const report = runRequest(request);
  if (!isFailure(report, request.faulty)) continue;
  // The rest is a stack trace into a temporary copy of the tree.
  const [reason = ""] = report.reason.split("\n");
  post({ type: "found", found: { request, outcome: report.outcome, reason } });
  break;
}

function post(message: TrialMessage): void {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
  parentPort?.postMessage(message);
}
