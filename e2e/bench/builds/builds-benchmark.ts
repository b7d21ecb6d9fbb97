// perf.builds: the CPU time for a payment of this checkout, beside version 0.2.0 and beside itself. Each ratio has its
// own network (side-by-side.ts).

import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { RELEASE_0_2 } from "../earlier-checkout.ts";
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
/** The most that version 0.2.0 starts by default. */
const WORKERS = 2;
const SMALL: Work = { validators: 4, window: 100, warmUp: 100, payments: 400 };
const STEADY: Target = {
  relation: "0.95 to ",
  limit: 1.05,
  holds: (ratio) => ratio >= 0.95 && ratio <= 1.05,
};
/** Keeps the main thread busy for half of the time. */
const BUSY_LOOP =
  "--import=data:text/javascript,setInterval(()=>{for(const end=Date.now()+10;Date.now()<end;);},20)";

const withWorkers = (costs: readonly Cost[]): number =>
  costs.filter(({ workers }) => workers > 0).length;

const named = ({ validators }: Work, one: Figure): Figure => ({
  ...one,
  name: `${validators} validators: ${one.name}`,
});

const steadiness = (run: SideBySide): Figure =>
  timed("CPU beside itself", ratioOf(run, "cpuUs"), STEADY);

async function figuresOf(work: Work, say: Say): Promise<readonly Figure[]> {
  const [entry, earlier] = [compiledDaemon(), await builtDaemon(RELEASE_0_2)];
  if (earlier === undefined) throw new Error(`this clone lacks the commit ${RELEASE_0_2}`);
  const beside = (what: string, baseline: Build, workers?: number): Promise<SideBySide> => {
    say(`${work.validators} validators: ${what}`);
    return sideBySide({ ...work, candidate: { entry, workers }, baseline });
  };
  const usual = await beside("beside 0.2.0", { entry: earlier });
  const itself = await beside("beside itself", { entry });
  const both = await beside("both with workers", { entry: earlier, workers: WORKERS }, WORKERS);
  const ours = await beside("0.2.0 without workers", { entry: earlier, workers: 0 }, WORKERS);
  return [
    figure("final payments", usual.final, exactly(work.payments)),
    timed("CPU for a payment", meanOf(usual.candidate, "cpuUs"), undefined, "µs"),
    timed("CPU beside 0.2.0", ratioOf(usual, "cpuUs"), atMost(0.8)),
    timed("main thread beside 0.2.0", ratioOf(usual, "mainUs")),
    steadiness(itself),
    timed("main thread with workers", meanOf(both.candidate, "mainUs"), undefined, "µs"),
    timed("main thread beside 0.2.0, both with workers", ratioOf(both, "mainUs"), atMost(0.6)),
    timed("main thread with workers, beside 0.2.0 without", ratioOf(ours, "mainUs")),
    // Whether workers start can depend on the rate that the machine reaches.
    timed(
      "our nodes whose workers ran",
      Math.min(withWorkers(both.candidate), withWorkers(ours.candidate)),
      exactly(work.validators / 2),
    ),
    timed("nodes of 0.2.0 whose workers ran", withWorkers(both.baseline)),
  ].map((one) => named(work, one));
}

export const BUILDS_BENCHMARK: Benchmark = {
  name: "perf.builds",
  target:
    "at most 0.8 times the CPU time of 0.2.0; with workers, at most 0.6 times on the main thread; 0.95 to 1.05 beside itself",
  what: "CPU time for a payment, beside version 0.2.0 in one network of 4 and of 16 validators",
  async measure(say, scale, { validators = SIZES } = {}) {
    const figures: Figure[] = [];
    for (const size of validators) figures.push(...(await figuresOf(workFor(size, scale), say)));
    return { figures };
  },
  async small(say) {
    const figures = await figuresOf(SMALL, say);
    const baseline = { entry: compiledDaemon() };
    const candidate = { ...baseline, nodeFlags: [BUSY_LOOP] };
    const slowed = steadiness(await sideBySide({ ...SMALL, candidate, baseline }));
    return {
      figures,
      control: { fault: "a busy loop in one build", figure: named(SMALL, slowed) },
    };
  },
};
