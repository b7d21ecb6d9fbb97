// A range of seeds, run one after the other: the unit of work of a job. The same range gives the same
// result wherever it runs, so the number of jobs changes nothing but the time.

import { addCounts, type Counts, NO_COUNTS } from "../checks/coverage.ts";
import { isFailure, type RunReport } from "./run-report.ts";
import { MIXED_SIZES, type RunRequest, runRequest, withSeed } from "./run-request.ts";

export interface Batch {
  /** The first run. The others differ only in their seed. */
  readonly first: RunRequest;
  readonly runs: number;
}

export interface Failure {
  readonly request: RunRequest;
  readonly report: RunReport;
}

export interface BatchResult {
  readonly runs: number;
  /** By outcome. */
  readonly outcomes: Readonly<Record<RunReport["outcome"], number>>;
  readonly coverage: Counts;
  /** Virtual time of all runs, and heights decided in it. */
  readonly virtualMs: number;
  readonly heights: number;
  /** Heights outside outages: their number, the longest time, and the highest ratio of time to bound. */
  readonly timedHeights: number;
  readonly longestHeightMs: number;
  readonly boundShare: number;
  /** The first MAX_FAILURES of them. */
  readonly failures: readonly Failure[];
}

/** Failures beyond these are counted, not kept. */
export const MAX_FAILURES = 10;

export const NO_RUNS: BatchResult = {
  runs: 0,
  outcomes: { ok: 0, unsafe: 0, stuck: 0, unfair: 0, forked: 0, halted: 0 },
  coverage: NO_COUNTS,
  virtualMs: 0,
  heights: 0,
  timedHeights: 0,
  longestHeightMs: 0,
  boundShare: 0,
  failures: [],
};

export function runBatch({ first, runs }: Batch): BatchResult {
  let result = NO_RUNS;
  for (let i = 0; i < runs; i++) {
    const request = withSeed(first, first.seed + i, first.nodes === MIXED_SIZES);
    result = addResults(result, resultOf(request, runRequest(request)));
  }
  return result;
}

function resultOf(request: RunRequest, report: RunReport): BatchResult {
  const { outcome, coverage, virtualMs, heights, heightTimes } = report;
  const outcomes = { ...NO_RUNS.outcomes, [outcome]: 1 };
  const failures = isFailure(report, request.faulty) ? [{ request, report }] : [];
  const times = {
    timedHeights: heightTimes.length,
    longestHeightMs: heightTimes.reduce((most, { tookMs }) => Math.max(most, tookMs), 0),
    boundShare: heightTimes.reduce((most, one) => Math.max(most, one.tookMs / one.boundMs), 0),
  };
  return { runs: 1, outcomes, coverage, virtualMs, heights, ...times, failures };
}

/** The sum of two results, with the failures sorted by seed and size. */
export function addResults(a: BatchResult, b: BatchResult): BatchResult {
  const failures = [...a.failures, ...b.failures].toSorted(
    (x, y) => x.request.seed - y.request.seed || x.request.nodes - y.request.nodes,
  );
  const outcomes = {
    ok: a.outcomes.ok + b.outcomes.ok,
    unsafe: a.outcomes.unsafe + b.outcomes.unsafe,
    stuck: a.outcomes.stuck + b.outcomes.stuck,
    unfair: a.outcomes.unfair + b.outcomes.unfair,
    forked: a.outcomes.forked + b.outcomes.forked,
    halted: a.outcomes.halted + b.outcomes.halted,
  };
  return {
    runs: a.runs + b.runs,
    outcomes,
    coverage: addCounts(a.coverage, b.coverage),
    virtualMs: a.virtualMs + b.virtualMs,
    heights: a.heights + b.heights,
    timedHeights: a.timedHeights + b.timedHeights,
    longestHeightMs: Math.max(a.longestHeightMs, b.longestHeightMs),
    boundShare: Math.max(a.boundShare, b.boundShare),
    failures: failures.slice(0, MAX_FAILURES),
  };
}
