import { describe, expect, it } from "vitest";
import {
  assessed,
  CHAIN,
  GENESIS_HASH,
  HEIGHT,
  healthyFacts,
  NOW_MS,
  podOf,
  withMembers,
  withStatus,
} from "../../../test/facts-fixture.ts";
import type { Disruption } from "../../api/network-status.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import type { JsonObject } from "../../kube/types.ts";
import { podFactsOf } from "../../observe/object-facts.ts";
import { networkStatus } from "../../status/network-status.ts";
import { networkStatusIsDue } from "../../status/worth-writing.ts";
import type { Facts, MemberFacts } from "../facts.ts";

const MINUTE_MS = 60_000;
const at = (agoMs: number) => rfc3339(NOW_MS - agoMs);

const permit: Disruption = {
  id: "rollout-1-val-2-val-2-po",
  kind: "Rollout",
  member: "val-2",
  podUID: "val-2-pod-1",
  since: at(MINUTE_MS),
  deadline: at(-MINUTE_MS),
};

function withVal2(
  change: Partial<MemberFacts>,
  disruptions: readonly Disruption[] = [],
  replicas = 4,
): Facts {
  const before = { type: "Progressing", status: "False", reason: "Complete", message: "" } as const;
  const conditions = [{ ...before, lastTransitionTime: at(MINUTE_MS) }];
  const healthy = healthyFacts({
    spec: { validators: { replicas } },
    status: { disruptions: [...disruptions], conditions },
  });
  return withMembers(healthy, (member) =>
    member.member.name === "val-2" ? { ...member, ...change } : member,
  );
}

const unready = (agoMs: number, waiting = ""): Partial<MemberFacts> => ({
  pod: podOf("demo", "val-2", { ready: false, readyTurnedAtMs: NOW_MS - agoMs, waiting }),
});

const onLostWorker: Partial<MemberFacts> = {
  pod: podOf("demo", "val-2", {
    ready: false,
    readyTurnedAtMs: NOW_MS - MINUTE_MS,
    nodeName: "w2",
    isWorkerDown: true,
  }),
};

const NO_NODE =
  "0/3 nodes are available: 1 node(s) were unschedulable, 2 node(s) didn't match PersistentVolume's node affinity";
const nowhere = podFactsOf({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "demo-val-2-0" },
  status: {
    conditions: [
      {
        type: "PodScheduled",
        status: "False",
        reason: "Unschedulable",
        message: `${NO_NODE}. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.`,
      },
    ],
  },
});

/** As its TimeCoinNode reports it. */
const podless = (agoMs: number): Partial<MemberFacts> => {
  const condition = { type: "Ready", status: "False", reason: "NoPod", message: "" } as const;
  const conditions = [{ ...condition, lastTransitionTime: at(agoMs) }];
  return { pod: undefined, node: { generation: 1, status: { conditions } } };
};

const idle: Partial<MemberFacts> = {
  response: {
    ageMs: 100,
    genesisHash: GENESIS_HASH,
    height: HEIGHT,
    commitAgeMs: 500,
    lastSignedHeight: undefined,
    signedAgeMs: undefined,
    isStateLost: false,
    firstHeight: 0,
  },
};

describe("a network with a member that fails", () => {
  it.each([
    [
      "is not ready",
      unready(MINUTE_MS, "CrashLoopBackOff"),
      "val-2 is not ready (CrashLoopBackOff)",
    ],
    ["finds no node", { ...podless(MINUTE_MS), pod: nowhere }, `val-2 finds no node (${NO_NODE})`],
    [
      "is on a worker that is down",
      onLostWorker,
      "val-2 is on worker w2, which does not report: see docs/incidents/workers.md#move-the-members-of-a-worker-that-is-gone",
    ],
    ["has no pod", podless(MINUTE_MS), "val-2 has no pod"],
    ["does not sign", idle, "val-2 is ready but does not sign"],
  ])("is not Ready once the member %s for half a minute", (_, change, text) => {
    const { Ready, Quorate } = assessed(withVal2(change)).conditions;
    expect(Quorate.status).toBe("True");
    expect(Ready).toEqual({ status: "False", reason: "MemberFailing", message: text });
    expect(assessed(withVal2(change)).conditions.Progressing.message).toContain(text);
  });

  it.each([
    [2, "Ready"],
    [15, "MemberFailing"],
  ])("that joined %i blocks ago and does not sign is %s", (blocks, reason) => {
    const joined = { publicKey: "", nodeId: "", owner: "", member: "val-2", isSigning: false };
    const chain = { ...CHAIN, validators: [{ ...joined, joinHeight: HEIGHT - blocks }] };
    expect(assessed({ ...withVal2(idle), chain }).conditions.Ready.reason).toBe(reason);
  });

  it("is not Ready again because the member has a new pod that fails, too", () => {
    const facts = withVal2({ ...podless(MINUTE_MS), ...unready(1_000, "CrashLoopBackOff") });
    const reported = {
      type: "Ready",
      status: "False",
      reason: "MemberFailing",
      message: "",
    } as const;
    const { conditions = [] } = facts.network.status;
    const status = { conditions: [...conditions, { ...reported, lastTransitionTime: at(10_000) }] };
    expect(assessed(withStatus(facts, status)).conditions.Ready.reason).toBe("MemberFailing");
  });

  it("of more than 31 does not take a turn of a rollout for the failure that it still reports", () => {
    const reported = {
      type: "Ready",
      status: "False",
      reason: "MemberFailing",
      message: "",
    } as const;
    const reasonOf = (downMs: number, permits: readonly Disruption[], replicas = 32) => {
      const facts = withVal2({ ...podless(downMs), ...unready(downMs) }, permits, replicas);
      const { status } = facts.network;
      const conditions = [...(status.conditions ?? []), { ...reported, lastTransitionTime: at(0) }];
      return assessed(withStatus(facts, { ...status, conditions })).conditions.Ready.reason;
    };
    expect(reasonOf(5_000, [permit])).toBe("Ready");
    expect(reasonOf(MINUTE_MS, [permit])).toBe("MemberFailing");
    expect(reasonOf(5_000, [])).toBe("MemberFailing");
    expect(reasonOf(5_000, [permit], 31)).toBe("MemberFailing");
  });

  it("stays Ready while a member restarts, or does not respond to the operator", () => {
    for (const change of [unready(10_000), podless(10_000), { response: undefined }]) {
      expect(assessed(withVal2(change)).conditions.Ready.status).toBe("True");
    }
  });

  it("stays Ready while the member whose turn it is gets its image, and no longer", () => {
    const readyOf = (waiting: string, permits: readonly Disruption[]) =>
      assessed(withVal2(unready(MINUTE_MS, waiting), permits)).conditions.Ready.status;
    expect(readyOf("ContainerCreating", [permit])).toBe("True");
    expect(readyOf("ImagePullBackOff", [permit])).toBe("False");
    expect(readyOf("ContainerCreating", [{ ...permit, deadline: at(1_000) }])).toBe("False");
    expect(readyOf("ContainerCreating", [])).toBe("False");
  });
});

it.each([
  ["finds no node", { ...podless(MINUTE_MS), pod: nowhere }, "MemberFailing"],
  ["crashes", unready(MINUTE_MS, "CrashLoopBackOff"), "MemberFailing"],
  [
    "runs between crashes",
    { pod: podOf("demo", "val-2", { ready: false, restarts: 3 }) },
    "MemberFailing",
  ],
  ["has only just failed", unready(10_000, "ErrImagePull"), "Ready"],
  ["gets its image", unready(MINUTE_MS, "ContainerCreating"), "Ready"],
  ["never gets its volume", unready(10 * MINUTE_MS, "ContainerCreating"), "MemberFailing"],
  ["catches up for long", unready(60 * MINUTE_MS), "Ready"],
  ["catches up", unready(MINUTE_MS), "Ready"],
  ["waits for its vote", idle, "Ready"],
])("judges a newcomer that %s", (_, change, reason) => {
  expect(assessed(withVal2({ ...change, chainState: "New" })).conditions.Ready.reason).toBe(reason);
});

describe("a member that crashes", () => {
  const BACK_OFF = { waiting: { reason: "CrashLoopBackOff" } };
  function crashed(state: JsonObject, end: JsonObject): Facts {
    const lastState = { terminated: { exitCode: 1, finishedAt: at(5_000), ...end } };
    const status = { containerStatuses: [{ name: "timed", state, lastState, restartCount: 2 }] };
    const read = podFactsOf({ apiVersion: "v1", kind: "Pod", metadata: {}, status });
    const { name, templateHash } = podOf("demo", "val-2");
    return withVal2({ pod: { ...read, name, templateHash } });
  }

  it.each([
    [
      BACK_OFF,
      { message: "STORE_CORRUPT" },
      "STORE_CORRUPT. Next step: run kubectl timecoin restore",
    ],
    [
      { running: {} },
      { message: "STORE_CORRUPT" },
      "STORE_CORRUPT. Next step: run kubectl timecoin restore",
    ],
    [BACK_OFF, { message: "any text" }, "exit code 1: read kubectl logs --previous demo-val-2-0"],
    [BACK_OFF, { reason: "OOMKilled", exitCode: 137 }, "OOMKilled"],
  ])("is named at once, with cause and next step: %j after %j", (state, end, text) => {
    const facts = crashed(state, end);
    const decision = assessed(facts);
    for (const type of ["Ready", "Progressing"] as const)
      expect(decision.conditions[type].message).toContain(`val-2 has crashed with ${text}`);
    const well = withVal2({});
    const before = networkStatus(well, assessed(well));
    expect(networkStatusIsDue(before, networkStatus(facts, decision), NOW_MS)).toBe(true);
  });

  it("has a full disk also while it tries again after a long pause, until it responds", () => {
    const facts = crashed(
      { running: {} },
      { message: "WAL_DISK_FULL", finishedAt: at(5 * MINUTE_MS) },
    );
    const silent = withMembers(facts, (each) => ({ ...each, response: undefined }));
    expect(assessed(silent).conditions.DiskFull.message).toMatch(/^val-2 has a full disk/);
    expect(assessed(facts).conditions.DiskFull.status).toBe("False");
  });

  it.each([{ finishedAt: at(2 * MINUTE_MS) }, { exitCode: 72 }, { exitCode: 0 }])(
    "is not one that runs after %j",
    (end) => {
      const { message } = assessed(crashed({ running: {} }, end)).conditions.Progressing;
      expect(message).toBe("all members run the current spec");
    },
  );
});

it("names a member that cannot start after a suspension", () => {
  const pod = podOf("demo", "val-2", { ready: false, running: false, waiting: "ErrImagePull" });
  const reported = {
    type: "Progressing",
    status: "False",
    reason: "Suspended",
    message: "",
  } as const;
  const conditions = [{ ...reported, lastTransitionTime: at(MINUTE_MS) }];
  const { Ready, Progressing } = assessed(withStatus(withVal2({ pod }), { conditions })).conditions;
  for (const { reason, message } of [Ready, Progressing]) {
    expect(reason).toBe("Resuming");
    expect(message).toContain("val-2 is not ready (ErrImagePull)");
  }
});
