// `safety` and its long forms run fixed seeds of the simulator (seed-plan.ts). No run may be unsafe, stuck or unfair.
// `--part K/N` runs one of N equal parts of the seeds.

import { SIGNER_COUNTERS } from "@timecoin/node/sim/checks/coverage";
import { GUARD_BUGS } from "@timecoin/node/sim/planted/bugs/signer-bugs";
import { PLANTED_BUGS } from "@timecoin/node/sim/planted/planted-bugs";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { total } from "../comparison/total.ts";
import { atLeast, exactly, type Figure, figure } from "../figure.ts";
import { missedBugsFigure, searchBugs } from "./plants-benchmark.ts";
import {
  BEYOND_PLAN,
  CONNECTIVITY_PLAN,
  describePlan,
  partOfPlan,
  SAFETY_PLAN,
  SEED_PLAN,
  scaledPlan,
} from "./seed-plan.ts";
import { runSimulations, type SeedRange, type Totals } from "./simulations.ts";

interface Seeds {
  readonly plan: readonly SeedRange[];
  /** Further flags of the simulator. */
  readonly flags?: readonly string[];
  /** Figures from other runs. `cut` reduces a plan as the benchmark's own was reduced. */
  readonly more?: (run: SeedRun) => Promise<readonly Figure[]>;
}

interface SeedRun {
  readonly say: Say;
  readonly cut: (plan: readonly SeedRange[]) => readonly SeedRange[];
  readonly totals: Totals;
  readonly isSmall: boolean;
}

/** The first run of any plan shows it. */
const CONTROL_BUG = "a commit needs q - 1";
const DEAD_LINKS = ["--only-faults", "deadLinks,jitterMs"];

const unsafeFigure = (totals: Totals): Figure =>
  figure("unsafe runs", totals("unsafe"), exactly(0));

/** The first seeds of each kind of run with four validators. A fork beyond f needs a few dozen. */
const smallPlan = (plan: readonly SeedRange[]): readonly SeedRange[] =>
  plan
    .filter(({ nodes }) => nodes === 4)
    .map((range) => ({ ...range, runs: plan === BEYOND_PLAN ? 24 : 2 }));

async function runSeeds(seeds: Seeds, run: Omit<SeedRun, "totals">): Promise<Measurement> {
  const plan = run.cut(seeds.plan);
  const totals = await runSimulations(plan, run.say, seeds.flags);
  return {
    figures: [
      figure("runs", totals("runs"), exactly(total(plan.map(({ runs }) => runs)))),
      unsafeFigure(totals),
      figure("stuck runs", totals("stuck"), exactly(0)),
      figure("unfair runs", totals("unfair"), exactly(0)),
      ...((await seeds.more?.({ ...run, totals })) ?? []),
    ],
    detail: `seeds ${describePlan(plan)}`,
  };
}

const ofSeeds = (seeds: Seeds): Pick<Benchmark, "measure" | "small"> => ({
  measure: (say, scale, { part } = {}) =>
    runSeeds(seeds, {
      say,
      cut: (plan) => partOfPlan(scaledPlan(scale, plan), part),
      isSmall: false,
    }),
  async small(say) {
    const flags = [...(seeds.flags ?? []), "--plant", CONTROL_BUG];
    const planted = await runSimulations(smallPlan(seeds.plan).slice(-1), say, flags);
    const control = { fault: `the bug "${CONTROL_BUG}"`, figure: unsafeFigure(planted) };
    return { ...(await runSeeds(seeds, { say, cut: smallPlan, isSmall: true })), control };
  },
});

/** With one faulty validator too many, the chain may fork. The nodes must detect it, and blame no honest one. */
async function beyondF({ say, cut }: SeedRun): Promise<readonly Figure[]> {
  const totals = await runSimulations(cut(BEYOND_PLAN), say, ["--faulty", "f+1"]);
  return [
    figure("forks detected with f + 1 faulty", totals("forked"), atLeast(1)),
    figure("unsafe runs with f + 1 faulty", totals("unsafe"), exactly(0)),
  ];
}

async function paceAgainstMesh({ say, cut, totals }: SeedRun): Promise<readonly Figure[]> {
  const flags = [...DEAD_LINKS, "--plan", JSON.stringify({ deadLinks: [] })];
  const mesh = await runSimulations(scaledPlan(0.1, cut(CONNECTIVITY_PLAN)), say, flags);
  const pace = (of: Totals): number => of("heights") / of("virtualMs");
  return [figure("pace against a full mesh", (100 * pace(totals)) / pace(mesh), undefined, "%")];
}

async function membershipBugs({ say, isSmall }: SeedRun): Promise<readonly Figure[]> {
  const bugs = PLANTED_BUGS.filter(({ members }) => members).slice(0, isSmall ? 1 : undefined);
  return [missedBugsFigure(await searchBugs(say, bugs, ["--seed", "1"]))];
}

async function safetyFigures({ say, cut, totals, isSmall }: SeedRun): Promise<readonly Figure[]> {
  const bugs = GUARD_BUGS.slice(0, isSmall ? 1 : undefined);
  say(SIGNER_COUNTERS.map((name) => `${name} ${totals(name)}`).join(", "));
  const large = cut(SAFETY_PLAN).filter(({ nodes }) => nodes > 31);
  return [
    figure("runs with more than 31 validators", total(large.map(({ runs }) => runs)), undefined),
    figure("runs that used a signer", totals("signerRuns"), atLeast(1)),
    figure("planted bugs", bugs.length, atLeast(1)),
    missedBugsFigure(await searchBugs(say, bugs, ["--seed", "1"])),
  ];
}

const LONG_FORMS: readonly Benchmark[] = [
  {
    name: "sim.safety",
    aliases: ["sim.liveness"],
    target:
      "300,000 fast and 30,000 whole runs: 0 unsafe, 0 stuck; beyond f, every fork is detected",
    what: "Byzantine runs of 3 to 34 validators",
    ...ofSeeds({ plan: SEED_PLAN, more: beyondF }),
  },
  {
    name: "sim.connectivity",
    target: "20,000 runs: 0 unsafe, 0 stuck",
    what: "4 to 34 simulated validators with permanently dead links, up to f of them silent",
    ...ofSeeds({ plan: CONNECTIVITY_PLAN, flags: DEAD_LINKS, more: paceAgainstMesh }),
  },
  {
    name: "chain.membership",
    target: "50,000 runs: 0 unsafe, 0 stuck; every planted bug found",
    what: "simulated validators that join, leave, change their keys and crash",
    ...ofSeeds({
      plan: [{ nodes: 4, firstSeed: 1, runs: 50_000, mode: "members" }],
      more: membershipBugs,
    }),
  },
];

export const SAFETY_BENCHMARK: Benchmark = {
  name: "safety",
  target:
    "10,000 runs with faulty signers, 200 of them above 31 validators: 0 unsafe, 0 stuck, 0 unfair; planted bugs in the guard are found",
  what: "simulated networks of whole nodes, across rules versions",
  ...ofSeeds({ plan: SAFETY_PLAN, flags: ["--signers"], more: safetyFigures }),
  longForms: LONG_FORMS,
};
