// What goes wrong around a backup or a restore: no member stays down needlessly, and no last copy of a block is deleted.
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { TaskBench, type TaskFields } from "../../../test/task-bench.ts";
import { BACKUP_LABEL } from "../../desired/labels.ts";
import { taskReconcile } from "./task.ts";

const backup = { claimName: "saved" };
const SNAPSHOT: TaskFields = { action: "Snapshot", member: "val-2", backup };
const RESTORE: TaskFields = { action: "Restore", member: "val-2", source: "Backup", backup };
const RUNS = { running: {} };

let bench: OperatorBench;
let tasks: TaskBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  tasks = new TaskBench(bench);
  bench.applyNetwork();
  await bench.converge();
  await tasks.makeClaim("saved", { [BACKUP_LABEL]: "demo" });
});
afterEach(() => bench.close());

const hasPod = () => bench.object("Pod", "demo-val-2-0") !== undefined;
const claimUid = () => bench.object("PersistentVolumeClaim", "demo-val-2-data")?.metadata.uid;

async function approve(fields: TaskFields): Promise<void> {
  tasks.apply(fields);
  await tasks.reach("AwaitingApproval");
  tasks.approve();
}

/** Approves a restore, lets the check of its backup pass, and keeps its worker running. Returns that pod. */
async function restoring(): Promise<string> {
  await approve(RESTORE);
  await tasks.until(() => tasks.status().step === "Working");
  bench.remove("Pod", tasks.workers()[0] ?? "");
  return await tasks.stopWorker(RUNS);
}

function stopChain(): void {
  for (const member of ["val-0", "val-1"]) bench.cluster.lostStates.add(`demo-${member}-0`);
}

it.each([
  ["is applied again", () => bench.reapplyNetwork()],
  [
    "loses its status",
    () => bench.change("TimeCoinNetwork", "demo", (network) => ({ ...network, status: {} })),
  ],
])("no member starts beside its worker if the network %s", async (_, injectFault) => {
  const name = await restoring();
  const uid = bench.object("TimeCoinNetwork", "demo")?.metadata.uid ?? "";
  injectFault();
  if (bench.object("TimeCoinNetwork", "demo")?.metadata.uid !== uid) {
    bench.remove("StatefulSet", "demo-val-2");
    await bench.collect(uid);
  }
  for (let i = 0; i < 10; i++) {
    await tasks.turns(1);
    expect(hasPod()).toBe(false);
  }
  bench.change("Pod", name, (pod) => ({ ...pod, status: {} }));
  await tasks.finish();
  expect([hasPod(), tasks.commands().length]).toEqual([true, 2]);
});

describe("a backup", () => {
  it("holds a member that is down only if the others can spare it, or it is fenced", async () => {
    bench.cluster.halt("demo-val-0-0");
    bench.cluster.halt("demo-val-2-0");
    tasks.apply(SNAPSHOT);
    await tasks.turns(8);
    expect(tasks.state()).toMatch(/^Waiting: stopping val-2 needs 3 .* fence it first/);
    bench.applyNetwork({
      spec: { validators: { replicas: 4, members: [{ name: "val-2", state: "Stop" }] } },
    });
    await tasks.finish();
  });

  it.each([
    ["FullNodes", 1, true],
    ["FullNodes", 2, false],
    ["All", 1, false],
  ] as const)(
    "says if RPC is down: served by %s, %i full nodes",
    async (servedBy, replicas, isDown) => {
      const fullNodes = [{ name: "rpc", replicas }];
      bench.applyNetwork({ spec: { fullNodes, expose: { rpc: { servedBy } } } });
      await bench.converge();
      tasks.apply({ ...SNAPSHOT, member: "rpc-0" });
      await tasks.stopWorker(RUNS);
      const reported = [tasks.status().plan?.risks.join(), bench.condition("Progressing").message];
      expect(reported.map((text) => text?.includes("RPC is down"))).toEqual([isDown, isDown]);
    },
  );

  async function neverStarts(): Promise<void> {
    const name = await tasks.stopWorker({ waiting: { reason: "ContainerCreating" } });
    await tasks.turns(3);
    expect(tasks.state()).toMatch(/^Running: .* waits: ContainerCreating/);
    bench.change("Pod", name, (pod) => ({
      ...pod,
      metadata: { ...pod.metadata, creationTimestamp: "2000-01-01T00:00:00Z" },
    }));
  }

  async function isRefusedOnce(): Promise<void> {
    await tasks.until(() => tasks.status().step === "Working");
    const fault = { type: "status", status: 403, reason: "Forbidden" } as const;
    bench.fake.faults.inject({ verb: "create", path: /pods$/, times: 1 }, fault);
    await bench.reconcileWith(taskReconcile, "a");
  }

  it.each<[string, () => Promise<unknown>]>([
    ["the disk is full", () => tasks.failWorker()],
    ["did not start", neverStarts],
    [
      "its result has no block hash",
      () => tasks.stopWorker({ terminated: { exitCode: 0, message: "saved 9 blocks" } }),
    ],
    ["the chain needs val-2", () => tasks.stopWorker(RUNS).then(stopChain)],
    ["403 Forbidden", isRefusedOnce],
  ])("gives up, and its member starts again: %s", async (text, injectFault) => {
    tasks.apply(SNAPSHOT);
    await injectFault();
    await tasks.reach("Refused");
    expect(tasks.state()).toContain(text);
    await tasks.until(hasPod);
    expect([tasks.workers(), tasks.permit()]).toEqual([[], undefined]);
  });
});

describe("a restore", () => {
  function notReady(): void {
    for (const name of ["demo-val-0-0", "demo-val-1-0"])
      bench.change("Pod", name, (pod) => ({ ...pod, status: { ...pod.status, conditions: [] } }));
  }

  it.each([
    ["the chain is halted", stopChain],
    ["its own damage stops the chain", () => [stopChain(), bench.cluster.halt("demo-val-2-0")]],
    ["the network is suspended", () => bench.applyNetwork({ spec: { suspend: true } })],
    ["only one other member is ready with all blocks", notReady],
  ])("runs, and sets the old chain aside, if %s", async (_, injectFault) => {
    injectFault();
    await tasks.turns(4);
    await approve(RESTORE);
    expect(tasks.status().plan?.risks[0]).toContain("set aside");
    await tasks.finish();
    const restore = /^chain restore .* --keep-old --public-key [0-9a-f]{64}$/;
    expect(tasks.commands()).toEqual([
      expect.stringMatching(/^chain check /),
      expect.stringMatching(restore),
    ]);
  });

  it.each([true, false])("lets its pod delete later blocks if the chain runs: %s", async (runs) => {
    if (!runs) stopChain();
    await tasks.turns(4);
    const pod = bench.object("Pod", await restoring());
    expect(JSON.stringify(pod?.spec).includes("TIMED_DELETE_OLD")).toBe(runs);
  });

  it("keeps its plan between two rounds of requests to a network at rest", async () => {
    tasks.apply(RESTORE);
    await tasks.reach("AwaitingApproval");
    const { plan } = tasks.status();
    bench.elapse(5_500);
    await bench.reconcileWith(taskReconcile, "a");
    expect(tasks.status().plan).toEqual(plan);
  });

  it("deletes no claim on the word of one other member", async () => {
    notReady();
    tasks.apply({ ...RESTORE, newClaim: true });
    await tasks.reach("Unsafe");
  });

  it.each([true, false])(
    "stops nobody for a backup that fails its check, newClaim: %s",
    async (newClaim) => {
      const before = claimUid();
      await approve({ ...RESTORE, newClaim });
      await tasks.until(() => tasks.workers().length > 0);
      const checker = JSON.stringify(bench.object("Pod", tasks.workers()[0] ?? ""));
      expect(checker).not.toContain("2-data");
      expect(checker).toContain('"requests":{"cpu":"10m","memory":"16Mi"}');
      await tasks.failWorker();
      await tasks.reach("Refused");
      expect(tasks.commands()).toEqual([expect.stringMatching(/^chain check /)]);
      expect([claimUid(), bench.cluster.evicted]).toEqual([before, []]);
    },
  );
});

describe("while a task has stopped its member", () => {
  const fenced = (name: string) => ({
    validators: { replicas: 4, members: [{ name, state: "Stop" as const }] },
  });
  const endWorker = (name: string) => bench.change("Pod", name, (pod) => ({ ...pod, status: {} }));
  const isGated = (pod: string) => "schedulingGates" in (bench.object("Pod", pod)?.spec ?? {});

  it("a pause keeps the member down and the task where it is, until the pause ends", async () => {
    const worker = await restoring();
    bench.applyNetwork({ spec: { paused: true } });
    endWorker(worker);
    await tasks.turns(8);
    expect(tasks.state()).toContain("network demo is paused");
    expect([hasPod(), tasks.workers(), tasks.permit()?.held]).toEqual([false, [worker], ["val-2"]]);
    bench.applyNetwork();
    await tasks.finish();
    expect([hasPod(), tasks.commands().length]).toEqual([true, 2]);
  });

  it("a fence of that member lets the task end, and the member does not start", async () => {
    const worker = await restoring();
    bench.applyNetwork({ spec: fenced("val-2") });
    await tasks.turns(4);
    expect(hasPod()).toBe(false);
    endWorker(worker);
    await tasks.finish();
    expect([isGated("demo-val-2-0"), bench.cluster.evicted]).toEqual([true, ["demo-val-2-0"]]);
  });

  it("a fence of another validator waits for the end of the task", async () => {
    const worker = await restoring();
    bench.cluster.stalls.length = 0;
    bench.applyNetwork({ spec: fenced("val-0") });
    await tasks.turns(8);
    expect(bench.condition("DisruptionBlocked").reason).toBe("TaskRunning");
    endWorker(worker);
    await tasks.finish();
    await bench.settle();
    expect([isGated("demo-val-0-0"), bench.cluster.stalls]).toEqual([true, []]);
  });
});

it("a backup notes its last hash, and a restore demands that hash", async () => {
  const hash = "ab".repeat(32);
  tasks.apply(SNAPSHOT);
  const message = JSON.stringify({ firstHeight: 5, height: 9, blockHash: hash });
  await tasks.stopWorker({ terminated: { exitCode: 0, reason: "Completed", message } });
  await tasks.finishDying();
  bench.remove("TimeCoinTask", "a");
  await bench.converge();
  tasks.apply(SNAPSHOT);
  await tasks.reach("Refused");
  expect(tasks.state()).toContain("claim saved holds a backup already");
  expect(bench.cluster.evicted).toHaveLength(1);
  bench.remove("TimeCoinTask", "a");
  await approve({ ...RESTORE, newClaim: true });
  await tasks.until(() => tasks.workers().length === 2);
  for (const name of tasks.workers())
    expect(bench.object("Pod", name)?.spec).toMatchObject({
      containers: [{ env: expect.arrayContaining([{ name: "TIMED_LAST_HASH", value: hash }]) }],
    });
});

describe("a member that has asked what to trust", () => {
  const members = [{ name: "val-2", image: "registry.example/timed:0" }];
  const shown = (kind: "Pod" | "StatefulSet", name: string) =>
    JSON.stringify(bench.object(kind, name)?.spec);

  it.each(["there", "gone"])("gives no flag to another image, while its pod is %s", async (pod) => {
    bench.cluster.halt("demo-val-2-0", 72);
    await bench.reconcile();
    expect(shown("StatefulSet", "demo-val-2")).toContain("--old-trust");
    if (pod === "gone") bench.remove("Pod", "demo-val-2-0");
    bench.applyNetwork({ spec: { validators: { replicas: 4, members } } });
    await bench.reconcile();
    await bench.converge();
    expect(shown("Pod", "demo-val-2-0")).toContain("timed:0");
    expect(shown("Pod", "demo-val-2-0")).not.toContain("-trust");
  });
});
