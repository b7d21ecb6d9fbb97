// chaos.mutation: tests that a verdict can fail, on four real daemons. If no node receives its fault, no fault may
// count as proven. With a Byzantine validator that the experiment does not know of, and with each mutation of
// mutations.ts, the matching check must fail. This tests the runner and the judge; the tests in node/src/faults cover
// the faults themselves.

import { randomBytes } from "node:crypto";
import { mkdtempDisposableSync } from "node:fs";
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
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { type Check, Checklist } from "../checklist.ts";
import { atLeast, figure } from "../figure.ts";
import { CHANGES, FALSE_RESPONSES, type FalseResponse } from "./mutations.ts";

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
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-mutation-"));
  const never = new AbortController().signal;
  const seen = await runOnDevnet({
    spec,
    validators: 4,
    directory: join(folder.path, "devnet"),
    timedEntry: TIMED,
    env: process.env,
    randomBytes,
    say,
    signals: { stop: never, now: never },
    mutate: (network) => around(network, changes(network)),
  });
  return { spec, seen, verdict: judge(spec, seen) };
}

function checkFails(check: Check, name: string, what: string, { checks }: Verdict): void {
  const hasFailed = checks.some((one) => one.name === name && one.result === "Fail");
  check(`${name} fails if ${what}`, hasFailed);
}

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

/** Each of these functions returns the number of its mutations. */
async function withheldFaults(say: Say, check: Check, scale: number): Promise<number> {
  const groups = EVERY_FAULT.slice(0, Math.ceil(EVERY_FAULT.length * scale));
  const steps = groups.map((faults, i) => ({ name: `off-${i}`, for: "3s", faults: [...faults] }));
  const { seen, verdict } = await run(say, { steps }, () => ({ inject: () => Promise.resolve() }));
  const injections = seen.steps.flatMap((step) => step.injections);
  const faults = groups.flat().map((fault) => JSON.stringify({ ...fault, target: undefined }));
  for (const [i, fault] of faults.entries())
    check(`${fault} has no proof if it is withheld`, injections[i]?.hasBitten, false);
  const named = verdict.reasons.filter((reason) => reason.startsWith("a fault had no effect"));
  check("the verdict names them", [verdict.outcome, named.length], ["Inconclusive", faults.length]);
  return faults.length;
}

async function withheldRollout(say: Say, check: Check): Promise<number> {
  const idle = { advance: () => Promise.resolve({ made: 0, wanted: 4 }), end: () => undefined };
  const step = { name: "roll", for: "5s", change: "Rollout" as const, faults: at(1, [SLOW_DISK]) };
  const beginChange = () => Promise.resolve(idle);
  const { verdict } = await run(say, { steps: [step] }, () => ({ beginChange }));
  check("a withheld rollout is Inconclusive", verdict.outcome, "Inconclusive");
  return 1;
}

async function hiddenByzantine(say: Say, check: Check): Promise<number> {
  const steps = [{ name: "slow", for: "5s", faults: at(1, [SLOW_DISK]) }];
  const { verdict } = await run(say, { steps, recovery: { within: "10s" } }, (network) => ({
    async inject(hit, forMs) {
      const fault = { target: hit.fault.target, byzantine: { behaviour: "DoubleVote" } } as const;
      await network.inject({ fault, members: network.members.slice(-1) }, forMs);
      await network.inject(hit, forMs);
    },
  }));
  checkFails(check, "NoDoubleSign", "a member signs twice, which no step planned", verdict);
  return 1;
}

/** Reads the chain with falsified RPC responses. This process makes no other request meanwhile. */
async function readFalsified(
  [, , method, from, to]: FalseResponse,
  read: () => Promise<ChainFacts>,
): Promise<ChainFacts> {
  const honest = globalThis.fetch;
  globalThis.fetch = async (url, request) => {
    const text = await (await honest(url, request)).text();
    const isTarget = typeof request?.body === "string" && request.body.includes(`"${method}"`);
    return new Response(isTarget ? text.replace(from, to) : text);
  };
  try {
    return await read();
  } finally {
    globalThis.fetch = honest;
  }
}

const WIDE = "5m";
const LEVELS = "blockIntervalP99 finalityP50 finalityP99 viewChange noProgress catchUp".split(" ");

/** It has every check. Its limits are so wide that a busy machine meets them, and only a mutation does not. */
const GOOD: ExperimentInput = {
  load: { ratePerSecond: 20, conflictingPermille: 50, invalidPermille: 50 },
  steps: [
    { name: "crash", for: "10s", faults: [{ target: { leader: "Current" }, ...KILL }] },
    { name: "roll", for: "10m", change: "Rollout", faults: at(1, [SLOW_DISK]) },
    { name: "halt", for: "2s", faults: [{ target: { size: "MinBreaking" }, ...KILL }] },
  ],
  deadline: "40m",
  recovery: { within: WIDE },
  slo: Object.fromEntries(LEVELS.map((level) => [level, WIDE])),
};

async function alteredRecords(say: Say, list: Checklist): Promise<number> {
  const falsified = new Map<FalseResponse, ChainFacts>();
  const { spec, seen, verdict } = await run(say, GOOD, (network) => ({
    async chain(aboveHeight) {
      for (const response of FALSE_RESPONSES)
        falsified.set(response, await readFalsified(response, () => network.chain(aboveHeight)));
      return await network.chain(aboveHeight);
    },
  }));
  const tried = ["NoDoubleSign", ...[...FALSE_RESPONSES, ...CHANGES].map(([name]) => name)];
  const untried = verdict.checks.filter(({ name }) => !tried.includes(name));
  list.check("the run without a mutation has Passed", verdict.reasons, []);
  list.check("each of its checks has a mutation", untried, []);
  await list.control("no mutation", (check) => checkFails(check, "NoFork", "unaltered", verdict));
  for (const [[name, what], chain] of falsified)
    checkFails(list.check, name, what, judge(spec, { ...seen, chain }));
  for (const [name, what, change] of CHANGES)
    checkFails(list.check, name, what, judge(spec, { ...seen, ...change(seen) }));
  return falsified.size + CHANGES.length;
}

async function measure(say: Say, scale: number): Promise<SmallRun> {
  const list = new Checklist(say);
  let mutations = await alteredRecords(say, list);
  for (const part of [hiddenByzantine, withheldRollout, withheldFaults])
    mutations += await part(say, list.check, scale);
  return list.result([figure("mutations", mutations, atLeast(1))]);
}

export const CHAOS_MUTATION_BENCHMARK: Benchmark = {
  name: "chaos.mutation",
  target: "every verdict turns to Failed or Inconclusive under its mutation",
  what: "the judge on four real daemons: withheld faults, a hidden Byzantine validator, false responses, edited records",
  measure,
  small: (say) => measure(say, 0.01),
};
