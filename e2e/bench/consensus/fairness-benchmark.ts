// chain.fairness: the simulator's fair runs for every size, layout and adversary, on a chain of rules version 2
// that is busy unless the adversary needs an idle one.
// A scale below 1 leaves out the larger sizes.

import {
  type FairReport,
  MAX_SLOWDOWN,
  PACE_HEIGHTS,
  simulateFair,
} from "@timecoin/node/sim/modes/fair";
import { type FairChoice, LAYOUTS } from "@timecoin/node/sim/modes/fair-scene";
import { resultOf } from "../../tools/run-command.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { atLeast, atMost, exactly, type Figure, figure } from "../figure.ts";
import { plantFlag } from "./simulations.ts";

const SIZES = [4, 7, 10, 16] as const;
const ADVERSARIES: readonly FairChoice[] = [
  { tactic: "none" },
  { tactic: "starve" },
  { tactic: "starveAndCensor" },
  { tactic: "hurry" },
  { tactic: "voteNil" },
  { tactic: "lure" },
  { tactic: "split" },
  { tactic: "stall", announces: false },
  { tactic: "stall", announces: true },
];

interface Result {
  readonly name: string;
  readonly report: FairReport;
  /** How many times as long as with dead leaders; 0 if the adversary does not stall. */
  readonly slowdown: number;
}

export function run(seed: number, nodes: number, adversary: FairChoice): Result {
  const { tactic, layout, announces = false } = adversary;
  const choice = { ...adversary, load: "busy", rulesVersion: 2 } as const;
  const heights = tactic === "stall" ? PACE_HEIGHTS : undefined;
  const report = simulateFair({ seed, nodes, heights, choice });
  const name = `${nodes} validators, ${layout}, ${tactic}${announces ? " with large blocks" : ""}`;
  return { name, report, slowdown: report.tookMs / (report.deadMs ?? Infinity) };
}

const failedFigure = (count: number): Figure => figure("runs that fail a check", count, exactly(0));

function runAll(
  say: Say,
  sizes: readonly number[],
  adversaries: readonly FairChoice[],
): Measurement {
  const results: Result[] = [];
  for (const nodes of sizes) {
    for (const adversary of adversaries) {
      const result = run(results.length + 1, nodes, adversary);
      const { outcome, reason, payShare } = result.report;
      const pace = result.slowdown > 0 ? `, ${result.slowdown.toFixed(2)} times` : "";
      say(`${result.name}: ${outcome}, pay ${percent(payShare)}${pace} ${reason}`);
      results.push(result);
    }
  }
  const failed = results.filter(({ report }) => report.outcome !== "ok");
  const poorest = results.reduce((a, b) => (b.report.payShare < a.report.payShare ? b : a));
  const slowest = results.reduce((a, b) => (b.slowdown > a.slowdown ? b : a));
  const failures = failed.map(({ name, report }) => `; ${name}: ${report.reason}`).join("");
  return {
    figures: [
      figure("runs", results.length, atLeast(1)),
      failedFigure(failed.length),
      figure(
        "least pay of an honest validator, against the best",
        100 * poorest.report.payShare,
        atLeast(90),
        "%",
      ),
      figure(
        "cost of slow leaders, against dead ones",
        slowest.slowdown,
        atMost(MAX_SLOWDOWN),
        "times",
      ),
    ],
    detail: `least pay: ${poorest.name}; slowest: ${slowest.name}${failures}`,
  };
}

const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;

export const FAIRNESS_BENCHMARK: Benchmark = {
  name: "chain.fairness",
  target: `each honest validator earns at least 90 % of the best, and none is removed or skipped; over ${PACE_HEIGHTS} busy heights, f slow leaders cost at most ${MAX_SLOWDOWN} times what f dead ones do`,
  what: "4 to 16 simulated validators, uneven links of up to 100 ms, f adversaries",
  async measure(say, scale) {
    const adversaries = LAYOUTS.flatMap((layout) => ADVERSARIES.map((one) => ({ ...one, layout })));
    return runAll(say, SIZES.slice(0, Math.ceil(scale * SIZES.length)), adversaries);
  },
  async small(say) {
    const bug = "a leader gets extra time without delivering its block";
    const adversary: FairChoice = { tactic: "stall", announces: true, layout: LAYOUTS[0] };
    // A bug must be planted before the simulator is loaded.
    const script = `import { run } from "${import.meta.url}"; console.log(JSON.stringify(run(1, 4, ${JSON.stringify(adversary)})));`;
    const { report } = await resultOf<Result>([plantFlag(bug), "--eval", script], say);
    say(`with the bug: ${report.reason}`);
    const figure = failedFigure(Number(report.outcome !== "ok"));
    return { ...runAll(say, [4], [adversary]), control: { fault: `the bug "${bug}"`, figure } };
  },
};
