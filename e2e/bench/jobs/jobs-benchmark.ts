// perf.jobs: the jobs of users, each through the interface that they call, at a small input and at ten times that
// (docs/benchmarks/method.md#jobs-of-users).

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Benchmark } from "../benchmark.ts";
import { builtDaemon } from "../builds/built-daemon.ts";
import { PREVIOUS_RELEASE } from "../earlier-checkout.ts";
import { atLeast, figure } from "../figure.ts";
import { compareWithRelease } from "./beside-release.ts";
import { runChainJobs, withLongChain } from "./chain-jobs.ts";
import { compilePrograms } from "./compile.ts";
import type { JobRun } from "./cost.ts";
import { growthFigures, growthTable, MAX_CPU_GROWTH, MAX_PEAK_MB, pairRuns } from "./growth.ts";
import type { JobGroup, JobSetup } from "./job-group.ts";
import { runOperatorJobs } from "./operator-jobs.ts";
import { runPaymentJobs } from "./payment-jobs.ts";
import { runVerifyJob } from "./verify-job.ts";

const FACTOR = 10;
/** Of the comparison with the previous release. */
const PAIRS = 2;
/** Of any job, at any scale. A generated chain has its first payments in the second block. */
const LEAST_INPUT = 2;
const GROUPS: readonly JobGroup[] = [runVerifyJob, runPaymentJobs, runOperatorJobs];

export const JOBS_BENCHMARK: Benchmark = {
  name: "perf.jobs",
  target: `at ten times the input, at most ${MAX_CPU_GROWTH} times the CPU time and at most ${MAX_PEAK_MB} MB; a sync and the history's rebuild take at most half the time of 0.3.0`,
  what: "time, CPU time and memory of users' jobs through the CLIs, the SDK, RPC, the plugin and the operator, and their growth",
  async measure(say, scale, { repeats: pairs = Math.ceil(PAIRS * scale) } = {}) {
    using directory = mkdtempDisposableSync(join(tmpdir(), "timecoin-programs-"));
    const programs = await compilePrograms(directory.path);
    const previous = await builtDaemon(PREVIOUS_RELEASE);
    const setupOf = (factor: number): JobSetup => ({
      programs,
      say,
      size: (small) => factor * Math.max(LEAST_INPUT, Math.round(small * scale)),
    });
    const [small, large] = [setupOf(1), setupOf(FACTOR)];
    const [smallRuns, largeRuns]: [JobRun[], JobRun[]] = [[], []];
    const keep = (all: JobRun[], runs: readonly JobRun[]): void => {
      for (const run of runs) say(JSON.stringify(run));
      all.push(...runs);
    };

    await withLongChain(small, previous.rulesVersion, async (chain) =>
      keep(smallRuns, await runChainJobs(programs, chain)),
    );
    const beside = await withLongChain(large, previous.rulesVersion, async (chain) => {
      keep(largeRuns, await runChainJobs(programs, chain));
      const entries = { current: programs.timed, previous: previous.entry };
      return await compareWithRelease(chain, { entries, pairs }, say);
    });
    for (const group of GROUPS) {
      keep(smallRuns, await group(small));
      keep(largeRuns, await group(large));
    }

    const jobs = pairRuns(smallRuns, largeRuns);
    say(growthTable(jobs));
    const count = figure("jobs with a checked result", jobs.length, atLeast(1));
    return { figures: [count, ...jobs.flatMap(growthFigures), ...beside], tables: { jobs } };
  },
};
