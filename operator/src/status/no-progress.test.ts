import { beforeEach, expect, it } from "vitest";
import {
  assessed,
  CHAIN,
  GENESIS_HASH,
  HEIGHT,
  healthyFacts,
  networkOf,
  podOf,
  withMembers,
  withStatus,
} from "../../test/facts-fixture.ts";
import { nextStep } from "../api/next-steps.ts";
import type { Facts, ResponseFacts } from "../plan/facts.ts";
import { lostQuorumAdvice } from "../plan/health/repairs.ts";
import { membersKnown } from "../plan/keys/external-validators.ts";
import type { PodFacts } from "../plan/pod-facts.ts";
import { assess } from "./conditions.ts";
import { networkStatus } from "./network-status.ts";
import { withIdleTime } from "./no-progress.ts";
import { ProgressClock } from "./progress-clock.ts";

let clock: ProgressClock;
beforeEach(() => {
  clock = new ProgressClock();
});

const statusAt = (minutes: number, facts: Facts) =>
  networkStatus(
    facts,
    withIdleTime(facts, assessed(facts), { clock, key: "demo", nowMs: minutes * 60_000 }),
  );

/** The reason of Stalled, and the steps. */
function reportAt(minutes: number, facts: Facts): string {
  const { conditions, nextSteps = [] } = statusAt(minutes, facts);
  const steps = nextSteps.map((step) =>
    [step.action, step.member, step.value].filter(Boolean).join(" "),
  );
  return [conditions?.find(({ type }) => type === "Stalled")?.reason, ...steps].join(", ");
}

/** Changes the first `count` members. */
const changed = (
  count: number,
  pod: Partial<PodFacts>,
  response: Partial<ResponseFacts> = {},
  facts = healthyFacts(),
) =>
  withMembers(facts, (each, i) =>
    i < count
      ? {
          ...each,
          pod: podOf("demo", each.member.name, pod),
          response: each.response && { ...each.response, signedAgeMs: undefined, ...response },
        }
      : each,
  );

const DOWN = changed(1, { ready: false, running: false, waiting: "CrashLoopBackOff" });

it("stalls after ten minutes of a crash loop, until the member works", () => {
  const restarted = changed(1, { ready: false });
  for (let minute = 0; minute < 10; minute++)
    expect(reportAt(minute, minute % 2 === 0 ? restarted : DOWN)).toBe("None");
  expect(reportAt(10, DOWN)).toBe("NoProgress, Investigate val-0");
  expect(reportAt(11, healthyFacts())).toBe("None");
  expect(reportAt(12, DOWN)).toBe("None");
});

it("names the remedy for a failure before the surplus validators of a Mainnet", () => {
  const chain = { id: "demo-1", profile: "Mainnet" } as const;
  const five = healthyFacts({ spec: { chain, validators: { replicas: 5 } } });
  const facts = { ...five, network: networkOf({ spec: { chain } }) };
  expect(reportAt(0, facts)).toBe("SurplusNotNamed, KeepValidators 5, RetireValidators val-4");
  const down = changed(1, { ready: false, running: false, waiting: "CrashLoopBackOff" }, {}, facts);
  reportAt(1, down);
  expect(reportAt(11, down)).toBe("NoProgress, Investigate val-0");
});

const ON_LOST_WORKER = { ready: false, nodeName: "w2", isWorkerDown: true } as const;

it("names the worker that is down as the next step", () => {
  const facts = changed(1, ON_LOST_WORKER);
  expect(reportAt(0, facts)).toBe("None");
  expect(statusAt(10, facts).nextSteps).toMatchObject([
    { action: "RecoverWorker", member: "val-0", object: "w2" },
  ]);
});

it.each([
  ["syncs blocks", (step: number) => ({ isCatchingUp: true, height: step })],
  ["downloads a snapshot", (step: number) => ({ height: 0, joining: `${step} of 99 chunks` })],
])("waits as long as a member %s", (_, at) => {
  for (const minute of [0, 20, 40])
    expect(reportAt(minute, changed(1, { ready: false }, at(minute)))).toBe("None");
  expect(reportAt(50, changed(1, { ready: false }, at(40)))).toMatch(/^NoProgress/);
});

it("keeps the report when the operator restarts, but not for a new spec", () => {
  statusAt(0, DOWN);
  const stalled = withStatus(DOWN, statusAt(10, DOWN));
  clock = new ProgressClock();
  expect(reportAt(0, stalled)).toMatch(/^NoProgress/);
  expect(reportAt(1, { ...stalled, network: { ...stalled.network, generation: 99 } })).toBe("None");
});

it.each([
  ["FundTreasury", "TreasuryEmpty"],
  ["SetRules", "TreasuryMissing"],
] as const)("advises %s only while blocks are decided", (action, reason) => {
  const actionAt = (minutes: number, facts: Facts) => {
    const nextSteps = [nextStep(facts.network, action)];
    const assessment = assess(assessed(facts), {
      scaleRefused: { status: "True", reason, message: "no treasury", nextSteps },
    });
    const reading = { clock, key: "demo", nowMs: minutes * 60_000 };
    return networkStatus(facts, withIdleTime(facts, assessment, reading)).nextSteps?.[0]?.action;
  };
  const halted = changed(4, { ready: false, running: false }, { commitAgeMs: 600_000 });
  expect(actionAt(0, healthyFacts())).toBe(action);
  expect([1, 11].map((minute) => actionAt(minute, halted))).toEqual([undefined, "Investigate"]);
});

it.each(["suspend", "paused"])("never stalls a network with spec.%s", (field) => {
  const facts = changed(4, { ready: false }, {}, healthyFacts({ spec: { [field]: true } }));
  expect([0, 60].map((minute) => reportAt(minute, facts))).toEqual(["None", "None"]);
});

/** val-0 is about to join four members and this many silent external validators. */
function joining(pod: Partial<PodFacts>, others = 0, mode?: "Manual"): Facts {
  const validators = { replicas: 5, ...(mode && { membership: { mode } }) };
  const facts = changed(1, pod, {}, healthyFacts({ spec: { validators } }));
  return withMembers({ ...facts, chain: { ...CHAIN, others } }, (each, i) =>
    i === 0 ? { ...each, chainState: "Registered" } : each,
  );
}

it.each([
  ["a silent external validator", joining({}, 1), "NoProgress, Investigate"],
  ["a node that does not sync", joining({ ready: false }), "NoProgress, Investigate val-0"],
  ["a worker that is down", joining(ON_LOST_WORKER), "NoProgress, RecoverWorker val-0"],
  ["a trusted block", joining({ ready: false, awaitsTrust: true }), "NoProgress, SetTrustedBlock"],
  ["a planned manual step", joining({}, 0, "Manual"), "None"],
])("reports a Ready network whose join waits for %s", (_, facts, report) => {
  // The time of an earlier outage does not count.
  statusAt(0, changed(2, { ready: false }, {}, facts));
  expect(assessed(facts).conditions.Ready.status).toBe("True");
  expect([20, 29, 30].map((minute) => reportAt(minute, facts))).toEqual(["None", "None", report]);
  const reported = withStatus(facts, statusAt(30, facts));
  clock = new ProgressClock();
  expect(reportAt(0, reported)).toBe(report);
});

const LOST = { isStateLost: true };
const decided = { chain: { genesisHash: GENESIS_HASH, decidedHeight: HEIGHT + 5 } };

it.each([
  [
    "a damaged database",
    changed(1, { ready: false, running: false, crash: { cause: "STORE_CORRUPT", atMs: 0 } }),
    "RestoreMember val-0 Peers",
  ],
  [
    "pruned peers",
    changed(1, { ready: false }, { height: 10, lowestPeerBlock: 228 }),
    "RestoreMember val-0 PeerSnapshot",
  ],
  ["two lost sign states", changed(2, {}, LOST), "RestoreVolumes, RecoverQuorum"],
  ["empty volumes", changed(4, {}, { ...LOST, height: 0 }), "RestoreVolumes, RestoreBackup"],
  [
    "lost blocks",
    withStatus(changed(4, {}, LOST), decided),
    "RestoreVolumes, StartSuccessor acceptLostBlocks",
  ],
])("names the repair of %s after a minute", (_, facts, steps) => {
  expect(reportAt(0, facts)).toBe("None");
  expect(reportAt(1, facts)).toBe(`NoProgress, ${steps}`);
});

it.each([
  ["has no copy", [], "SnapshotMember"],
  ["cannot be copied", [{}], "SnapshotMember,DeleteClaim"],
  ["has the block", [{ lastBlock: { height: HEIGHT + 5, hash: "a" } }], "RestoreMember"],
  ["lacks the block", [{ lastBlock: { height: 1, hash: "a" } }], "RestoreVolumes,StartSuccessor"],
])("advises on a missing block if the PVC of a keyless validator %s", (_, results, actions) => {
  const facts = withMembers(withStatus(changed(3, {}, LOST), decided), (each, i) =>
    i < 3 ? each : { ...each, identity: { state: "Missing" }, pod: undefined, response: undefined },
  );
  const backup = { claimName: `demo-val-3-at-${HEIGHT + 5}-copy` };
  const spec = {
    networkRef: { name: "demo" },
    action: "Snapshot",
    member: "val-3",
    backup,
  } as const;
  const snapshots = results.map((status) => ({ spec, status }));
  const { nextSteps = [] } = lostQuorumAdvice({ ...facts, snapshots }, "") ?? {};
  expect(nextSteps.map(({ action }) => action).join()).toBe(actions);
});

it("advises joining again if the genesis names no member", () => {
  const facts = healthyFacts();
  if (facts.genesis.state !== "Present") expect.unreachable();
  const genesis = { ...facts.genesis.genesis, roster: { nextNumber: 0, validators: [] } };
  expect(membersKnown({ ...facts, genesis: { ...facts.genesis, genesis } })).toMatchObject({
    nextSteps: [{ action: "RejoinChain", object: "demo-genesis" }],
  });
});
