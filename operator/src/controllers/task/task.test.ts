// Both controllers on the fake API server. The fake cluster lets every worker pass, unless a test ends it first.

import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { genesisOf, networkOf } from "../../../test/facts-fixture.ts";
import { isFirstStart } from "../../../test/key-holder.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { TaskBench, type TaskFields } from "../../../test/task-bench.ts";
import { BACKUP_LABEL } from "../../desired/labels.ts";
import { podTemplate } from "../../desired/member/pod-template.ts";
import { validatorNamed } from "../../desired/names.ts";
import { isStray } from "../../observe/drift/drift.ts";
import { RESTORE as RESTORE_ACTION } from "./restore/restore.ts";
import { taskReconcile } from "./task.ts";

const backup = { claimName: "saved" };
const SNAPSHOT: TaskFields = { action: "Snapshot", member: "val-2", backup };
const RESTORE: TaskFields = { action: "Restore", member: "val-2", source: "Peers" };

let bench: OperatorBench;
let tasks: TaskBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  tasks = new TaskBench(bench);
  bench.applyNetwork();
  await bench.converge();
  bench.cluster.stalls.length = 0;
});
afterEach(() => bench.close());

const hasPod = (member = "val-2") => bench.object("Pod", `demo-${member}-0`) !== undefined;
const claimUid = () => bench.object("PersistentVolumeClaim", "demo-val-2-data")?.metadata.uid;
const replicas = () => bench.object("StatefulSet", "demo-val-2")?.spec?.["replicas"];
const worker = () => bench.object("Pod", tasks.workers()[0] ?? "");

async function failRestore(): Promise<string> {
  tasks.apply(RESTORE);
  await tasks.reach("AwaitingApproval");
  tasks.approve();
  const name = await tasks.failWorker();
  await tasks.reach("Failed");
  return name;
}

/** A message alone is written only every few seconds. So the status is made old first. */
async function progress(): Promise<string> {
  bench.change("TimeCoinNetwork", "demo", (network) => ({
    ...network,
    status: { ...network.status, observedAt: "2020-01-01T00:00:00Z" },
  }));
  await tasks.turns(1);
  return bench.condition("Progressing").message;
}

function loseStates(...members: readonly string[]): void {
  for (const member of members) bench.cluster.lostStates.add(`demo-${member}-0`);
}

describe("a task", () => {
  it("gets its permit, then saves its plan, and only then stops its member", async () => {
    tasks.apply(SNAPSHOT);
    await tasks.until(() => tasks.status().startTime !== undefined);
    const uid = bench.object("TimeCoinTask", "a")?.metadata.uid;
    expect(tasks.permit()).toMatchObject({ uid, members: ["val-2"], held: [] });
    expect(tasks.status().plan?.steps).toHaveLength(3);
    expect([replicas(), bench.object("PersistentVolumeClaim", "saved")]).toEqual([1, undefined]);
    expect(bench.condition("Progressing").reason).toBe("RunningTask");
    expect(bench.object("PodDisruptionBudget", "demo-validators")?.spec?.["minAvailable"]).toBe(4);
    await tasks.until(() => worker() !== undefined);
    expect(hasPod()).toBe(false);
    expect(JSON.stringify(worker())).not.toContain("secret");
    await tasks.finish();
    await bench.converge();
    const { ownerReferences, annotations } =
      bench.object("PersistentVolumeClaim", "saved")?.metadata ?? {};
    expect(ownerReferences).toBeUndefined();
    expect(tasks.status().lastBlock).toMatchObject({
      hash: annotations?.["timecoin.dev/last-hash"],
    });
    expect(bench.object("PodDisruptionBudget", "demo-validators")?.spec?.["minAvailable"]).toBe(3);
    const writes = bench.writes;
    await tasks.turns(3);
    expect(bench.writes).toBe(writes);
  });

  it.each<TaskFields>([
    { action: "RotateKey", member: "val-2" },
    SNAPSHOT,
    { ...RESTORE, source: "PeerSnapshot" },
    { ...RESTORE, newClaim: true },
    { ...RESTORE, source: "Backup", backup, newClaim: true },
  ])("ends the same wherever the operator dies: %j", async (fields) => {
    const before = claimUid();
    if (fields.source === "Backup") await tasks.makeClaim("saved", { [BACKUP_LABEL]: "demo" });
    tasks.apply(fields);
    expect(await tasks.finishDying()).toBeGreaterThan(10);
    await bench.settle();
    await bench.converge();
    const rotations = Number(fields.action === "RotateKey");
    expect(bench.cluster.evicted).toEqual(Array(1 + rotations).fill("demo-val-2-0"));
    expect(bench.cluster.stalls).toEqual([]);
    expect(tasks.workers()).toEqual([]);
    expect(claimUid() !== before).toBe(fields.newClaim === true);
    expect(tasks.commands()).toHaveLength(fields.source === "Backup" ? 2 : 1 - rotations);
    expect(tasks.commands().join()).not.toContain("--keep-old");
    expect(bench.cluster.chainOf("demo")?.requests).toHaveLength(rotations);
    expect(bench.names("Secret")).toHaveLength(5 + rotations);
    expect(bench.condition("Ready").status).toBe("True");
    expect(bench.condition("Progressing").reason).toBe("Complete");
  });

  it.each<[TaskFields, string]>([
    [{ ...SNAPSHOT, member: "val-9" }, "has no member val-9"],
    [{ ...SNAPSHOT, backup: { claimName: "demo-val-1-data" } }, "named like a member's"],
    [{ ...SNAPSHOT, backup: { claimName: "demo-val-7-data" } }, "named like a member's"],
    [{ ...SNAPSHOT, backup: { claimName: "postgres" } }, "label timecoin.dev/backup-of=demo"],
    [{ ...RESTORE, source: "Backup", backup: { claimName: "postgres" } }, "not meant for backups"],
    [{ ...SNAPSHOT, backup: { ...backup, storageClassName: "typo" } }, "typo does not exist"],
  ])("is refused permanently: %j", async (fields, text) => {
    await tasks.makeClaim("postgres", {});
    tasks.apply(fields);
    await tasks.reach("Refused");
    expect(tasks.state()).toContain(text);
    expect(tasks.status().completionTime).toBeDefined();
  });
});

describe("the arbiter", () => {
  it("gives no permit while the others cannot spare the member", async () => {
    loseStates("val-0");
    tasks.apply(SNAPSHOT);
    await tasks.turns(8);
    expect(tasks.state()).toContain("Waiting: stopping val-2 needs 3 others that sign");
    expect(tasks.permit()).toBeUndefined();
  });

  it("rules again before the member stops", async () => {
    tasks.apply(SNAPSHOT);
    await tasks.until(() => tasks.permit()?.held.length === 1);
    bench.remove("Pod", "demo-val-0-0");
    await bench.reconcile();
    expect(replicas()).toBe(1);
  });

  it("stops nobody for a permit that someone else has written", async () => {
    const task = { name: "x", uid: "x", action: "Snapshot", members: ["val-2"], held: ["val-2"] };
    bench.change("TimeCoinNetwork", "demo", (network) => ({
      ...network,
      status: { ...network.status, task },
    }));
    await tasks.turns(3);
    expect([tasks.permit(), bench.cluster.evicted]).toEqual([undefined, []]);
  });

  it("lets a task wait for a rollout", async () => {
    bench.applyNetwork({ spec: { logLevel: "debug" } });
    tasks.apply(SNAPSHOT);
    await tasks.until(() => tasks.permit() !== undefined);
    expect(bench.cluster.evicted).toHaveLength(4);
  });

  it("lets a rollout, scaling and a second task wait for a task", async () => {
    bench.applyNetwork({ spec: { validators: { replicas: 7 }, disruption: { reserve: 0 } } });
    await bench.settle();
    await failRestore();
    tasks.apply({ action: "RotateKey", member: "val-1" }, "b");
    bench.applyNetwork({
      spec: { logLevel: "debug", validators: { replicas: 8 }, disruption: { reserve: 0 } },
    });
    await tasks.turns(10);
    expect(tasks.state("b")).toBe("Waiting: it waits for the end of task a");
    expect(bench.condition("DisruptionBlocked").reason).toBe("TaskRunning");
    expect(bench.condition("ScaleRefused").reason).toBe("TaskRunning");
    expect(bench.cluster.evicted).toEqual(["demo-val-2-0"]);
    expect(bench.names("StatefulSet")).toHaveLength(7);
  });

  it("lets a suspended network be backed up", async () => {
    bench.applyNetwork({ spec: { suspend: true } });
    tasks.apply(SNAPSHOT);
    await tasks.finish();
    expect(bench.names("Pod")).toEqual([]);
  });
});

describe("a step that fails", () => {
  it("keeps the member stopped, and is tried again once its pod is deleted", async () => {
    const name = await failRestore();
    await tasks.turns(5);
    expect(tasks.state()).toMatch(/the disk is full.*delete that pod.*delete task a/);
    expect(await progress()).toMatch(/^task a has failed .*delete task a/);
    expect(hasPod()).toBe(false);
    bench.remove("Pod", name);
    await tasks.finish();
    expect(hasPod()).toBe(true);
  });

  it("frees the member of a deleted task, once its pod is gone", async () => {
    const name = await failRestore();
    bench.remove("TimeCoinTask", "a");
    await tasks.turns(5);
    expect(await progress()).toContain(`until its pod ${name} is gone`);
    expect(hasPod()).toBe(false);
    bench.remove("Pod", name);
    await tasks.until(() => hasPod());
    expect(tasks.permit()).toBeUndefined();
  });

  it("says what the API server has refused", async () => {
    tasks.apply(SNAPSHOT);
    bench.forbid("create", /persistentvolumeclaims$/);
    await tasks.reach("Failed");
    await tasks.turns(4);
    expect(tasks.state()).toContain("To give up, delete task a");
    expect(bench.cluster.evicted).toEqual([]);
  });
});

describe("a restore", () => {
  it("holds no permit and changes nothing until its very plan is approved", async () => {
    tasks.apply({ ...RESTORE, newClaim: true });
    await tasks.reach("AwaitingApproval");
    const { planHash, plan } = tasks.status();
    expect(plan?.deletesClaim).toBe(claimUid());
    bench.remove("TimeCoinTask", "a");
    tasks.apply({ ...RESTORE, newClaim: true, approvedPlan: planHash });
    await tasks.turns(8);
    expect(tasks.state()).toContain("AwaitingApproval: spec.approvedPlan is not this plan");
    expect([tasks.permit(), bench.cluster.evicted]).toEqual([undefined, []]);
  });

  it("keeps its hash when the plan is reworded", async () => {
    tasks.apply(RESTORE);
    await tasks.reach("AwaitingApproval");
    const before = tasks.status();
    const plan = RESTORE_ACTION.plan.bind(RESTORE_ACTION);
    const reworded = vi.spyOn(RESTORE_ACTION, "plan");
    onTestFinished(() => reworded.mockRestore());
    reworded.mockImplementation((input) => ({ ...plan(input), steps: ["A."], risks: ["B."] }));
    await tasks.turns(2);
    expect(tasks.status()).toMatchObject({ planHash: before.planHash, plan: { steps: ["A."] } });
  });

  it("needs another approval if it would create a claim instead of replacing a chain", async () => {
    tasks.apply(RESTORE);
    await tasks.reach("AwaitingApproval");
    const { planHash } = tasks.status();
    bench.remove("PersistentVolumeClaim", "demo-val-2-data");
    bench.cluster.halt("demo-val-2-0");
    await tasks.turns(4);
    expect(tasks.status().plan?.steps.join()).toContain("Make claim demo-val-2-data");
    expect(tasks.status().planHash).not.toBe(planHash);
  });

  it("by snapshot gives the member a block to trust, and restarts nobody for that", async () => {
    const args = () => JSON.stringify(bench.object("StatefulSet", "demo-val-2"));
    tasks.apply({ ...RESTORE, source: "PeerSnapshot" });
    await tasks.finish();
    expect(JSON.stringify(bench.object("Pod", "demo-val-2-0"))).toMatch(
      /"--trust","\d+:[0-9a-f]{64}"/,
    );
    await bench.converge();
    expect(args()).not.toContain("--trust");
    expect(bench.cluster.evicted).toHaveLength(1);
  });

  it("makes a lost claim, and never as a first one", async () => {
    bench.remove("PersistentVolumeClaim", "demo-val-2-data");
    bench.cluster.halt("demo-val-2-0");
    tasks.apply(RESTORE);
    await tasks.finish();
    expect(bench.condition("Accepted").status).toBe("True");
    expect(isFirstStart(bench, "val-2")).toBe(false);
  });

  it("deletes no claim while the chain is halted", async () => {
    const before = claimUid();
    tasks.apply({ ...RESTORE, newClaim: true });
    await tasks.reach("AwaitingApproval");
    tasks.approve();
    await tasks.until(() => replicas() === 0);
    loseStates("val-0", "val-1");
    await tasks.turns(8);
    expect(tasks.state()).toContain("only while blocks are decided");
    expect(claimUid()).toBe(before);
  });

  it("does not take a step again that the cache has not seen", async () => {
    tasks.apply(RESTORE);
    await tasks.reach("AwaitingApproval");
    tasks.approve();
    await tasks.until(() => tasks.status().step === "Working");
    bench.beforeGet = (name) => {
      if (name !== "a") return;
      // The reconcile has read the cache by now.
      bench.change("TimeCoinTask", "a", (task) => ({
        ...task,
        status: { ...task.status, step: "Starting" },
      }));
    };
    await bench.reconcileWith(taskReconcile, "a");
    expect(tasks.commands()).toEqual([]);
  });
});

it("new full nodes start from a snapshot if their group says so", async () => {
  const fullNodes = [
    { name: "fast", replicas: 1, startFrom: "Snapshot" as const },
    { name: "all", replicas: 1 },
  ];
  bench.applyNetwork({ spec: { fullNodes } });
  await bench.converge();
  const trusts = (kind: "Pod" | "StatefulSet", name: string) =>
    JSON.stringify(bench.object(kind, name)).includes("--trust");
  expect([trusts("Pod", "demo-fast-0-0"), trusts("Pod", "demo-all-0-0")]).toEqual([true, false]);
  expect(trusts("StatefulSet", "demo-fast-0")).toBe(false);
  expect(bench.cluster.evicted).toEqual([]);
});

it("a member that refuses an old genesis gets a pod that trusts a block of the others", async () => {
  bench.cluster.halt("demo-val-2-0", 72);
  await tasks.turns(2);
  await bench.converge();
  const flags = /"--trust","\d+:[0-9a-f]{64}","--old-trust","--sync-start-from=Genesis"/;
  expect(JSON.stringify(bench.object("Pod", "demo-val-2-0"))).toMatch(flags);
  expect(JSON.stringify(bench.object("StatefulSet", "demo-val-2"))).not.toContain("-trust");
  expect(bench.cluster.evicted).toEqual(["demo-val-2-0"]);
});

it("a quorum is recovered with the fewest validators, wherever the operator dies", async () => {
  loseStates("val-1", "val-2");
  await tasks.turns(2);
  tasks.apply({ action: "RecoverQuorum" });
  await tasks.reach("AwaitingApproval");
  const height = bench.cluster.chainOf("demo")?.head.height;
  expect(tasks.status().plan).toMatchObject({ members: ["val-1"], signedUpTo: height });
  await tasks.finishDying();
  expect(bench.cluster.evicted).toEqual(["demo-val-1-0"]);
  expect(tasks.commands()).toHaveLength(1);
  expect(bench.condition("Quorate").status).toBe("True");
});

it("a pod that trusts a block is no stray, also if it is set to stop at a height", () => {
  const network = networkOf({ status: { upgrade: { stable: "old:1", stopHeight: 9 } } });
  const context = { network, operator: { namespace: undefined, clusterDomain: "cluster.local" } };
  const identity = { publicKey: undefined, keyHash: "", nodeID: "" };
  const input = {
    member: validatorNamed("val-0"),
    identity,
    genesis: genesisOf(4),
    restarts: {},
  };
  const { template } = podTemplate(context, {
    ...input,
    trust: { block: "1:aa", bySnapshot: false, isVouched: true },
  });
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    ...template,
    metadata: { labels: { "controller-revision-hash": "a" } },
  };
  const statefulSet = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: {},
    spec: { ...podTemplate(context, input) },
    status: { updateRevision: "b" },
  };
  expect(isStray(pod, statefulSet)).toBe(false);
});
