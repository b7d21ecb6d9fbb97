// The simulator's command line. It runs a range of seeds, or seeds for a given time, over several jobs. For each
// failure it prints the command that repeats it and the smallest run that still fails, and it ends with one JSON
// line. Exit code: 0 if all runs are safe, live and fair, 1 on a failure, 2 on a wrong option.

import { setPriority } from "node:os";
import { countersOf } from "../checks/coverage.ts";
import { addResults, type Batch, type BatchResult, type Failure, NO_RUNS } from "./batch.ts";
import { type CliOptions, readOptions } from "./cli-options.ts";
import { runJobs } from "./jobs.ts";
import { MIXED_SIZES, type RunRequest, replayLine, runRequest, withSeed } from "./run-request.ts";
import { shrink } from "./shrink.ts";
import type { Console } from "./tool-options.ts";

/** The approximate work of one batch. A run counts as n². */
const BATCH_WEIGHT = 1_000;
/** The number of nodes by which a run of mixed size is weighted. */
const MIXED_WEIGHT = 6;
const PROGRESS_MS = 10_000;
/** Further failures are not shrunk. */
const SHRUNK_FAILURES = 2;
const LOWEST_PRIORITY = 19;

/** Runs `npm run sim -- <args>`. */
export async function simCli(args: readonly string[], out: Console): Promise<0 | 1 | 2> {
  const options = readOptions(args, Date.now(), out);
  if (typeof options === "number") return options;
  if (options.idle) setPriority(LOWEST_PRIORITY);
  if (options.trace) {
    const [nodes = MIXED_SIZES] = options.sizes;
    const request = withSeed(requestOf(options, nodes), options.seed, nodes === MIXED_SIZES);
    runRequest(request, (line) => out.log(line));
  }
  const startedAtMs = performance.now();
  const { result, lastSeed } = await runAll(options, out);
  const seconds = (performance.now() - startedAtMs) / 1000;
  const { runs, outcomes, failures, virtualMs, heights } = result;
  const counters = countersOf(options);
  const coverage = Object.fromEntries(counters.map((name) => [name, result.coverage[name]]));
  const { unsafe, stuck, unfair, forked, halted } = outcomes;
  const missing = options.covers ? counters.filter((name) => coverage[name] === 0) : [];
  const isFine =
    unsafe === 0 && (stuck + unfair === 0 || options.faulty === "f+1") && missing.length === 0;
  const runsPerSecond = Number((runs / seconds).toPrecision(3));
  failures.forEach((failure, i) => {
    explain(failure, !options.json && i < SHRUNK_FAILURES, out);
  });
  if (!options.json) {
    const beyond = options.faulty === "f" ? "" : `${forked} forked and seen, ${halted} halted, `;
    const sizes = options.sizes.map((size) => (size === MIXED_SIZES ? "mixed" : size)).join(", ");
    const what = options.members ? "sets that change" : `${sizes} nodes ${sceneOf(options)}`;
    out.log(
      `${runs} runs of ${what}: ${unsafe} unsafe, ${stuck} stuck, ${unfair} unfair, ${beyond}${runsPerSecond} runs/s, seeds ${options.seed} to ${lastSeed}`,
    );
    out.log(`met: ${counters.map((name) => `${name} ${coverage[name]}`).join(", ")}`);
  }
  for (const name of missing) out.error(`not met in these runs: ${name}`);
  const summary = { runs, unsafe, stuck, unfair, forked, halted, runsPerSecond };
  const { timedHeights, longestHeightMs, boundShare } = result;
  const times = { timedHeights, longestHeightMs, boundShare: Number(boundShare.toFixed(3)) };
  const about = { seed: options.seed, lastSeed, virtualMs, heights, ...times, coverage };
  out.log(JSON.stringify({ ...summary, ...about }));
  return isFine ? 0 : 1;
}

function sceneOf({ rules, fair, pauses, storage, takeover, heights }: CliOptions): string {
  if (takeover === true) return "against a takeover";
  if (pauses === true) return "with validators down, frozen or late";
  if (storage === true) return "that prune, beside an archive";
  if (fair === true) return "on uneven links";
  return rules === true ? "across activations" : `to height ${heights}`;
}

async function runAll(options: CliOptions, out: Console) {
  const startedAtMs = performance.now();
  const { seconds, seed } = options;
  const endsAtMs = seconds === undefined ? undefined : startedAtMs + seconds * 1_000;
  let result: BatchResult = NO_RUNS;
  let lastSeed = seed;
  let reportedAtMs = startedAtMs;
  await runJobs(batchesOf(options, endsAtMs), options.jobs, (part, { first, runs }) => {
    result = addResults(result, part);
    lastSeed = Math.max(lastSeed, first.seed + runs - 1);
    const nowMs = performance.now();
    if (seconds === undefined || nowMs < reportedAtMs + PROGRESS_MS) return;
    reportedAtMs = nowMs;
    const spent = (nowMs - startedAtMs) / 1000;
    out.error(
      `${Math.round(spent)} s: ${result.runs} runs, ${Math.round(result.runs / spent)} runs/s, seeds ${seed} to ${lastSeed}, ${result.failures.length} failures`,
    );
  });
  return { result, lastSeed };
}

/** The requested runs, in batches of about equal work. With a time limit, batches follow until it has passed. */
function* batchesOf(
  options: CliOptions,
  endsAtMs: number | undefined,
): Generator<Batch, undefined> {
  const { sizes, seed } = options;
  const most = endsAtMs === undefined ? options.runs : Number.POSITIVE_INFINITY;
  const largest = Math.max(...sizes.map((nodes) => (nodes === MIXED_SIZES ? MIXED_WEIGHT : nodes)));
  const size = Math.max(1, Math.round(BATCH_WEIGHT / largest ** 2));
  for (let done = 0; done < most; done += size) {
    for (const nodes of sizes) {
      if (endsAtMs !== undefined && performance.now() >= endsAtMs) return undefined;
      const first = { ...requestOf(options, nodes), seed: seed + done };
      yield { first, runs: Math.min(size, most - done) };
    }
  }
  return undefined;
}

const requestOf = (options: CliOptions, nodes: number): RunRequest => {
  const { seed, heights, mode, twins, members, rules, fair, pauses, storage, takeover } = options;
  const { signers, faulty, only, without, change } = options;
  const faults = { signers, faulty, only, without, change };
  const kind = { twins, members, rules, fair, pauses, storage, takeover };
  return { seed, nodes, heights, mode, ...kind, ...faults };
};

function explain({ request, report }: Failure, shrinks: boolean, out: Console): void {
  const { outcome, reason, byzantine, virtualMs, events } = report;
  out.error(
    `${outcome}: ${reason} (Byzantine: ${byzantine}; ${virtualMs} ms, ${events} events)\n  ${replayLine(request)}`,
  );
  if (shrinks) out.error(`  smallest: ${replayLine(shrink(request, report))}`);
}
