// A restore leaves out the old blocks, and the members get them while the chain runs.

import { afterEach, beforeEach, expect, it } from "vitest";
import { BackupBench, BUCKET, HOUR_MS, HOURLY, type Spec } from "../../../../test/backup-bench.ts";
import { argsOf, envOf } from "../../../../test/fake-bucket.ts";
import { FakeDisks, retentionOf } from "../../../../test/fake-disks.ts";
import { STATEMENT } from "../../../api/backup-spec.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";
import { SERVES_RPC_LABEL } from "../../../desired/access/rpc-servers.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { backupLines } from "../../../plugin/backup/backup.ts";

const POD = "demo-load-blocks";
const VALIDATORS = ["val-0", "val-1", "val-2", "val-3"];
const ARCHIVE: Spec = { fullNodes: [{ name: "old", replicas: 1, archive: true }] };
const PRUNING: Spec = { template: { storage: { retainBlocks: 4_000 } } };

let world: BackupBench;
let disks: FakeDisks;
let inGit: Spec;

beforeEach(async () => {
  world = await BackupBench.start();
  disks = new FakeDisks(world.bench);
  disks.connect(world.bucket);
  await world.createSecret();
});
afterEach(() => world.close());

const loading = () => world.status().backup?.loading;
const pod = (): KubeObject | undefined => world.bench.object("Pod", POD);
const targets = (): string[] =>
  argsOf(pod() ?? expect.unreachable()).flatMap(
    (arg) => /^--to=.*\/demo-(\w+-\d+)/.exec(arg)?.[1] ?? [],
  );
const lowest = (...members: string[]): number[] =>
  members.map((each) => disks.volumeOf(each).lowestBlock);
const loads = (): number => world.bucket.runs.filter(([, command]) => command === "load").length;
const apply = (spec: Spec = {}): void =>
  void world.bench.applyNetwork({ spec: { ...inGit, ...spec } });

async function backUp(spec: Spec): Promise<void> {
  world.bench.applyNetwork({ spec });
  await world.reach("Ready", "Ready");
  await world.turns(3);
  world.bench.applyNetwork({ spec: { ...spec, backup: HOURLY } });
  await world.reach("Verified");
  inGit = { ...spec, backup: HOURLY, expectedGenesisHash: world.status().chain?.genesisHash };
}

/** Returns the variables of the pods that have checked or copied the backup. */
async function restore(fields: object = {}): Promise<string[]> {
  world.skip(1_000);
  const request = { requestedAt: rfc3339(Date.now()), statement: STATEMENT, ...fields } as const;
  await world.applyInNewCluster(world.savedKeys(), { ...inGit, restore: request });
  const variables = new Map<unknown, string>();
  await world.until(() => {
    for (const each of world.bucket.pods())
      if (["check", "restore"].includes(argsOf(each)[1] ?? ""))
        variables.set(each.metadata.name, Object.keys(envOf(each)).join());
    return world.status().restore?.state === "Restored";
  });
  return [...variables.values()];
}

async function restoreSlowly(spec: Spec): Promise<void> {
  await backUp(spec);
  world.bucket.slow.add("load");
  await restore();
  await world.until(() => pod() !== undefined);
}

async function afterMinutes(minutes: number): Promise<void> {
  for (let i = 0; i < 2 * minutes; i++) {
    world.skip(30_000);
    await world.turns(1);
  }
}

it("continues the chain first, and prunes nothing until the archive has block 1", async () => {
  const { bench, bucket } = world;
  await restoreSlowly({
    ...ARCHIVE,
    ...PRUNING,
    expose: { rpc: { servedBy: "Groups", groups: ["old"] } },
  });
  const [snapshot = 0] = lowest("old-0");
  expect(snapshot).toBeGreaterThan(1);
  disks.skippedBlocks = 10_000;
  await world.reach("Verified");
  await afterMinutes(3);
  expect([targets(), loading()]).toMatchObject([
    ["old-0"],
    { members: [{ name: "old-0", lowestBlock: snapshot }], firstHeight: 1 },
  ]);
  expect(backupLines(world.status()).join()).toContain(`${snapshot - 1} left to load`);
  const reasons = ["Ready", "StorageAtRisk", "Stalled"].map((type) => bench.condition(type).reason);
  expect([reasons, world.nextActions()]).toEqual([["Ready", "None", "None"], []]);
  expect(bench.object("Pod", "demo-old-0-0")?.metadata.labels).toHaveProperty([SERVES_RPC_LABEL]);
  expect(world.status().storage).toEqual({ pruning: "Held", completeCopies: [] });
  await world.until(() =>
    VALIDATORS.every((each) => retentionOf(bench.object("Pod", `demo-${each}-0`)) === 0),
  );
  expect(lowest(...VALIDATORS)).toEqual(VALIDATORS.map(() => snapshot));

  bucket.slow.clear();
  await world.until(() => world.status().storage?.pruning === "Active");
  expect([lowest("old-0"), loading(), pod()]).toEqual([[1], undefined, undefined]);
});

it("loads four members at a time, archives first, whatever restarts or is removed", async () => {
  const { bench, bucket } = world;
  bucket.slow.add("load");
  await backUp(ARCHIVE);
  bucket.slow.add("create");
  await restore();
  await afterMinutes(2);
  expect(targets()).toEqual(["old-0", "val-0", "val-1", "val-2"]);
  const uid = pod()?.metadata.uid;
  apply();
  for (const task of bench.names("TimeCoinTask")) bench.remove("TimeCoinTask", task);
  bench.restart();
  await afterMinutes(1);
  expect([world.status().restore, pod()?.metadata.uid]).toEqual([undefined, uid]);

  bench.remove("Pod", POD);
  bucket.slow.delete("load");
  bucket.failing.set("load", "BACKUP_SOURCE_FAILED");
  await world.until(() => loading()?.failure !== undefined);
  expect(bench.condition("StorageAtRisk").reason).toBe("None");
  bucket.failing.clear();
  await world.until(() => loading() === undefined);
  expect(lowest("old-0", ...VALIDATORS)).toEqual([1, 1, 1, 1, 1]);
});

it("scales, backs up and survives a second loss while no member has block 1", async () => {
  await restoreSlowly(ARCHIVE);
  disks.skippedBlocks = 10_000;
  await world.turns(2);
  inGit = { ...inGit, fullNodes: [] };
  apply();
  await world.until(() => !world.bench.names("StatefulSet").includes("demo-old-0"));
  disks.skippedBlocks = 0;
  inGit = { ...inGit, validators: { replicas: 5 } };
  apply();
  await world.until(() => world.status().validators?.updated === 5);
  expect(lowest("val-4")[0]).toBeGreaterThan(1);
  const before = world.status().backup?.last?.id;
  world.skip(HOUR_MS);
  await world.until(() => world.status().backup?.last?.id !== before);
  await restore();
  world.bucket.slow.clear();
  await world.until(() => lowest(...VALIDATORS, "val-4").every((height) => height === 1));
});

it.each([
  ["a damaged range", () => world.bucket.failing.set("load", "BACKUP_DAMAGED"), /BACKUP_DAMAGED/],
  ["a lost range", () => (world.bucket.stored = []), /the bucket has no block below/],
])("reports %s, and tries again only after an hour", async (_, fault, cause) => {
  const { bucket } = world;
  await restoreSlowly({ ...ARCHIVE, ...PRUNING });
  const { stored } = bucket;
  fault();
  bucket.slow.clear();
  bucket.slow.add("create");
  await afterMinutes(5);
  expect(world.state("StorageAtRisk")).toMatch(/^LoadFailed: /);
  expect(world.state("StorageAtRisk")).toMatch(cause);
  expect([loads(), world.bench.condition("Ready").status]).toEqual([1, "True"]);
  bucket.failing.clear();
  bucket.stored = stored;
  world.skip(HOUR_MS);
  await world.reach("None", "StorageAtRisk");
  expect(lowest("old-0")).toEqual([1]);
});

it("reports a pod that cannot be created, and leaves a quota to a member without a pod", async () => {
  const { bench } = world;
  await restoreSlowly({});
  bench.remove("Pod", "demo-val-3-0");
  await bench.reconcile();
  expect(pod()).toBeUndefined();
  bench.remove("Secret", "s3");
  await afterMinutes(4);
  expect(world.state("StorageAtRisk")).toMatch(/^LoadFailed: .*Secret s3/);
});

it("asks image 0.3.0 once an hour, and reports a lost archive as before", async () => {
  const { bucket } = world;
  bucket.hasOldImage = true;
  await backUp({ ...ARCHIVE, ...PRUNING });
  await restore();
  expect([lowest("old-0"), loads()]).toEqual([[1], 0]);
  for (const member of ["old-0", ...VALIDATORS]) disks.volumeOf(member).lowestBlock = 3;
  disks.skippedBlocks = 10_000;
  await afterMinutes(10);
  expect([loads(), world.bench.condition("StorageAtRisk").reason]).toEqual([1, "LastCompleteCopy"]);
});

it.each<[string, Spec, object, string]>([
  ["the members keep all blocks", {}, {}, "TIMED_SKIP_OLD_BLOCKS"],
  ["the bucket is another", {}, { bucket: { ...BUCKET, name: "other" } }, ""],
  ["no member wants them", { validators: { replicas: 4, startFrom: "Snapshot" } }, {}, ""],
])("skips old blocks only if they can be loaded later: %s", async (_, spec, request, variable) => {
  await backUp(spec);
  expect(await restore(request)).toEqual(Array.from({ length: 5 }, () => variable));
});

it("builds no history for members that keep none", async () => {
  await backUp({ history: { enabled: false } });
  expect((await restore()).filter((each) => each.includes("TIMED_NO_HISTORY"))).toHaveLength(4);
});
