// chaos.mutation: tests that a verdict can fail, on four real daemons. If no node receives its fault, no fault may
// count as proven. With a Byzantine validator that the experiment does not know of, and with each mutation of
// mutations.ts, the matching check must fail. This tests the runner and the judge; the tests in node/src/faults cover
// the faults themselves.

import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ChaosNetwork } from "@timecoin/chaos/chaos-network";
import { type ExperimentInput, ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import { FAULT_KINDS } from "@timecoin/chaos/plan/fault-spec";
import { judge, type Verdict } from "@timecoin/chaos/verdict/judge";
import type { ChainFacts } from "@timecoin/chaos/verdict/observations";
import { runOnDevnet } from "@timecoin/node/devnet/chaos/run-on-devnet";
import { around } from "@timecoin/node/internal/faults/around";
import { TIMED } from "../../tools/processes/local-network.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { CHANGES, RPC_LIES, type RpcLie } from "./mutations.ts";
import { measurementOf, missed, type Row, shareOf } from "./rows.ts";

type Fault = ExperimentInput["steps"][number]["faults"][number];

const at = (member: number, faults: readonly Omit<Fault, "target">[]): Fault[] =>
  faults.map((fault) => ({ target: { members: [`node-${member}`] }, ...fault }));

const KILL = { process: { action: "Kill" } } as const;
const SLOW_DISK = { disk: { action: "Slow", delay: "1ms" } } as const;

async function run(
  say: Say,
  input: ExperimentInput,
  changes: (network: ChaosNetwork) => Partial<ChaosNetwork>,
) {
  const spec = ExperimentSpec.parse({ baseline: "3s", allowQuorumLoss: true, ...input });
  const folder = mkdtempSync(join(tmpdir(), "timecoin-mutation-"));
  const never = new AbortController().signal;
  try {
    const seen = await runOnDevnet({
      spec,
      validators: 4,
      directory: join(folder, "devnet"),
      timedEntry: TIMED,
      env: process.env,
      randomBytes,
      say,
      signals: { stop: never, now: never },
      mutate: (network) => around(network, changes(network)),
    });
    return { spec, seen, verdict: judge(spec, seen) };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const failedBy = (check: string, what: string, { outcome, checks }: Verdict): Row => ({
  name: `${check}, if ${what}`,
  seen: outcome,
  misses: missed({
    "the check did not fail": checks.some(
      ({ name, result }) => name === check && result === "Fail",
    ),
  }),
});

const EVERY_FAULT: readonly (readonly Fault[])[] = [
  [
    ...at(1, [KILL]),
    ...at(2, [{ process: { action: "PodDelete" } }]),
    ...at(3, [{ process: { action: "Pause" } }]),
    ...at(4, [{ disk: { action: "Full" } }]),
  ],
  at(2, [{ disk: { action: "Wipe" } }]),
  [
    ...at(1, [{ disk: { action: "Damage" } }]),
    ...at(2, [
      { network: { delay: "200ms" } },
      {
        network: {
          lossPermille: 100,
          duplicatePermille: 100,
          reorderPermille: 100,
          bytesPerSecond: 1_000,
        },
      },
      { latency: { preset: "aws-13" } },
      { partition: {} },
      { clock: { skew: "5s" } },
      SLOW_DISK,
      { dns: { action: "Fail" } },
      { stress: { cpuPercent: 10 } },
    ]),
  ],
  at(
    3,
    FAULT_KINDS.byzantine.shape.behaviour.options.map((behaviour) => ({
      byzantine: { behaviour },
    })),
  ),
];

async function switchedOff(say: Say): Promise<readonly Row[]> {
  const steps = EVERY_FAULT.map((faults, index) => ({
    name: `off-${index}`,
    for: "3s",
    faults: [...faults],
  }));
  const { seen, verdict } = await run(say, { steps }, () => ({ inject: () => Promise.resolve() }));
  const injections = seen.steps.flatMap((step) => step.injections);
  const doubts = verdict.reasons.filter((reason) => reason.startsWith("a fault had no effect"));
  return EVERY_FAULT.flat().map((fault, index) => ({
    name: `${JSON.stringify({ ...fault, target: undefined })}, never begun`,
    seen: verdict.outcome,
    misses: missed({
      "it counts as proved, or was not run": injections[index]?.hasBitten === false,
      "the verdict does not name every fault": doubts.length === injections.length,
      "the run is not Inconclusive": verdict.outcome === "Inconclusive",
    }),
  }));
}

async function noRollout(say: Say): Promise<readonly Row[]> {
  const idle = { advance: () => Promise.resolve({ made: 0, wanted: 4 }), end: () => undefined };
  const steps = [
    { name: "roll", for: "5s", change: "Rollout" as const, faults: at(1, [SLOW_DISK]) },
  ];
  const { verdict } = await run(say, { steps }, () => ({
    beginChange: () => Promise.resolve(idle),
  }));
  const misses = missed({ "the run is not Inconclusive": verdict.outcome === "Inconclusive" });
  return [{ name: "a rollout, switched off", seen: verdict.outcome, misses }];
}

async function hiddenByzantine(say: Say): Promise<readonly Row[]> {
  const steps = [{ name: "slow", for: "5s", faults: at(1, [SLOW_DISK]) }];
  const { verdict } = await run(say, { steps, recovery: { within: "10s" } }, (network) => ({
    async inject(hit, forMs) {
      const fault = { target: hit.fault.target, byzantine: { behaviour: "DoubleVote" } } as const;
      await network.inject({ fault, members: network.members.slice(-1) }, forMs);
      await network.inject(hit, forMs);
    },
  }));
  return [failedBy("NoDoubleSign", "a member signs twice although no step says so", verdict)];
}

/** Reads the chain while the members' RPC lies. Nothing else of this process asks anybody meanwhile. */
async function underLie(
  [, , method, from, to]: RpcLie,
  read: () => Promise<ChainFacts>,
): Promise<ChainFacts> {
  const honest = globalThis.fetch;
  globalThis.fetch = async (url, request) => {
    const text = await (await honest(url, request)).text();
    const isAsked = typeof request?.body === "string" && request.body.includes(`"${method}"`);
    return new Response(isAsked ? text.replace(from, to) : text);
  };
  try {
    return await read();
  } finally {
    globalThis.fetch = honest;
  }
}

/** It has every check that there is. */
const GOOD: ExperimentInput = {
  load: { ratePerSecond: 20, conflictingPermille: 50, invalidPermille: 50 },
  steps: [
    { name: "crash", for: "5s", faults: [{ target: { leader: "Current" }, ...KILL }] },
    { name: "roll", for: "2m", change: "Rollout", faults: at(1, [SLOW_DISK]) },
    { name: "halt", for: "2s", faults: [{ target: { size: "MinBreaking" }, ...KILL }] },
  ],
  slo: { blockIntervalP99: "15s", finalityP50: "15s", finalityP99: "30s", viewChange: "15s" },
};

async function mutated(say: Say): Promise<readonly Row[]> {
  const lied = new Map<RpcLie, ChainFacts>();
  const { spec, seen, verdict } = await run(say, GOOD, (network) => ({
    async chain(aboveHeight) {
      for (const lie of RPC_LIES)
        lied.set(lie, await underLie(lie, () => network.chain(aboveHeight)));
      return await network.chain(aboveHeight);
    },
  }));
  const tried = ["NoDoubleSign", ...[...RPC_LIES, ...CHANGES].map(([check]) => check)];
  const untried = verdict.checks.filter(({ name }) => !tried.includes(name));
  return [
    {
      name: "the run without a mutation",
      seen: `${verdict.outcome} by ${verdict.checks.length} checks`,
      misses: [...verdict.reasons, ...untried.map(({ name }) => `${name} has no mutation`)],
    },
    ...[...lied].map(([[check, what], chain]) =>
      failedBy(check, what, judge(spec, { ...seen, chain })),
    ),
    ...CHANGES.map(([check, what, change]) =>
      failedBy(check, `the record says that ${what}`, judge(spec, { ...seen, ...change(seen) })),
    ),
  ];
}

export const CHAOS_MUTATION_BENCHMARK: Benchmark = {
  name: "chaos.mutation",
  target: "every verdict turns to Failed or Inconclusive under its mutation",
  what: "the judge, on runs of four real daemons: faults that are never begun, a hidden Byzantine validator, false RPC responses, and edited records of a good run",
  async measure(say, scale) {
    const rows: Row[] = [];
    for (const part of shareOf(scale, [mutated, hiddenByzantine, noRollout, switchedOff]))
      rows.push(...(await part(say)));
    return measurementOf(rows, scale);
  },
};
