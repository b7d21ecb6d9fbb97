import { afterEach, beforeEach, expect, it } from "vitest";
import { FakeDisks } from "../../../../test/fake-disks.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { TaskBench } from "../../../../test/task-bench.ts";
import { parseNode } from "../../../api/node.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { objectIn } from "../../../observe/object-facts.ts";

let bench: OperatorBench;
let disks: FakeDisks;
let aheadMs: number;

const template = { storage: { size: "10Gi", grow: { max: "20Gi" } } };

beforeEach(async () => {
  aheadMs = 0;
  bench = await OperatorBench.start({ epochMs: () => Date.now() + aheadMs });
  disks = new FakeDisks(bench);
  bench.applyNetwork({ spec: { template } });
  await bench.converge();
});
afterEach(() => bench.close());

const sizeOf = (member: string) => {
  const claim = bench.object("PersistentVolumeClaim", `demo-${member}-data`);
  return objectIn(objectIn(claim?.spec, "resources"), "requests")["storage"];
};
const diskOf = (member: string) =>
  parseNode(bench.object("TimeCoinNode", `demo-${member}`)).status.disk;
const turns = (count = 4) => new TaskBench(bench).turns(count);

it("a claim grows by one step at a time, up to the maximum, and restarts nobody", async () => {
  disks.isResizing = false;
  disks.fill("val-0", 0.79);
  disks.fill("val-1", 0.95);
  await turns();
  expect([sizeOf("val-0"), sizeOf("val-1")]).toEqual(["10Gi", "15Gi"]);
  disks.isResizing = true;
  await turns();
  expect(sizeOf("val-1")).toBe("15Gi");
  for (const _ of ["to the maximum", "no further"]) {
    disks.fill("val-1", 0.95);
    await turns(3);
    aheadMs += 61_000;
    await turns(2);
    expect(sizeOf("val-1")).toBe("20Gi");
  }
  expect(bench.condition("StorageAtRisk").message).toContain("has reached storage.grow.max, 20Gi");
  aheadMs = 0;
  bench.applyNetwork({ spec: { template, validators: { replicas: 5 } } });
  await bench.settle();
  expect([Number(sizeOf("val-4")), sizeOf("val-0"), sizeOf("val-1")]).toEqual([
    20 * 2 ** 30,
    "10Gi",
    "20Gi",
  ]);
  expect(bench.cluster.evicted).toEqual([]);
});

it.each([
  [true, "15Gi", /^no disk/],
  [false, "10Gi", /StorageClass fast does not allow expansion/],
])(
  "without grow, a class with expansion %s leads to %s",
  async (allowVolumeExpansion, size, risk) => {
    const metadata = { name: "fast", uid: "fast" };
    const object = {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata,
      allowVolumeExpansion,
    };
    bench.fake.table.put({ kind: KINDS.StorageClass, object, ownership: new Map() });
    bench.applyNetwork();
    bench.change("PersistentVolumeClaim", "demo-val-1-data", (claim) => ({
      ...claim,
      spec: { ...claim.spec, storageClassName: "fast" },
    }));
    disks.fill("val-1", 0.95);
    await turns();
    aheadMs += 61_000;
    await turns(2);
    expect([sizeOf("val-0"), sizeOf("val-1")]).toEqual(["10Gi", size]);
    expect(bench.condition("StorageAtRisk").message).toMatch(risk);
  },
);

it("full claims grow once, without a quorum or a running pod", async () => {
  const members = ["val-0", "val-1", "val-2", "val-3"];
  for (const member of members) disks.fill(member, 1);
  aheadMs += 2_000;
  await turns(8);
  expect(members.map(sizeOf)).toEqual(Array(4).fill("15Gi"));
  expect(bench.cluster.evicted).toHaveLength(4);
  expect(bench.condition("Ready").status).toBe("True");
});

it("a class that cannot expand is reported, and holds up nothing", async () => {
  const message =
    "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize";
  bench.fake.faults.inject(
    { verb: "patch", path: /persistentvolumeclaims/, times: Number.POSITIVE_INFINITY },
    { type: "status", status: 403, reason: "Forbidden", message },
  );
  disks.fill("val-2", 0.85);
  await turns();
  expect(bench.condition("StorageAtRisk").reason).toBe("CannotExpand");
  expect(bench.condition("StorageAtRisk").message).toMatch(/demo-val-2-data.*Move task/);
  expect([bench.condition("Ready").status, await bench.reconcile()]).toEqual(["True", 0]);
});

it("a driver's refusal is reported at once with its message, until a retry succeeds", async () => {
  const riskWith = async (...types: readonly string[]) => {
    const conditions = types.map((type) => ({ type, status: "True", message: `text of ${type}` }));
    bench.change("PersistentVolumeClaim", "demo-val-1-data", (claim) => ({
      ...claim,
      status: { ...claim.status, conditions },
    }));
    await turns(1);
    const { reason, message } = bench.condition("StorageAtRisk");
    return `${reason}: ${message}`;
  };
  disks.isResizing = false;
  disks.fill("val-1", 0.85);
  await turns();
  expect(await riskWith("Resizing", "ControllerResizeError")).toMatch(
    /^CannotExpand.*demo-val-1-data: text of ControllerResizeError.*Move task for val-1/,
  );
  expect(bench.condition("Ready").status).toBe("True");
  expect(await riskWith("ControllerResizeError", "FileSystemResizePending")).toMatch(/^None/);
  expect(await riskWith("FileSystemResizePending", "NodeResizeError")).toMatch(
    /^CannotExpand.*text of NodeResizeError/,
  );
  await riskWith("ControllerResizeError");
  disks.fill("val-1", 1);
  await turns(2);
  expect(bench.condition("DiskFull").message).toContain("text of ControllerResizeError");
  disks.isResizing = true;
  await turns(2);
  expect(bench.condition("StorageAtRisk").reason).toBe("None");
});

it("a member's status has its free space and days, and is not written at every probe", async () => {
  disks.daysLeft = 214.7;
  aheadMs += 61_000;
  await turns(2);
  expect(diskOf("val-0")).toMatchObject({ daysLeft: 214, summary: "10Gi free, 214 days left" });
  const first = diskOf("val-0");
  disks.daysLeft = 210;
  disks.fill("val-0", 0.005);
  aheadMs += 600_000;
  await turns(2);
  expect(diskOf("val-0")).toEqual(first);
  aheadMs += 3_600_000;
  await turns(2);
  expect(diskOf("val-0")?.summary).toBe("9.9Gi free, 210 days left");
});
