// Many simulated runs over all cores: each job is one process of the simulator's own command line with a range of
// seeds, so a benchmark runs exactly what `npm run sim` replays.

import { availableParallelism } from "node:os";
import type { Counter } from "@timecoin/node/sim/checks/coverage";
import { type RunResult, runProgram } from "../../../tools/programs/run-command.ts";
import type { Say } from "../benchmark.ts";
import { total } from "../comparison/total.ts";
import { inParallel } from "../in-parallel.ts";

/** A range of seeds for one size of network. */
export interface SeedRange {
  readonly nodes: number;
  readonly firstSeed: number;
  readonly runs: number;
  /** Default fast. All but the first two are the simulator's flags of those names. `members` sets the number of nodes itself. */
  readonly mode?:
    | "fast"
    | "whole"
    | "members"
    | "rules"
    | "fair"
    | "storage"
    | "pauses"
    | "takeover";
}

/** The last line of the simulator's output. */
export interface SimulationSummary {
  readonly runs: number;
  readonly unsafe: number;
  readonly stuck: number;
  readonly unfair: number;
  /** Heights outside outages: their number, the longest time, and the highest ratio of time to bound. */
  readonly timedHeights: number;
  readonly longestHeightMs: number;
  readonly boundShare: number;
  readonly coverage: Readonly<Record<string, number>>;
}

/** The sum of one count over all jobs. */
export type Totals = (count: Exclude<keyof SimulationSummary, "coverage"> | Counter) => number;

/** About this much work in one process: n² events a run, and n = 4 is 1. */
const JOB_WEIGHT = 2_000;
/** Runs with a scene of their own are longer. */
const WEIGHTS = {
  fast: 1,
  whole: 1,
  rules: 2,
  members: 8,
  fair: 8,
  storage: 16,
  pauses: 2,
  takeover: 16,
} as const;

/** Cuts ranges into jobs of about equal work. */
function jobsOf(ranges: readonly SeedRange[]): readonly SeedRange[] {
  return ranges.flatMap((range) => {
    const { nodes, firstSeed, runs, mode = "fast" } = range;
    const size = Math.max(1, Math.round(JOB_WEIGHT / (WEIGHTS[mode] * (nodes / 4) ** 2)));
    return Array.from({ length: Math.ceil(runs / size) }, (_, job) => ({
      ...range,
      firstSeed: firstSeed + job * size,
      runs: Math.min(size, runs - job * size),
    }));
  });
}

/** Runs every seed of the ranges, with further flags. Each failure is logged with the command that replays it. */
export async function simulationSummaries(
  ranges: readonly SeedRange[],
  say: Say,
  flags: readonly string[] = [],
): Promise<readonly SimulationSummary[]> {
  // Plans end with their largest networks, which the tests cover least. Their failures should show first.
  const jobs = jobsOf(ranges.toReversed());
  let done = 0;
  return await inParallel(jobs, availableParallelism(), async (job) => {
    const { nodes, firstSeed, runs, mode = "fast" } = job;
    const size = mode === "members" ? [] : ["--nodes", `${nodes}`];
    const kind = mode === "fast" || mode === "whole" ? ["--mode", mode] : [`--${mode}`];
    const seeds = ["--seed", `${firstSeed}`, "--runs", `${runs}`];
    const { stdout } = await runSimulator([...size, ...kind, ...seeds, ...flags, "--json"], say);
    if (++done % 10 === 0) say(`${done} of ${jobs.length} jobs`);
    return parseSummary(stdout);
  });
}

/** The same runs, with their counts added up. */
export async function runSimulations(
  ranges: readonly SeedRange[],
  say: Say,
  flags: readonly string[] = [],
): Promise<Totals> {
  const summaries = await simulationSummaries(ranges, say, flags);
  const counts = summaries.map(
    ({ coverage, ...rest }): Record<string, number> => ({ ...coverage, ...rest }),
  );
  return (count) => {
    // Each mode reports only the counters that it can reach.
    const reported = counts.flatMap((ofJob) => ofJob[count] ?? []);
    return reported.length === 0 ? Number.NaN : total(reported);
  };
}

const runSimulator = (args: readonly string[], say: Say): Promise<RunResult> =>
  runProgram(["node/sim/main.ts", ...args], say);

const parseSummary = (output: string): SimulationSummary =>
  JSON.parse(output.trim().split("\n").at(-1) ?? "") as SimulationSummary;
