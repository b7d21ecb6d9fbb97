// perf.builds: the CPU time for a payment of this checkout, beside the previous release and beside itself
// (side-by-side.ts).

import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { compiledDaemon } from "../../harness/processes/compiled-daemon.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { PREVIOUS_RELEASE } from "../earlier-checkout.ts";
import { atLeast, atMost, exactly, type Figure, figure, type Target, timed } from "../figure.ts";
import { builtDaemon, type Daemon } from "./built-daemon.ts";
import { type Cost, sideBySide, type Work } from "./side-by-side.ts";

/** In a larger network the cost of a height weighs more, and hides what a payment costs. */
const SIZES = [4];
/** With four validators, their markers are nearly twice as many as the store caches. */
const ROUNDS = 15;
const WORKERS = 2;
const STEADY: Target = {
  relation: "0.95 to ",
  limit: 1.05,
  holds: (ratio) => ratio >= 0.95 && ratio <= 1.05,
};

const thisDaemon = (): Daemon => ({ entry: compiledDaemon(), rulesVersion: NEWEST_RULES });

const valueOf = (cost: Cost | undefined, name: keyof Cost): number => cost?.[name] ?? Number.NaN;

const ratioOf = (one: Cost | undefined, other: Cost | undefined, name: keyof Cost): number =>
  valueOf(one, name) / valueOf(other, name);

const ownFigures = (cost: Cost | undefined): readonly Figure[] => [
  timed("final payments", valueOf(cost, "payments"), atLeast(1)),
  figure("markers deleted for each payment", valueOf(cost, "deletedMarkers"), exactly(1)),
  timed("CPU for a payment", valueOf(cost, "cpuUs"), undefined, "µs"),
];

async function compareWithRelease(work: Work, say: Say): Promise<readonly Figure[]> {
  const [today, earlier] = [thisDaemon(), await builtDaemon(PREVIOUS_RELEASE)];
  say(`${work.validators} validators: beside the previous release and beside itself`);
  const [ours, theirs, again] = await sideBySide([today, earlier, today], work);
  say(`${work.validators} validators: both with workers`);
  const withWorkers = [today, earlier].map((daemon) => ({ ...daemon, workers: WORKERS }));
  const [oursHelped, theirsHelped] = await sideBySide(withWorkers, work);
  return [
    ...ownFigures(ours),
    timed("CPU beside the previous release", ratioOf(ours, theirs, "cpuUs"), atMost(1.1)),
    timed("main thread beside the previous release", ratioOf(ours, theirs, "mainUs")),
    timed("CPU beside itself", ratioOf(ours, again, "cpuUs"), STEADY),
    timed("main thread with workers", valueOf(oursHelped, "mainUs"), undefined, "µs"),
    timed(
      "main thread beside the previous release, both with workers",
      ratioOf(oursHelped, theirsHelped, "mainUs"),
      atMost(1.1),
    ),
    // Whether workers start can depend on the rate that the machine reaches.
    timed(
      "our nodes whose workers ran",
      valueOf(oursHelped, "nodesWithWorkers"),
      exactly(work.validators),
    ),
    timed(
      "nodes of the previous release whose workers ran",
      valueOf(theirsHelped, "nodesWithWorkers"),
    ),
  ];
}

/** For `--beside COMMIT`: what a change gains, without a target. */
async function compareWithCommit(commit: string, work: Work): Promise<readonly Figure[]> {
  const [ours, theirs] = await sideBySide([thisDaemon(), await builtDaemon(commit)], work);
  return [
    ...ownFigures(ours),
    timed(`CPU beside ${commit}`, ratioOf(ours, theirs, "cpuUs")),
    timed(`main thread beside ${commit}`, ratioOf(ours, theirs, "mainUs")),
  ];
}

export const BUILDS_BENCHMARK: Benchmark = {
  name: "perf.builds",
  target:
    "at most 1.1 times the CPU time of the previous release, also on the main thread with workers; 0.95 to 1.05 beside itself",
  what: "CPU time for a payment and the deletion of its marker, beside a network of the previous release",
  async measure(say, scale, { validators: sizes = SIZES, beside } = {}) {
    const figures: Figure[] = [];
    for (const validators of sizes) {
      const work = { validators, rounds: Math.ceil(scale * ROUNDS) };
      const found = await (beside === undefined
        ? compareWithRelease(work, say)
        : compareWithCommit(beside, work));
      for (const one of found)
        figures.push({ ...one, name: `${validators} validators: ${one.name}` });
    }
    return { figures };
  },
};
