// chaos.experiments: five series of experiments on a cluster. Each experiment must pass, and each series has figures of
// its own. `--part K/5` runs one series.

import type { ExperimentInput } from "@timecoin/chaos/plan/experiment";
import { experiment as randomExperiment } from "../../scenarios/random.ts";
import { type Benchmark, selectPart } from "../benchmark.ts";
import { atLeast, atMost, exactly, type Figure, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { chaosNetworks, type Result, type Run, type WithNetwork } from "./networks.ts";

type Series = (withNetwork: WithNetwork, scale: number) => Promise<readonly Figure[]>;

const NAMESPACE = "chaos-bench";
const KILL = { process: { action: "Kill" } } as const;

const fiftyAt = (scale: number): number => Math.max(4, Math.round(50 * scale));

/** The length of a step, never too short for some blocks. */
const lengthAt = (scale: number, seconds: number): string =>
  `${Math.max(8, Math.round(seconds * scale))}s`;

/** The first ones, and at least one. */
const shareOf = <T>(scale: number, all: readonly T[]): T[] =>
  all.slice(0, Math.ceil(all.length * scale));

async function inTurn<T, R>(cases: readonly T[], run: (one: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (const one of cases) results.push(await run(one));
  return results;
}

/** Round trips of 100, 250 and 500 ms, and the same delays one way. */
const ONE_WAY_MS = [50, 125, 250, 100, 500];

const latency: Series = (withNetwork, scale) =>
  withNetwork(fiftyAt(scale), async (run) => {
    // A tenth of the validators is killed, so that some leaders fail.
    const kill = { target: { count: Math.ceil(fiftyAt(scale) / 10) }, ...KILL };
    const errors = await inTurn(shareOf(scale, ONE_WAY_MS), async (oneWayMs) => {
      const network = { delay: `${oneWayMs}ms`, direction: "Egress" } as const;
      const slow = { target: { all: true }, network } as const;
      const result = await run(`latency-${oneWayMs}`, {
        baseline: "5s",
        steps: [
          { name: "slow", for: lengthAt(scale, 30), faults: [slow] },
          { name: "leaders", for: lengthAt(scale, 75), faults: [slow, kill] },
        ],
        recovery: { within: "3m" },
        slo: { noProgress: "10s", viewChange: "10s", catchUp: "3m" },
      });
      const { before = "", during = "" } = result.steps[0]?.injections[0] ?? {};
      const addedMs = Number.parseFloat(during) - Number.parseFloat(before);
      return 100 * Math.abs(addedMs / (2 * oneWayMs) - 1);
    });
    return [timed("largest error of the measured delay", Math.max(...errors), atMost(5), "%")];
  });

/** Fifty validators that restart need all of two cores, so the load only shows whether a payment is lost. */
const crash = (step: Omit<ExperimentInput["steps"][number], "name">): ExperimentInput => ({
  baseline: "5s",
  deadline: "40m",
  load: { ratePerSecond: 1 },
  steps: [{ name: "crash", ...step }],
});

const crashes: Series = (withNetwork, scale) =>
  withNetwork(fiftyAt(scale), async (run) => {
    const tolerated = { target: { size: "MaxTolerated" }, ...KILL } as const;
    await run("tolerated", crash({ for: lengthAt(scale, 20), faults: [tolerated] }));
    // The next kill waits until the last victim is back, so the pace is measured. At 13 s each, 48 fill ten minutes.
    const repeat = Math.max(2, Math.round(48 * scale));
    const { steps } = await run("rolling", {
      ...crash({ for: "6s", repeat, faults: [{ target: { count: 1 }, ...KILL }] }),
      // A restart would wait for the processor that the load takes.
      load: undefined,
    });
    const spanSeconds = ((steps.at(-1)?.startedAtMs ?? 0) - (steps[0]?.startedAtMs ?? 0)) / 1_000;
    const all = await run("all", {
      // Long enough for Kubernetes to remove all pods, so that the time afterwards is that of their start.
      ...crash({ for: lengthAt(scale, 45), faults: [{ target: { all: true }, ...KILL }] }),
      allowQuorumLoss: true,
      // The limit of 60 s is for the first block, and not for the last member.
      recovery: { within: "5m" },
      slo: { catchUp: "5m" },
    });
    const { endedAtMs = Number.NaN } = all.steps[0] ?? {};
    const next = all.series?.blockInterval.find(({ atMs }) => atMs > endedAtMs);
    const resumedSeconds = ((next?.atMs ?? Number.NaN) - endedAtMs) / 1_000;
    return [
      timed("time between rolling kills", spanSeconds / (steps.length - 1), atMost(20), "s"),
      timed("length of the rolling kills", spanSeconds, atLeast(600), "s"),
      timed("next block after all were killed", resumedSeconds, atMost(60), "s"),
    ];
  });

/** Rates that two cores sustain, also as conflicting pairs, which are twice as many payments. */
const LOADS = [
  { validators: 4, rate: 200 },
  { validators: 16, rate: 80 },
  { validators: 50, rate: 15 },
];

const load: Series = (withNetwork, scale) => {
  // An experiment needs a fault, and this one is the mildest.
  const faults = [{ target: { count: 1 }, disk: { action: "Slow", delay: "1ms" } } as const];
  return inTurn(shareOf(scale, LOADS), ({ validators, rate }) =>
    withNetwork(validators, async (run) => {
      const ratePerSecond = Math.max(10, Math.round(rate * scale));
      const results = await inTurn(shareOf(scale, [0, 1_000]), (conflictingPermille) =>
        run(`load-${validators}-${conflictingPermille}`, {
          baseline: "1s",
          load: { ratePerSecond, accounts: 200, conflictingPermille },
          steps: [{ name: "pay", for: lengthAt(scale, 60), faults }],
          slo: { finalityP99: "10s" },
        }),
      );
      const p99Ms = Math.max(...results.map((one) => one.load?.finalityMs.p99 ?? Number.NaN));
      return timed(`finality p99, ${validators} validators`, p99Ms / 1_000, atMost(10), "s");
    }),
  );
};

/** 25 seeds from that of the present minute on, on three networks side by side. */
const random: Series = async (withNetwork, scale) => {
  const firstSeed = Math.floor(Date.now() / 60_000);
  const seeds = Array.from({ length: Math.ceil(25 * scale) }, (_, index) => firstSeed + index);
  const runSeed = (run: Run, seed: number): Promise<Result> => {
    const spec = randomExperiment(seed);
    return run(`random-${seed}`, { ...spec, steps: shareOf(Math.sqrt(scale), spec.steps) });
  };
  const parts = [...Map.groupBy(seeds, (seed) => seed % 3)].map(([index, part]) =>
    withNetwork(4, (run) => inTurn(part, (seed) => runSeed(run, seed)), `part-${index}`),
  );
  await Promise.all(parts);
  return [];
};

/** Ejection is permanent, so each behaviour that leads to it needs its own network. */
const BEHAVIOURS = [["Silent", "Equivocate"], ["DoubleVote"]] as const;
type Behaviour = (typeof BEHAVIOURS)[number][number];

/** Just above the simulator's longest view change on links without delay. */
const VIEW_CHANGE_MS = 1_000;

/**
 * The proof is the evidence against every Byzantine validator. One that equivocates must lead for that. Each ejection
 * shifts the order of leaders past some of them, so that step lasts four turns of the order.
 */
function misbehave(run: Run, validators: number, behaviour: Behaviour): Promise<Result> {
  const faults = [{ target: { size: "MaxTolerated" }, byzantine: { behaviour } } as const];
  const lengthSeconds = behaviour === "Equivocate" ? 8 * validators : Math.min(60, 4 * validators);
  return run(`${behaviour.toLowerCase()}-${validators}`, {
    baseline: "3s",
    steps: [{ name: "misbehave", for: `${lengthSeconds}s`, faults }],
    // Only a silent leader is sure to make a round fail. The level also finds a round that hangs.
    slo: behaviour === "Silent" ? { viewChange: `${VIEW_CHANGE_MS}ms` } : {},
  });
}

const byzantine: Series = (withNetwork, scale) =>
  inTurn(shareOf(scale, [4, 7, 16, 50]), async (validators) => {
    const results = await inTurn(shareOf<readonly Behaviour[]>(scale, BEHAVIOURS), (behaviours) =>
      withNetwork(validators, (run) =>
        inTurn(shareOf(scale, behaviours), (behaviour) => misbehave(run, validators, behaviour)),
      ),
    );
    const name = `longest view change, ${validators} validators`;
    const tookMs = results
      .flat()
      .flatMap(({ steps }) => steps.flatMap((step) => step.viewChangesMs));
    return timed(name, Math.max(0, ...tookMs), atMost(VIEW_CHANGE_MS), "ms");
  });

const SERIES = Object.entries({ latency, crashes, load, random, byzantine });

/** Failures of these checks do not depend on the machine's speed. */
const SAFETY = new Set(["NoFork", "NoDoubleSign", "OneWinner", "LostTransactions"]);

function provenExperiments(results: readonly Result[]): Figure {
  const proven = results.filter(({ steps }) => {
    const injections = steps.flatMap((step) => step.injections);
    return injections.length > 0 && injections.every(({ hasBitten }) => hasBitten);
  });
  return figure("experiments whose faults took effect", proven.length, exactly(results.length));
}

async function measure(withNetwork: WithNetwork, scale: number, chosen: typeof SERIES) {
  const all: Result[] = [];
  const noting: WithNetwork = (validators, use, network) =>
    withNetwork(
      validators,
      (run) =>
        use(async (name, spec) => {
          const result = await run(name, spec);
          all.push(result);
          return result;
        }),
      network,
    );
  const figures = await inTurn(chosen, async ([name, series]) => {
    const before = all.length;
    const own = await series(noting, scale);
    const passed = all.slice(before).filter(({ outcome }) => outcome === "Passed").length;
    const ofVerdicts = timed("Passed experiments", passed, exactly(all.length - before));
    return [ofVerdicts, ...own].map((one) => ({ ...one, name: `${name}: ${one.name}` }));
  });
  const unsafe = all.filter(({ checks = [] }) =>
    checks.some(({ name, result }) => SAFETY.has(name) && result === "Fail"),
  );
  const ofSafety = figure("experiments with a fork or a lost payment", unsafe.length, exactly(0));
  return {
    figures: [provenExperiments(all), ofSafety, ...figures.flat()],
    detail: all.flatMap(({ name, reasons }) => reasons.map((one) => `${name}: ${one}`)).join("; "),
  };
}

export const CHAOS_EXPERIMENTS_BENCHMARK: Benchmark = {
  name: "chaos.experiments",
  target: "each experiment has Passed, and meets the limits of its series",
  what: "up to 50 validators under latency, crashes, load, random faults and Byzantine validators",
  measure: (say, scale, selection) =>
    onCluster(NAMESPACE, (kube, product) =>
      measure(chaosNetworks(kube, product, say), scale, selectPart(SERIES, selection?.part)),
    ),
};
