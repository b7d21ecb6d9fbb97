// The invariant: no member prunes, leaves or is emptied while it may have the last copy of the old blocks.

import { afterEach, beforeEach, expect, it } from "vitest";
import { FakeDisks, retentionOf } from "../../../../test/fake-disks.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { TaskBench } from "../../../../test/task-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";

type Spec = Partial<NetworkSpecInput>;

let bench: OperatorBench;
let disks: FakeDisks;

beforeEach(async () => {
  bench = await OperatorBench.start();
  disks = new FakeDisks(bench);
});
afterEach(() => bench.close());

const template = { storage: { retainBlocks: 4_000, deletionPolicy: "Delete" } } as const;
const archive = (name: string, replicas = 1) => ({ name, replicas, archive: true });
const PRUNED: Spec = { template, fullNodes: [archive("old")] };
const DISCARD: Spec = { template, discardOldBlocksOf: "demo-1" };

async function apply(spec: Spec): Promise<void> {
  bench.applyNetwork({ spec });
  await bench.settle();
  await bench.converge();
}

/** A network whose chain is 100,000 blocks long. */
async function aged(spec: Spec): Promise<void> {
  await apply(spec);
  disks.skippedBlocks = 100_000;
  await new TaskBench(bench).turns(3);
}

const pod = (member: string) => bench.object("Pod", `demo-${member}-0`);
const lowest = (...members: string[]) => members.map((each) => disks.volumeOf(each).lowestBlock);
const risk = () => bench.condition("StorageAtRisk");

it("a new network prunes from its first pods, and grows by snapshot", async () => {
  await aged(PRUNED);
  expect(lowest("val-0", "old-0")).toEqual([96_001, 1]);
  expect(JSON.stringify(pod("val-0"))).not.toContain("--trust");
  bench.restart();
  await apply({ ...PRUNED, validators: { replicas: 5 }, fullNodes: [archive("old", 2)] });
  expect(lowest("val-4")[0]).toBeGreaterThan(100_000);
  expect(lowest("old-1")).toEqual([1]);
  expect(bench.cluster.chainOf("demo")?.voters).toHaveLength(5);
  expect([bench.cluster.evicted, risk().status]).toEqual([[], "False"]);
});

it("an old network prunes only while its archive keeps up", async () => {
  await aged({});
  await apply({ template });
  expect(bench.condition("Accepted").message).toContain("set spec.discardOldBlocksOf to demo-1");
  await apply({ template, discardOldBlocksOf: "other-1" });
  expect(bench.condition("Accepted").message).toContain("names chain other-1");
  disks.syncedTo.set("old-0", 50_000);
  await apply(PRUNED);
  expect(risk().reason).toBe("LastCompleteCopy");
  expect([lowest("val-0"), bench.cluster.evicted]).toEqual([[1], []]);
  disks.syncedTo.set("old-0", 100_000);
  await new TaskBench(bench).turns(2);
  await apply(PRUNED);
  expect([lowest("val-3", "old-0"), risk().reason]).toEqual([[96_001, 1], "None"]);
  // The archive falls silent, and a new operator knows it only from the status.
  bench.cluster.mute.add("demo-old-0-0");
  bench.restart();
  await bench.converge();
  expect(retentionOf(pod("val-0"))).toBe(4_000);
  disks.skippedBlocks += 2_500;
  await new TaskBench(bench).turns(2);
  await apply(PRUNED);
  expect([retentionOf(pod("val-0")), risk().reason]).toEqual([0, "LastCompleteCopy"]);
});

it("no block is lost while the archive is stuck and no member can be restarted", async () => {
  await aged(PRUNED);
  disks.syncedTo.set("old-0", 100_100);
  bench.applyNetwork({ spec: { ...PRUNED, paused: true } });
  await bench.settle();
  disks.skippedBlocks += 50_000;
  await new TaskBench(bench).turns(3);
  expect([retentionOf(pod("val-0")), bench.cluster.evicted]).toEqual([4_000, []]);
  expect(lowest("val-0")[0]).toBeGreaterThan(100_000);
  expect(lowest("val-0")[0]).toBeLessThanOrEqual(100_101);
  disks.syncedTo.clear();
  await apply(PRUNED);
  await new TaskBench(bench).turns(3);
  expect(lowest("val-0")).toEqual([146_001]);
});

it("the last archive stays until the next has synced, or its blocks are given up by name", async () => {
  await aged(PRUNED);
  const remains = () =>
    [pod("old-0"), bench.object("PersistentVolumeClaim", "demo-old-0-data")].map(Boolean);
  for (const fullNodes of [[], [archive("old", 0)], [{ name: "old", replicas: 1 }]]) {
    await apply({ template, fullNodes });
    expect(bench.condition("Accepted").reason).toBe("InvalidSpec");
    expect([remains(), lowest("old-0")]).toEqual([[true, true], [1]]);
    expect(risk().message).toContain("old-0 has block 1");
  }
  disks.syncedTo.set("new-0", 10);
  await apply({ fullNodes: [archive("new")], template: { storage: { deletionPolicy: "Delete" } } });
  expect([remains(), lowest("new-0")]).toEqual([[true, true], [1]]);
  expect(risk().message).toContain("old-0 is not removed");
  disks.syncedTo.clear();
  await new TaskBench(bench).turns(5);
  expect(remains()).toEqual([false, false]);
  await apply(DISCARD);
  expect([pod("new-0"), retentionOf(pod("val-0"))]).toEqual([undefined, 4_000]);
});

it("a lost archive is to be restored from a backup", async () => {
  await aged(PRUNED);
  disks.volumeOf("old-0").lowestBlock = 99_000;
  await new TaskBench(bench).turns(2);
  expect(risk().message).toContain("Restore an archive from a backup");
});

it("the last validator with all blocks does not leave", async () => {
  const groups = (weight: number) => [
    { name: "val", weight: 4, template: { storage: { retainBlocks: 4_000 } } },
    { name: "all", weight },
  ];
  await aged({ validators: { replicas: 5, groups: groups(1) } });
  disks.syncedTo.set("old-0", 10);
  bench.applyNetwork({
    spec: { validators: { replicas: 4, groups: groups(0) }, fullNodes: [archive("old")] },
  });
  await new TaskBench(bench).turns(6);
  expect(bench.condition("ScaleRefused").reason).toBe("LastCompleteCopy");
  disks.syncedTo.clear();
  await bench.settle();
  expect(bench.cluster.chainOf("demo")?.voters).toHaveLength(4);
});

it("tasks work on a pruned network, but none empties the last archive", async () => {
  await aged(PRUNED);
  const tasks = new TaskBench(bench);
  tasks.apply({ action: "Restore", member: "old-0", source: "PeerSnapshot" });
  await tasks.reach("Unsafe");
  expect(tasks.state()).toContain("old-0 may have the last copy of the old blocks");
  bench.remove("TimeCoinTask", "a");
  await apply(DISCARD);
  tasks.apply({ action: "Restore", member: "val-1", source: "Peers" });
  await tasks.reach("Unsafe");
  expect(tasks.state()).toContain("or from PeerSnapshot");
  for (const fields of [
    { action: "Restore", source: "PeerSnapshot", newClaim: true },
    { action: "Snapshot", backup: { claimName: "saved" } },
    { action: "RotateKey" },
  ] as const) {
    bench.remove("TimeCoinTask", "a");
    tasks.apply({ ...fields, member: "val-1" });
    await tasks.finish();
  }
  expect(lowest("val-1")[0]).toBeGreaterThan(100_000);
});

it("an approved restore empties no archive once the other one is lost", async () => {
  await aged({ template, fullNodes: [archive("old", 2)] });
  const tasks = new TaskBench(bench);
  tasks.apply({ action: "Restore", member: "old-0", source: "Peers" });
  await tasks.reach("AwaitingApproval");
  tasks.approve();
  await tasks.until(() => pod("old-0") === undefined);
  disks.syncedTo.set("old-1", 0);
  await tasks.turns(6);
  expect(tasks.state()).toContain("old-0 may have the last copy of the old blocks now");
  expect(tasks.commands()).toEqual([]);
});

it("the last archive is moved only after the others have stopped pruning", async () => {
  await aged(PRUNED);
  const tasks = new TaskBench(bench);
  const retentions = () => [0, 1, 2, 3].map((number) => retentionOf(pod(`val-${number}`)));
  tasks.apply({ action: "Move", member: "old-0", move: { size: "30Gi" } });
  await tasks.until(() => risk().reason === "LastCompleteCopy");
  expect(risk().message).toMatch(/val-3 need a restart first, because a Move task/);
  await tasks.until(() => pod("old-0") === undefined);
  expect(retentions()).toEqual([0, 0, 0, 0]);
  await tasks.finish();
  await apply(PRUNED);
  expect([retentions(), lowest("old-0")]).toEqual([[4_000, 4_000, 4_000, 4_000], [1]]);
});

it("retention alone brings back a halted chain whose disks are all full", async () => {
  await aged({});
  for (const number of [0, 1, 2, 3]) disks.fill(`val-${number}`, 1);
  await new TaskBench(bench).turns(2);
  expect(bench.condition("DiskFull")).toMatchObject({ status: "True", reason: "DiskFull" });
  expect(bench.object("TimeCoinNetwork", "demo")?.status?.["doing"]).toBe("DiskFull");
  expect(JSON.stringify(bench.object("TimeCoinNode", "demo-val-0"))).toContain(
    '"reason":"DiskFull"',
  );
  await apply(DISCARD);
  expect([bench.condition("DiskFull").status, bench.condition("Ready").status]).toEqual([
    "False",
    "True",
  ]);
});
