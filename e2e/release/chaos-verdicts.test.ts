// Tests that a verdict can fail, on four real daemons. If no node receives its fault, no fault may count as proven. With
// a Byzantine validator that the experiment does not know of, and with each false response, the matching check must fail.
// The tests in packages/chaos make every check fail on edited observations, and those in node/src/faults cover the faults.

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
import { around } from "@timecoin/node/faults/around";
import { expect, it } from "vitest";
import { TIMED } from "../harness/processes/local-network.ts";

type Fault = ExperimentInput["steps"][number]["faults"][number];

const at = (member: number, faults: readonly Omit<Fault, "target">[]): Fault[] =>
  faults.map((fault) => ({ target: { members: [`node-${member}`] }, ...fault }));

const KILL = { process: { action: "Kill" } } as const;
const SLOW_DISK = { disk: { action: "Slow", delay: "1ms" } } as const;

async function run(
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
    say: console.error,
    signals: { stop: never, now: never },
    mutate: (network) => around(network, changes(network)),
  });
  return { spec, seen, verdict: judge(spec, seen) };
}

function expectFailure(name: string, what: string, { checks }: Verdict): void {
  const results = checks.filter((one) => one.name === name).map(({ result }) => result);
  expect.soft(results, `${name} if ${what}`).toContain("Fail");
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

it("proves no fault that was withheld", async () => {
  const steps = EVERY_FAULT.map((faults, i) => ({
    name: `off-${i}`,
    for: "3s",
    faults: [...faults],
  }));
  const { seen, verdict } = await run({ steps }, () => ({ inject: () => Promise.resolve() }));
  const injections = seen.steps.flatMap((step) => step.injections);
  const faults = EVERY_FAULT.flat().map((fault) => JSON.stringify({ ...fault, target: undefined }));
  for (const [i, fault] of faults.entries())
    expect.soft(injections[i]?.hasBitten, `${fault} has no proof if it is withheld`).toEqual(false);
  const named = verdict.reasons.filter((reason) => reason.startsWith("a fault had no effect"));
  expect
    .soft([verdict.outcome, named.length], "the verdict names them")
    .toEqual(["Inconclusive", faults.length]);
});

it("fails for a Byzantine validator that no step planned", async () => {
  const steps = [{ name: "slow", for: "5s", faults: at(1, [SLOW_DISK]) }];
  const { verdict } = await run({ steps, recovery: { within: "10s" } }, (network) => ({
    async inject(hit, forMs) {
      const fault = { target: hit.fault.target, byzantine: { behaviour: "DoubleVote" } } as const;
      await network.inject({ fault, members: network.members.slice(-1) }, forMs);
      await network.inject(hit, forMs);
    },
  }));
  expectFailure("NoDoubleSign", "a member signs twice, which no step planned", verdict);
});

/** The members return a different response to this method, as a malicious build would. */
type FalseResponse = readonly [
  check: string,
  what: string,
  method: string,
  from: RegExp,
  to: string,
];

const FALSE_RESPONSES: readonly FalseResponse[] = [
  ["NoFork", "one block is altered", "getblockhash", /"result":"[0-9a-f]{8}/, '"result":"00000000'],
  [
    "NoFork",
    "a signature is invalid",
    "getcommit",
    /"signature":"[0-9a-f]{8}/,
    '"signature":"00000000',
  ],
  [
    "NoFork",
    "a certificate has no quorum",
    "getcommit",
    /"signers":\[\{.*?\},\{.*?\},/,
    '"signers":[',
  ],
  ["LostTransactions", "a payment is in no block", "getblock", /"tx":\[[^\]]+\]/, '"tx":[]'],
  [
    "EqualStateRoot",
    "the state differs",
    "getblockchaininfo",
    /"stateroot":"\w{8}/,
    '"stateroot":"00000000',
  ],
  [
    "CoinsConserved",
    "there are more coins",
    "getblockchaininfo",
    /(?<supply>"supply":\{[^}]*"satoshi":"\d+)/,
    "$<supply>0",
  ],
];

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

/** Its limits are so wide that a busy machine meets them. */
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

it("fails the matching check for each false response", async () => {
  const falsified = new Map<FalseResponse, ChainFacts>();
  const { spec, seen, verdict } = await run(GOOD, (network) => ({
    async chain(aboveHeight) {
      for (const response of FALSE_RESPONSES)
        falsified.set(response, await readFalsified(response, () => network.chain(aboveHeight)));
      return await network.chain(aboveHeight);
    },
  }));
  expect.soft(verdict.reasons, "the run with true responses has Passed").toEqual([]);
  for (const [[name, what], chain] of falsified)
    expectFailure(name, what, judge(spec, { ...seen, chain }));
});
