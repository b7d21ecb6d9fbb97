// chain.takeover: simulated runs in which a minority attacks the votes on members (node/sim/README.md#takeovers), and
// the planted bugs that only such runs can show.

import { TAKEOVER_COUNTERS } from "@timecoin/node/sim/checks/coverage";
import { PLANTED_BUGS } from "@timecoin/node/sim/planted/planted-bugs";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { atLeast, exactly, type Figure, figure } from "../figure.ts";
import { missedBugsFigure, searchBugs } from "./plants-benchmark.ts";
import { runSimulations, type SeedRange, type Totals } from "./simulations.ts";

/** Together 2,000. Only a set of seven has a second Byzantine validator. */
const RANGES = [
  { nodes: 4, firstSeed: 1, runs: 1_400 },
  { nodes: 5, firstSeed: 1_401, runs: 200 },
  { nodes: 7, firstSeed: 1_601, runs: 400 },
] as const;

const BUGS = PLANTED_BUGS.filter(({ takeover }) => takeover);
const SMALL_SCALE = 0.002;

const rangesAt = (scale: number): readonly SeedRange[] =>
  RANGES.map((range) => ({ ...range, runs: Math.ceil(range.runs * scale), mode: "takeover" }));

function cleanRunsFigure(total: Totals, ranges: readonly SeedRange[]): Figure {
  const clean = total("runs") - total("unsafe") - total("stuck") - total("unfair");
  const planned = ranges.reduce((sum, { runs }) => sum + runs, 0);
  return figure("runs without a violation", clean, exactly(planned));
}

/** At a scale below 1, the runs need only reach that share of the counters, and that share of the bugs is planted. */
async function measure(say: Say, scale: number): Promise<Measurement> {
  const shareOf = <T>(all: readonly T[]) => all.slice(0, Math.ceil(all.length * scale));
  const ranges = rangesAt(scale);
  const total = await runSimulations(ranges, say);
  const reached = TAKEOVER_COUNTERS.filter((name) => total(name) > 0).length;
  const searches = await searchBugs(say, shareOf(BUGS), ["--seed", "1"]);
  return {
    figures: [
      cleanRunsFigure(total, ranges),
      figure("tactics and events reached", reached, atLeast(shareOf(TAKEOVER_COUNTERS).length)),
      figure("runs that a light client follows", total("lightClients"), exactly(total("runs"))),
      figure("planted bugs", searches.length, atLeast(1)),
      missedBugsFigure(searches),
    ],
    detail: TAKEOVER_COUNTERS.map((name) => `${name} ${total(name)}`).join(", "),
  };
}

export const TAKEOVER_BENCHMARK: Benchmark = {
  name: "chain.takeover",
  target:
    "2,000 simulated runs without a violation; every tactic reached; light clients follow; every planted bug found",
  what: "a Byzantine minority tries to gain seats, evict others or escape its removal, also across the activation",
  measure,
  async small(say) {
    const fault = "a revocation has no effect";
    const ranges = rangesAt(SMALL_SCALE).slice(0, 1);
    const planted = await runSimulations(ranges, say, ["--plant", fault]);
    const control = { fault: `the bug "${fault}"`, figure: cleanRunsFigure(planted, ranges) };
    return { ...(await measure(say, SMALL_SCALE)), control };
  },
};
