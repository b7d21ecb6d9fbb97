// The chaos benchmarks that need a cluster: latency, crashes, Byzantine validators, load and random seeds. Each row is
// one experiment, which must pass and meet the row's own targets.

import type { ExperimentInput } from "@timecoin/chaos/plan/experiment";
import { experiment as random } from "../../scenarios/random.ts";
import { type Benchmark, seconds } from "../benchmark.ts";
import { onChaosCluster, type Ran, type Run, type WithNetwork } from "./networks.ts";
import {
  lengthAt,
  longestOf,
  measurementOf,
  missed,
  type Row,
  shareOf,
  validatorsAt,
} from "./rows.ts";

type Step = ExperimentInput["steps"][number];

const KILL = { process: { action: "Kill" } } as const;
const FIFTY = 50;

const rowOf = (name: string, ran: Ran, seen: string, own: Record<string, boolean> = {}): Row => ({
  name,
  seen: `${ran.outcome}; ${seen}`,
  misses: [...ran.reasons, ...missed(own)],
});

const observed = ({ checks }: Ran, name: string): string =>
  checks?.find((check) => check.name === name)?.observed ?? "not measured";

const onNetworks =
  (
    rowsOf: (withNetwork: WithNetwork, scale: number) => Promise<readonly Row[]>,
  ): Benchmark["measure"] =>
  async (say, scale) =>
    measurementOf(await onChaosCluster(say, (withNetwork) => rowsOf(withNetwork, scale)), scale);

async function inTurn<T>(
  cases: readonly T[],
  rowsOf: (one: T) => Promise<Row | readonly Row[]>,
): Promise<readonly Row[]> {
  const rows: (Row | readonly Row[])[] = [];
  for (const one of cases) rows.push(await rowsOf(one));
  return rows.flat();
}

/** Round trips of 100, 250 and 500 ms, and the same figures one way. */
const ONE_WAY_MS = [50, 125, 250, 100, 500];

async function latencyRow(run: Run, oneWayMs: number, scale: number): Promise<Row> {
  const slow = {
    target: { all: true },
    network: { delay: `${oneWayMs}ms`, direction: "Egress" },
  } as const;
  // A tenth of the validators is killed, so that some leaders fail.
  const target = { count: Math.ceil(validatorsAt(scale, FIFTY) / 10) };
  const ran = await run(`latency-${oneWayMs}`, {
    baseline: "5s",
    steps: [
      { name: "slow", for: lengthAt(scale, 30), faults: [slow] },
      { name: "leaders", for: lengthAt(scale, 75), faults: [slow, { target, ...KILL }] },
    ],
    recovery: { within: "3m" },
    slo: { noProgress: "10s", viewChange: "10s", catchUp: "3m" },
  });
  const { before = "", during = "" } = ran.steps[0]?.injections[0] ?? {};
  const addedMs = Number.parseFloat(during) - Number.parseFloat(before);
  const seen = `a round trip took ${addedMs.toFixed(1)} ms longer; longest block ${observed(ran, "NoProgress")}; view change ${observed(ran, "ViewChange")}`;
  return rowOf(`${oneWayMs} ms one way, ${2 * oneWayMs} ms round trip`, ran, seen, {
    "the measured delay is not within 5 %": Math.abs(addedMs / (2 * oneWayMs) - 1) <= 0.05,
  });
}

/** Fifty validators that start again need all of two cores, so the load is only there to show what is lost. */
const crashes = (step: Omit<Step, "name">): ExperimentInput => ({
  baseline: "5s",
  deadline: "40m",
  load: { ratePerSecond: 1 },
  steps: [{ name: "crash", ...step }],
});

async function crashRows(run: Run, scale: number): Promise<readonly Row[]> {
  const length = lengthAt(scale, 20);
  const many = await run(
    "tolerated",
    crashes({ for: length, faults: [{ target: { size: "MaxTolerated" }, ...KILL }] }),
  );
  // The next kill waits until the last victim is back, so the pace is measured.
  const repeat = Math.max(2, Math.round(32 * scale));
  const rolling = await run("rolling", {
    ...crashes({ for: "6s", repeat, faults: [{ target: { count: 1 }, ...KILL }] }),
    // A restart would wait for the processor that the load takes.
    load: undefined,
  });
  const spanMs = (rolling.steps.at(-1)?.startedAtMs ?? 0) - (rolling.steps[0]?.startedAtMs ?? 0);
  const paceMs = spanMs / (rolling.steps.length - 1);
  const all = await run("all", {
    // Long enough for Kubernetes to remove all pods, so that the time afterwards is that of their start.
    ...crashes({ for: lengthAt(scale, 45), faults: [{ target: { all: true }, ...KILL }] }),
    allowQuorumLoss: true,
    // Only the first block has a limit of 60 s, and the last member has not.
    recovery: { within: "5m" },
    slo: { catchUp: "5m" },
  });
  const endedAtMs = all.steps[0]?.endedAtMs ?? Number.NaN;
  const resumedMs =
    (all.series?.blockInterval.find(({ atMs }) => atMs > endedAtMs)?.atMs ?? Number.NaN) -
    endedAtMs;
  return [
    rowOf("as many as may fail", many, `all back after ${observed(many, "CatchUp")}`),
    rowOf("one after the other", rolling, `one every ${seconds(paceMs)} for ${seconds(spanMs)}`, {
      "the kills were more than 20 s apart": paceMs <= 20_000,
      "they lasted less than 10 minutes": scale < 1 || spanMs >= 600_000,
    }),
    rowOf(
      "all at once",
      all,
      `next block after ${seconds(resumedMs)}; ${observed(all, "LostTransactions")} lost`,
      {
        "the next block took more than 60 s": resumedMs <= 60_000,
      },
    ),
  ];
}

type Behaviour = "Silent" | "Equivocate" | "DoubleVote";

/** Above the longest that the simulator has on links without delay. */
const VIEW_CHANGE_MS = 1_000;

/** The proof is the evidence against every Byzantine validator. One that equivocates must lead for that, so its step is longer. */
async function byzantineRow(run: Run, validators: number, behaviour: Behaviour): Promise<Row> {
  const faults = [{ target: { size: "MaxTolerated" }, byzantine: { behaviour } } as const];
  const lengthSeconds = behaviour === "Equivocate" ? 4 * validators : Math.min(30, 4 * validators);
  const ran = await run(`${behaviour.toLowerCase()}-${validators}`, {
    baseline: "3s",
    steps: [{ name: "lie", for: `${lengthSeconds}s`, faults }],
    // Only a silent leader is sure to make a round fail. The level also finds a round that hangs.
    slo: behaviour === "Silent" ? { viewChange: `${VIEW_CHANGE_MS}ms` } : {},
  });
  const { metric, after, during } = ran.steps[0]?.injections[0] ?? {};
  const changesMs = ran.steps.flatMap(({ viewChangesMs }) => viewChangesMs);
  const seen = `${metric}: ${behaviour === "Silent" ? during : after}; view changes: ${longestOf(changesMs)}`;
  return rowOf(`${behaviour}, ${validators} validators`, ran, seen, {
    "a view change took more than 1 s": changesMs.every((tookMs) => tookMs <= VIEW_CHANGE_MS),
  });
}

/** Ejection is permanent, so each behaviour that leads to it needs its own network. */
const BEHAVIOURS: readonly (readonly Behaviour[])[] = [["Silent", "Equivocate"], ["DoubleVote"]];

/** Rates that two cores carry, also as pairs, which are twice as many payments. */
const LOADS = [
  { validators: 4, ratePerSecond: 200 },
  { validators: 16, ratePerSecond: 80 },
  { validators: 50, ratePerSecond: 15 },
];

async function loadRow(
  run: Run,
  load: (typeof LOADS)[number],
  conflictingPermille: number,
  scale: number,
): Promise<Row> {
  const { validators } = load;
  const ratePerSecond = Math.max(10, Math.round(load.ratePerSecond * scale));
  // An experiment needs a fault, and this one is the mildest.
  const faults = [{ target: { count: 1 }, disk: { action: "Slow", delay: "1ms" } } as const];
  const ran = await run(`load-${validators}-${conflictingPermille}`, {
    baseline: "1s",
    load: { ratePerSecond, accounts: 200, conflictingPermille },
    steps: [{ name: "pay", for: lengthAt(scale, 60), faults }],
    slo: { finalityP99: "10s" },
  });
  const { final, offered, withheld, finalityMs } = ran.load ?? {};
  const what = conflictingPermille === 0 ? "payments" : "conflicting pairs";
  const seen = `${final} of ${offered} final; finality p50 ${finalityMs?.p50}, p90 ${finalityMs?.p90}, p99 ${finalityMs?.p99} ms; ${observed(ran, "LostTransactions")} lost`;
  return rowOf(`${ratePerSecond} ${what} a second, ${validators} validators`, ran, seen, {
    "payments were withheld": withheld === 0,
  });
}

async function randomRow(run: Run, seed: number, scale: number): Promise<Row> {
  const spec = random(seed);
  const steps = [...shareOf(Math.sqrt(scale), spec.steps)];
  const ran = await run(`random-${seed}`, { ...spec, steps });
  return rowOf(`seed ${seed}`, ran, `${ran.steps.length} steps`);
}

export const CHAOS_CLUSTER_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "chaos.latency",
    target:
      "Passed, no block later than 10 s, and the measured delay within 5 % of the injected one; the view change is shown beside its bound",
    what: "50 validators with 100, 250 and 500 ms, as round trip and one way",
    measure: onNetworks((withNetwork, scale) =>
      withNetwork(validatorsAt(scale, FIFTY), (run) =>
        inTurn(shareOf(scale, ONE_WAY_MS), (oneWayMs) => latencyRow(run, oneWayMs, scale)),
      ),
    ),
  },
  {
    name: "chaos.crashes",
    target:
      "16 killed at once: the chain goes on, all back within 60 s; one every 20 s for 10 minutes; all 50 at once: a block within 60 s; nothing lost",
    what: "50 validators that are killed: many at once under a load, and one by one without",
    measure: onNetworks((withNetwork, scale) =>
      withNetwork(validatorsAt(scale, FIFTY), (run) => crashRows(run, scale)),
    ),
  },
  {
    name: "chaos.byzantine",
    target:
      "no fork; evidence against all who sign twice, and they are ejected; a silent leader is replaced within the simulator's 1 s",
    what: "as many as may fail of 4, 7, 16 and 50 are silent, equivocate, or vote twice",
    measure: onNetworks((withNetwork, scale) =>
      inTurn(shareOf(scale, [4, 7, 16, FIFTY]), (validators) =>
        inTurn(BEHAVIOURS, (lies) =>
          withNetwork(validators, (run) =>
            inTurn(lies, (lie) => byzantineRow(run, validators, lie)),
          ),
        ),
      ),
    ),
  },
  {
    name: "chaos.load",
    target:
      "the rate is held for a minute with finality p99 within 10 s; one winner of each pair; nothing lost",
    what: "200, 80 and 15 payments a second on 4, 16 and 50 validators, and as many conflicting pairs",
    measure: onNetworks((withNetwork, scale) =>
      inTurn(shareOf(scale, LOADS), (load) =>
        withNetwork(load.validators, (run) =>
          inTurn([0, 1_000], (permille) => loadRow(run, load, permille, scale)),
        ),
      ),
    ),
  },
  {
    name: "chaos.random",
    target: "25 seeds in a row Passed",
    what: "e2e/scenarios/random.ts on three networks of 4 validators side by side, from a seed of the present minute on",
    measure: onNetworks(async (withNetwork, scale) => {
      const seeds = Array.from(
        { length: 25 },
        (_, index) => Math.floor(Date.now() / 60_000) + index,
      );
      const parts = [...Map.groupBy(shareOf(scale, seeds), (seed) => seed % 3).values()];
      const rowsOf = (part: readonly number[], index: number) =>
        withNetwork(
          4,
          (run) => inTurn(part, (seed) => randomRow(run, seed, scale)),
          `part-${index}`,
        );
      return (await Promise.all(parts.map(rowsOf))).flat();
    }),
  },
];
