// perf.builds: the CPU time for a payment of this checkout, beside the previous release and beside itself. Each ratio
// has its own network (side-by-side.ts).

import { compiledDaemon } from "../../harness/processes/compiled-daemon.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { PREVIOUS_RELEASE } from "../earlier-checkout.ts";
import { atMost, exactly, type Figure, figure, type Target, timed } from "../figure.ts";
import { builtDaemon } from "./built-daemon.ts";
import {
  type Build,
  type Cost,
  meanOf,
  ratioOf,
  type SideBySide,
  sideBySide,
  type Work,
  workFor,
} from "./side-by-side.ts";

const SIZES = [4, 16];
const WORKERS = 2;
const STEADY: Target = {
  relation: "0.95 to ",
  limit: 1.05,
  holds: (ratio) => ratio >= 0.95 && ratio <= 1.05,
};

const withWorkers = (costs: readonly Cost[]): number =>
  costs.filter(({ workers }) => workers > 0).length;

const named = ({ validators }: Work, one: Figure): Figure => ({
  ...one,
  name: `${validators} validators: ${one.name}`,
});

async function figuresOf(work: Work, say: Say): Promise<readonly Figure[]> {
  const [entry, earlier] = [compiledDaemon(), await builtDaemon(PREVIOUS_RELEASE)];
  const beside = (what: string, baseline: Build, workers?: number): Promise<SideBySide> => {
    say(`${work.validators} validators: ${what}`);
    return sideBySide({ ...work, candidate: { entry, workers }, baseline });
  };
  const usual = await beside("beside the previous release", { entry: earlier });
  const itself = await beside("beside itself", { entry });
  const both = await beside("both with workers", { entry: earlier, workers: WORKERS }, WORKERS);
  return [
    figure("final payments", usual.final, exactly(work.payments)),
    timed("CPU for a payment", meanOf(usual.candidate, "cpuUs"), undefined, "µs"),
    timed("CPU beside the previous release", ratioOf(usual, "cpuUs"), atMost(1.1)),
    timed("main thread beside the previous release", ratioOf(usual, "mainUs")),
    timed("CPU beside itself", ratioOf(itself, "cpuUs"), STEADY),
    timed("main thread with workers", meanOf(both.candidate, "mainUs"), undefined, "µs"),
    timed(
      "main thread beside the previous release, both with workers",
      ratioOf(both, "mainUs"),
      atMost(1.1),
    ),
    // Whether workers start can depend on the rate that the machine reaches.
    timed("our nodes whose workers ran", withWorkers(both.candidate), exactly(work.validators / 2)),
    timed("nodes of the previous release whose workers ran", withWorkers(both.baseline)),
  ].map((one) => named(work, one));
}

/** For `--beside COMMIT`: what a change gains, without a target. */
async function compareWithCommit(commit: string, work: Work): Promise<readonly Figure[]> {
  const builds = {
    candidate: { entry: compiledDaemon() },
    baseline: { entry: await builtDaemon(commit) },
  };
  const run = await sideBySide({ ...work, ...builds });
  return [
    timed("CPU for a payment", meanOf(run.candidate, "cpuUs"), undefined, "µs"),
    timed(`CPU beside ${commit}`, ratioOf(run, "cpuUs")),
    timed(`main thread beside ${commit}`, ratioOf(run, "mainUs")),
  ].map((one) => named(work, one));
}

export const BUILDS_BENCHMARK: Benchmark = {
  name: "perf.builds",
  target:
    "at most 1.1 times the CPU time of the previous release, also on the main thread with workers; 0.95 to 1.05 beside itself",
  what: "CPU time for a payment, beside the previous release in one network of 4 and of 16 validators",
  async measure(say, scale, { validators = SIZES, beside } = {}) {
    const figures: Figure[] = [];
    for (const size of validators) {
      const work = workFor(size, scale);
      figures.push(
        ...(await (beside === undefined ? figuresOf(work, say) : compareWithCommit(beside, work))),
      );
    }
    return { figures };
  },
};
