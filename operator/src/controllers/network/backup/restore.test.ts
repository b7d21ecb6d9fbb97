// A network is restored from its bucket by spec.restore, and a member by a task.

import { afterEach, beforeEach, expect, it } from "vitest";
import { BackupBench, HOUR_MS, HOURLY, type Spec } from "../../../../test/backup-bench.ts";
import { FakeDisks } from "../../../../test/fake-disks.ts";
import { STATEMENT } from "../../../api/backup-spec.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { nodeContainerIn, textIn } from "../../../observe/object-facts.ts";

let world: BackupBench;
let keys: readonly KubeObject[];
let inGit: Spec;

beforeEach(async () => {
  world = await BackupBench.start();
  await world.createSecret();
});
afterEach(() => world.close());

async function backUp(spec: Spec = {}): Promise<void> {
  const { bench } = world;
  bench.applyNetwork();
  await bench.converge();
  bench.applyNetwork({ spec });
  await bench.settle();
  bench.applyNetwork({ spec: { ...spec, backup: HOURLY } });
  await world.reach("Verified");
  keys = world.savedKeys();
  inGit = { ...spec, backup: HOURLY, expectedGenesisHash: world.status().chain?.genesisHash };
}

type Request = Partial<NonNullable<Spec["restore"]>>;

const request = (fields: Request = {}): Spec => ({
  ...inGit,
  restore: { requestedAt: rfc3339(Date.now()), statement: STATEMENT, ...fields },
});

const applyInNewCluster = (spec: Spec) => world.applyInNewCluster(keys, spec);

const PEER = `${"a".repeat(40)}@peer.example:24100`;
const idOf = (digit: number) => `20270301T100000Z-000000000001-${`${digit}`.repeat(20)}`;
const isRestored = () => world.status().restore?.state === "Restored";
const kstatus = () => ["Reconciling", "Stalled"].map((type) => world.bench.condition(type).status);
const created = () => [
  world.bench.names("PersistentVolumeClaim"),
  world.bench.names("StatefulSet"),
];

it("brings back a network that has grown, and never deletes the backups that it came from", async () => {
  const { bench, bucket } = world;
  await backUp({
    validators: { replicas: 5 },
    fullNodes: [{ name: "rpc", replicas: 1, archive: true }],
    template: { storage: { retainBlocks: 100_000 } },
  });
  const [origin] = bucket.stored;
  // A rotation after the backup has left the Secret of a next key.
  const rotated =
    keys.find(({ metadata }) => metadata.name === "demo-val-1-keys") ?? expect.unreachable();
  keys = [...keys, { ...rotated, metadata: { ...rotated.metadata, name: "demo-val-1-keys-2" } }];
  bench.events.length = 0;
  await applyInNewCluster(request());
  await world.until(() => {
    if (world.status().conditions !== undefined && !isRestored())
      expect([world.status().doing, kstatus()]).toEqual(["Restoring", ["True", "False"]]);
    return isRestored();
  });
  expect(world.status().restore?.message).toContain("has undone a key rotation: val-1 has");
  const warnings = bench.events.filter(({ type }) => type === "Warning");
  expect(warnings.map(({ reason }) => reason)).toContain("RotationUndone");
  expect(warnings.map(({ note }) => note).join()).not.toContain("begin-again");
  const copies = bucket.runs.filter(([, command]) => command === "restore");
  const flagsOf = (args: readonly string[]) =>
    args.join().match(/--(public-key|retain-blocks=\d+)/g);
  expect(copies.map(flagsOf)).toEqual([
    ...Array.from({ length: 5 }, () => ["--public-key", "--retain-blocks=100000"]),
    null,
  ]);
  expect(world.overrides()).toEqual(
    Array.from({ length: 4 }, () => expect.stringMatching(` ${origin?.backup.height}$`)),
  );
  expect(bench.object("ConfigMap", "demo-genesis")?.data?.["first-claims.json"]).toBe("{}\n");
  await world.reach("Ready", "Ready");
  expect(world.status().chain?.genesisHash).toBe(inGit.expectedGenesisHash);

  for (let made = 1; made <= 3; made++) {
    await world.until(() => bucket.runs.filter(([, each]) => each === "create").length > made);
    world.skip(HOUR_MS);
  }
  expect([bucket.stored.length, bucket.stored[0]]).toEqual([3, origin]);
});

it("asks to delete a PVC without a volume if that keeps its task from starting", async () => {
  const { bench } = world;
  const claim = "demo-val-0-data";
  await backUp();
  await applyInNewCluster(request());
  const hasClaim = () => bench.object("PersistentVolumeClaim", claim) !== undefined;
  await world.until(hasClaim);
  bench.cluster.schedule = (pod) => {
    const phase = bench.object("PersistentVolumeClaim", claim)?.status?.["phase"];
    return pod === "demo-val-0-0" && (phase === "Lost" || !hasClaim()) ? "" : pod;
  };
  bench.change("PersistentVolumeClaim", claim, (pvc) => ({ ...pvc, status: { phase: "Lost" } }));
  for (const task of bench.names("TimeCoinTask")) bench.remove("TimeCoinTask", task);
  // The bench has no garbage collector for the task's pods.
  for (const pod of bench.names("Pod")) bench.remove("Pod", pod);
  await world.until(() => world.nextActions().includes("DeleteClaim"));
  bench.remove("PersistentVolumeClaim", claim);
  await world.until(isRestored);
});

it("fills the claims without any key, and continues the chain and its backups once a quorum of keys is back", async () => {
  const { bench, bucket } = world;
  await backUp();
  await applyInNewCluster(request());
  const lost = keys.filter(({ metadata }) => metadata.name?.startsWith("demo-val-"));
  for (const { metadata } of lost) bench.remove("Secret", metadata.name ?? "");
  await world.until(() => world.state("Ready").includes("too few validators have their keys"));
  await world.until(() => world.status().task === undefined);
  expect(world.nextActions()).toEqual(["RestoreKeys", "StartSuccessor"]);
  expect(bucket.runs.filter(([, command]) => command === "restore")).toHaveLength(4);

  for (const secret of lost.slice(1)) await world.restoreKey(secret);
  await world.reach("Verified");
  await world.until(() => world.status().task === undefined);
  expect([isRestored(), world.nextActions()]).toEqual([true, ["RestoreKeys", "DeclareKeyLost"]]);
});

it("retires no validator for an outdated manifest, unless the manifest names it", async () => {
  const { bench } = world;
  await backUp({ validators: { replicas: 6 } });
  const withValidators = (validators: NonNullable<Spec["validators"]>) => ({
    ...request(),
    validators,
  });
  await applyInNewCluster(withValidators({ replicas: 4 }));
  await world.reach("RestoreFailed", "Ready");
  await world.turns(5);
  expect(world.state("Ready")).toContain("has 6 validators, and with this spec 2 of them would");
  expect([world.nextActions(), created()]).toEqual([["KeepValidators"], [[], []]]);

  const manifest = withValidators({ replicas: 5, members: [{ name: "val-2", state: "Leave" }] });
  bench.applyNetwork({ spec: manifest });
  await world.until(() => world.overrides().length > 0);
  // The outdated manifest returns when the chain is about to continue.
  bench.applyNetwork({ spec: { ...manifest, validators: { replicas: 4 } } });
  await world.turns(30);
  const leavers = () => bench.events.filter(({ reason }) => reason === "ValidatorLeaves");
  expect([world.nextActions(), leavers()]).toEqual([["KeepValidators"], []]);

  bench.applyNetwork({ spec: manifest });
  await world.until(() => isRestored() && world.status().doing === "Complete");
  expect(leavers().map(({ note }) => note)).toEqual([expect.stringContaining("val-2")]);
});

it.each([
  ["KeepImage", "1.4.0"],
  ["ReplaceImage", "1.3.0"],
])("starts no member with an older image before the step %s", async (action, tag) => {
  const { bench } = world;
  await backUp();
  const repository = "registry.example/timed";
  await applyInNewCluster({ ...request(), image: { repository, tag: "1.3.0" } });
  await world.reach("RestoreFailed", "Ready");
  await world.turns(5);
  expect([world.nextActions(), created()]).toEqual([
    ["KeepImage", "ReplaceImage"],
    [[], []],
  ]);

  const named = action === "ReplaceImage" ? { replacesImage: `${repository}:1.4.0` } : {};
  bench.applyNetwork({ spec: { ...request(named), image: { repository, tag } } });
  const images = new Set<string>();
  await world.until(() => {
    for (const { spec } of bench.fake.table.all(KINDS.Pod))
      images.add(textIn(nodeContainerIn(spec), "image"));
    return isRestored();
  });
  expect([...images]).toEqual([`${repository}:${tag}`]);
});

it("starts each signer after its node, so that the signer can follow the restored volume", async () => {
  const { bench } = world;
  await backUp({ validators: { replicas: 4, signer: {} } });
  await applyInNewCluster(request());
  await world.until(() => bench.names("StatefulSet").includes("demo-val-0-signer"));
  expect(bench.names("Pod")).toContain("demo-val-0-0");
  await world.until(isRestored);
});

it("counts a statement once: wherever the operator dies, if it is applied again, and in a second cluster", async () => {
  const { bench, bucket } = world;
  await backUp();
  // Without a schedule the bucket gets no later block, so only the mark shows the first restore.
  const manifest = { ...request(), backup: { ...HOURLY, schedule: "Never" } };
  await applyInNewCluster(manifest);
  await world.untilDying(isRestored);
  expect([world.overrides().length, bucket.marks.size]).toEqual([3, 2]);

  await world.reach("Ready", "Ready");
  const { uid = "" } = bench.object("TimeCoinNetwork", "demo")?.metadata ?? {};
  for (const name of bench.names("TimeCoinTask")) bench.remove("TimeCoinTask", name);
  bench.reapplyNetwork({ spec: manifest });
  await bench.collect(uid);
  await world.reach("Ready", "Ready");
  expect([world.status().restore?.state, bench.names("TimeCoinTask")]).toEqual(["NotNeeded", []]);

  await applyInNewCluster(manifest);
  await world.reach("RestoreFailed", "Ready");
  world.skip(HOUR_MS);
  await world.turns(5);
  expect(world.state("Ready")).toContain("has been used by an earlier restore");
  expect([world.overrides().length, kstatus()]).toEqual([3, ["False", "True"]]);

  bench.applyNetwork({ spec: request() });
  await world.until(isRestored);
  expect([world.overrides().length, bucket.marks.size]).toEqual([6, 4]);
});

it("creates no claim for a request that is old, early or overtaken, or for a backup that is refused", async () => {
  const { bench, bucket } = world;
  await backUp();
  await applyInNewCluster(inGit);
  const expectRefusal = async (fields: Request, cause: string, action = "RenewRestore") => {
    bench.applyNetwork({ spec: request(fields) });
    await world.until(() => world.state("Ready").includes(cause));
    expect([world.status().doing, created()]).toEqual(["RestoreFailed", [[], []]]);
    expect(world.nextActions()[0]).toBe(action);
  };
  const inHours = (hours: number) => ({ requestedAt: rfc3339(Date.now() + hours * HOUR_MS) });
  await expectRefusal(inHours(-25), "is more than 24 hours old");
  await expectRefusal(
    { ...inHours(-25), bucket: HOURLY.bucket },
    "First check spec.restore.bucket",
  );
  await expectRefusal(inHours(1), "is in the future");
  await expectRefusal(inHours(-1), "validators were running after spec.restore.requestedAt");
  await expectRefusal({ backupId: idOf(1) }, "BACKUP_NOT_FOUND", "ChooseBackup");
  await expectRefusal({ lastHash: "0".repeat(64) }, "does not end with the block", "ChooseBackup");
  const [stored] = bucket.stored;
  if (stored === undefined) throw new Error("there is no backup");
  bucket.stored = [{ ...stored, genesis: stored.genesis.replace(/"nonce": "./, '"nonce": "g') }];
  await expectRefusal({}, "does not have the genesis of chain", "ChooseBackup");
  bucket.stored = [{ ...stored, note: "{}" }];
  await expectRefusal({}, "cannot read the list of validators", "ChooseBackup");
  expect(bench.names("ConfigMap")).toEqual([]);
  bucket.stored = [stored];
  bucket.failing.set("genesis", "BUCKET_DENIED");
  await expectRefusal({}, "BUCKET_DENIED", "RepairBucket");
  bucket.failing.clear();
  bucket.failing.set("check", "BACKUP_DAMAGED");
  await expectRefusal({}, "BACKUP_DAMAGED: as the test asks. Next step", "ChooseBackup");

  bucket.failing.clear();
  const { restore } = request();
  bench.applyNetwork({ spec: { ...inGit, restore: { requestedAt: restore?.requestedAt ?? "" } } });
  await world.reach("AwaitingStatement", "Ready");
  world.skip(HOUR_MS);
  await world.turns(5);
  expect(world.nextActions()).toEqual(["AddStatement", "StartSuccessor"]);
  expect(world.state()).toMatch(/^Late: .*the network is being restored$/);
  expect([world.overrides(), bucket.stored, bucket.pods()]).toEqual([[], [stored], []]);
});

it("starts validators that have external peers only with a statement, and once", async () => {
  await backUp();
  inGit = { ...inGit, externalPeers: [PEER] };
  await applyInNewCluster({ ...inGit, restore: { requestedAt: rfc3339(Date.now()) } });
  await world.reach("AwaitingStatement", "Ready");
  await world.turns(3);
  expect([created(), world.bench.names("TimeCoinTask")]).toEqual([[[], []], []]);

  const manifest = request();
  world.bench.applyNetwork({ spec: manifest });
  await world.until(() => created().flat().length > 0);
  await applyInNewCluster(manifest);
  await world.reach("RestoreFailed", "Ready");
  expect([world.state("Ready"), created()]).toEqual([
    expect.stringContaining("has been used by an earlier restore"),
    [[], []],
  ]);

  await applyInNewCluster({ ...manifest, externalPeers: [] });
  await world.reach("RestoreFailed", "Ready");
  expect([world.state("Ready"), world.overrides()]).toEqual([
    expect.stringContaining("has been used by an earlier restore"),
    [],
  ]);
});

it("gives restored validators no external peers without a statement", async () => {
  const { bench } = world;
  await backUp();
  const rehearsal = { ...inGit, restore: { requestedAt: rfc3339(Date.now()) } };
  await applyInNewCluster(rehearsal);
  await world.reach("AwaitingStatement", "Ready");
  const specs = () =>
    [KINDS.StatefulSet, KINDS.Service, KINDS.NetworkPolicy].map((kind) =>
      bench.fake.table.all(kind).map(({ spec }) => spec),
    );
  await world.turns(3);
  const before = specs();
  const joined = { ...rehearsal, externalPeers: [PEER] };
  bench.applyNetwork({ spec: joined });
  await world.until(() => world.state("Accepted").includes("add spec.restore.statement"));
  await world.turns(3);
  expect(specs()).toEqual(before);
  bench.applyNetwork({ spec: { ...inGit, externalPeers: [PEER] } });
  await world.turns(5);
  expect(specs()).toEqual(before);

  bench.applyNetwork({ spec: { ...joined, ...request() } });
  await world.until(isRestored);
});

it("says in the plan of a Restore of all members that external peers let them sign", async () => {
  const { bench, tasks } = world;
  await backUp();
  await applyInNewCluster({
    ...inGit,
    externalPeers: [PEER],
    restore: { requestedAt: rfc3339(Date.now()) },
  });
  await world.reach("AwaitingStatement", "Ready");
  tasks.apply({ action: "Restore", source: "Bucket" });
  await world.until(() => tasks.state().startsWith("AwaitingApproval"));
  expect(JSON.stringify(bench.object("TimeCoinTask", "a")?.status)).toContain(
    "sign after ten more blocks",
  );
});

it("takes an older backup only if the request names the newest block that it gives up", async () => {
  const { bench, bucket } = world;
  await backUp();
  const [old] = bucket.stored;
  if (old === undefined) throw new Error("there is no backup");
  const newest = rfc3339(Date.now() + HOUR_MS);
  bucket.stored.push({ ...old, backup: { ...old.backup, id: idOf(2), blockTime: newest } });
  const earlier = { backupId: old.backup.id, giveUpBlocksUntil: rfc3339(Date.now()) };
  world.skip(2 * HOUR_MS);
  await applyInNewCluster(request(earlier));
  await world.reach("RestoreFailed", "Ready");
  expect([world.state("Ready"), created()]).toEqual([
    expect.stringContaining(`set spec.restore.giveUpBlocksUntil to "${newest}"`),
    [[], []],
  ]);
  bench.applyNetwork({ spec: request({ ...earlier, giveUpBlocksUntil: newest }) });
  await world.until(() => world.status().restore?.backup?.id === old.backup.id);
});

it("lets nobody sign if the old cluster writes a backup during the restore", async () => {
  const { bucket } = world;
  await backUp();
  await applyInNewCluster(request());
  await world.until(() => world.status().restore?.backup !== undefined);
  const blockTime = new Date().toISOString();
  bucket.stored.push(
    ...bucket.stored.map((each) => ({
      ...each,
      backup: { ...each.backup, id: idOf(2), blockTime },
    })),
  );
  await world.reach("RestoreFailed", "Ready");
  expect(world.state("Ready")).toContain("the old validators have decided blocks after");
  expect([world.overrides(), bucket.marks.size]).toEqual([[], 0]);
});

it("does not advise deleting its own task, and lets nobody sign once the statement is removed", async () => {
  await backUp();
  world.bucket.slow.add("restore");
  const requestedAt = rfc3339(Date.now());
  await applyInNewCluster(request({ requestedAt }));
  const message = () => world.status().restore?.message ?? "";
  await world.until(() => /: pod \S+ works/.test(message()));
  expect(message()).not.toContain("delete task");
  world.bench.applyNetwork({ spec: { ...inGit, restore: { requestedAt } } });
  world.bucket.slow.clear();
  await world.until(() => world.status().restore?.state === "AwaitingStatement");
  expect(world.overrides()).toEqual([]);
});

it("restores one member after an approval, but not from a history that was given up", async () => {
  const { bench, bucket, tasks } = world;
  await backUp();
  const [stored] = bucket.stored;
  if (stored === undefined) throw new Error("there is no backup");
  const run = async (fields: { readonly backupId?: string }, end: string) => {
    tasks.apply({ action: "Restore", source: "Bucket", member: "val-2", ...fields });
    await world.until(() => tasks.state().startsWith("AwaitingApproval"));
    tasks.approve();
    await world.until(() => tasks.state().startsWith(end) && tasks.permit() === undefined);
    const state = tasks.state();
    bench.remove("TimeCoinTask", "a");
    return state;
  };
  const other = (id: string, fields: object) =>
    bucket.stored.push({ ...stored, backup: { ...stored.backup, id, ...fields } });
  other(idOf(2), { blockHash: "0".repeat(64) });
  other(idOf(3), { height: 1_000_000 });
  expect(await run({ backupId: idOf(2) }, "Refused")).toContain("the members have another block");
  expect(await run({ backupId: idOf(3) }, "Refused")).toContain(
    "the running chain has not reached",
  );
  expect(bench.cluster.evicted).toEqual([]);

  expect(await run({}, "Done")).toContain(`val-2 has backup ${stored.backup.id}`);
  expect(bucket.runs.at(-1)).toContain(`--last-hash=${stored.backup.blockHash}`);
  expect([bench.cluster.evicted, bench.cluster.stalls]).toEqual([["demo-val-2-0"], []]);

  tasks.apply({ action: "Restore", source: "Bucket" });
  await world.until(() => tasks.state().startsWith("Unsafe"));
});

it.each([
  { prunedBlocks: 0, takes: 0, text: /hash \w+(\. The old|$)/ },
  { prunedBlocks: 500, takes: 1, text: /That backup has no blocks below 2/ },
])(
  "gives an archive the newest backup with block 1 if it can catch up from there: %o",
  async ({ prunedBlocks, takes, text }) => {
    const { bench, bucket, tasks } = world;
    const disks = new FakeDisks(bench);
    const fullNodes = [{ name: "old", replicas: 1, archive: true }];
    await backUp({ template: { storage: { retainBlocks: 4_000 } }, fullNodes });
    bucket.hasOldImage = true;
    const add = bucket.add.bind(bucket);
    bucket.add = (source, ...rest) => add({ ...source, firstHeight: 2 }, ...rest);
    world.skip(HOUR_MS);
    await world.until(() => world.status().backup?.last?.firstHeight === 2);
    const complete = bucket.stored[0]?.backup ?? expect.unreachable();
    expect(world.status().backup?.lastComplete?.id).toBe(complete.id);
    for (const member of ["val-0", "val-1", "val-2", "val-3"])
      disks.volumeOf(member).lowestBlock = complete.height + 1 + prunedBlocks;
    await world.turns(2);
    tasks.apply({ action: "Restore", source: "Bucket", member: "old-0" });
    await world.until(() => tasks.state().startsWith("AwaitingApproval"));
    tasks.approve();
    await world.until(() => tasks.state().startsWith("Done"));
    expect(tasks.state()).toContain(`old-0 has backup ${bucket.stored[takes]?.backup.id}`);
    expect(tasks.state()).toMatch(text);
  },
);
