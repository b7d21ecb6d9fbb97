// The invariant: after every write, exactly one existing claim could start a node with the member's sign state, and
// the member runs on no other.

import { afterEach, beforeEach, expect, it } from "vitest";
import { FakeDisks } from "../../../test/fake-disks.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { TaskBench, type TaskFields } from "../../../test/task-bench.ts";
import { sizedClaimFactsOf } from "../../observe/storage/claim-facts.ts";

const moveOf = (member: string): TaskFields => ({ action: "Move", member, move: { size: "30Gi" } });

let bench: OperatorBench;
let tasks: TaskBench;
let disks: FakeDisks;
/** By member. */
let signStates: Map<string, string>;
let breaches: Set<string>;

beforeEach(async () => {
  bench = await OperatorBench.start();
  tasks = new TaskBench(bench);
  disks = new FakeDisks(bench);
  bench.applyNetwork({ spec: { fullNodes: [{ name: "rpc", replicas: 1 }] } });
  await bench.converge();
  bench.cluster.stalls.length = 0;
  const members = ["val-0", "val-1", "val-2", "val-3", "rpc-0"];
  signStates = new Map(members.map((member) => [member, disks.volumeOf(member).signState]));
  breaches = new Set();
  bench.fake.table.subscribe(() => {
    for (const [member, signState] of signStates) {
      const holders = disks.holdersOf(signState);
      if (holders.length !== 1) breaches.add(`${member} is on ${holders.length} claims`);
    }
  });
});
afterEach(() => bench.close());

function expectMoved(member: string): void {
  const claim = bench.object("PersistentVolumeClaim", `demo-${member}-data`);
  expect(claim && sizedClaimFactsOf(claim).sizeBytes).toBe(30 * 2 ** 30);
  expect(disks.volumeOf(member).signState).toBe(signStates.get(member));
  expect([[...breaches], disks.faults, tasks.workers()]).toEqual([[], [], []]);
  expect(bench.names("PersistentVolumeClaim")).toHaveLength(5);
}

/** As the garbage collector does, the task's pods go with it. */
function deleteTask(): void {
  bench.remove("TimeCoinTask", "a");
  for (const name of tasks.workers()) bench.remove("Pod", name);
}

it.each(["val-2", "rpc-0"])("moves %s wherever the operator dies", async (member) => {
  tasks.apply(moveOf(member));
  expect(await tasks.finishDying()).toBeGreaterThan(20);
  await bench.converge();
  expectMoved(member);
  expect(tasks.commands()).toHaveLength(2);
  expect([
    bench.cluster.evicted.filter((name) => name.startsWith("demo-")),
    bench.cluster.stalls,
  ]).toEqual([[`demo-${member}-0`], []]);
  expect(bench.events.filter(({ type }) => type === "Warning")).toEqual([]);
  expect(bench.condition("Ready").status).toBe("True");
});

it("is finished by the next task, at whichever step one is deleted", async () => {
  const transfer = () => bench.object("PersistentVolumeClaim", "demo-val-2-transfer");
  const claim = () => bench.object("PersistentVolumeClaim", "demo-val-2-data");
  const hasMoved = (to: string) => disks.holdersOf(signStates.get("val-2") ?? "").includes(to);
  for (const isReached of [
    () => transfer() !== undefined,
    () => tasks.state().includes("holds the data") && hasMoved("demo-val-2-transfer"),
    () => tasks.state().includes("deleting the old"),
    () => tasks.state().includes("creating claim demo-val-2-data") && claim() !== undefined,
    () => tasks.state().includes("-in starts"),
  ]) {
    tasks.apply(moveOf("val-2"));
    await tasks.until(isReached);
    deleteTask();
    await tasks.turns(4);
    expect(bench.condition("StorageAtRisk").reason).toBe("MoveUnfinished");
    const isRunning = bench.object("Pod", "demo-val-2-0") !== undefined;
    expect(isRunning).toBe(hasMoved("demo-val-2-data"));
  }
  tasks.apply({ action: "Restore", member: "val-2", source: "Peers", newClaim: true });
  await tasks.reach("Unsafe");
  deleteTask();
  tasks.apply({ action: "Move", member: "val-2", move: { size: "50Gi" } });
  await tasks.finish();
  expect(tasks.state()).toContain("moved val-2 to a claim of 30Gi");
  expectMoved("val-2");
});

it("deletes no claim after a copy that has failed", async () => {
  tasks.apply(moveOf("val-2"));
  const name = await tasks.failWorker();
  await tasks.turns(4);
  expect(tasks.state()).toMatch(/^Failed: .*the disk is full/);
  expect(disks.holdersOf(signStates.get("val-2") ?? "")).toEqual(["demo-val-2-data"]);
  bench.remove("Pod", name);
  await tasks.finish();
  expectMoved("val-2");
});

it("brings back a halted chain whose disks are all full; then a restore can drop blocks", async () => {
  for (const member of signStates.keys()) disks.fill(member, 1);
  await tasks.turns(2);
  for (const member of ["val-0", "val-1", "val-2"]) {
    tasks.apply(moveOf(member));
    await tasks.finish();
    expectMoved(member);
    deleteTask();
  }
  tasks.apply({ action: "Restore", member: "val-3", source: "PeerSnapshot" });
  await tasks.finish();
  expect(bench.condition("DiskFull").message).toMatch(/^rpc-0 has a full disk/);
  expect(bench.condition("Quorate").status).toBe("True");
  expect(disks.volumeOf("val-3")).toMatchObject({
    signState: signStates.get("val-3"),
    usedBytes: 0,
  });
});

it("is refused without a larger size, or with a class that does not exist", async () => {
  for (const [move, text] of [
    [{}, "Set move.size"],
    [{ size: "1Gi" }, "less than the 10Gi"],
    [{ size: "30Gi", transferClassName: "typo" }, "StorageClass typo does not exist"],
  ] as const) {
    tasks.apply({ action: "Move", member: "val-2", move });
    await tasks.reach("Refused");
    expect(tasks.state()).toContain(text);
    deleteTask();
  }
});

it("is refused before the member stops if the size cannot hold its data", async () => {
  tasks.apply(moveOf("rpc-0"));
  await tasks.finish();
  deleteTask();
  disks.fill("rpc-0", 0.5);
  await tasks.turns(3);
  bench.cluster.evicted.length = 0;
  tasks.apply({ action: "Move", member: "rpc-0", move: { size: "12Gi" } });
  await tasks.reach("Refused");
  expect(tasks.state()).toContain("12Gi cannot hold the data of rpc-0, which is about 15Gi");
  expect(bench.cluster.evicted).toEqual([]);
});
