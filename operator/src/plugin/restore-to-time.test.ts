// A restore to an earlier block, of a lost network and of one that still has its chain.
import { randomUUID } from "node:crypto";
import { BackupChecked, type LastBlock } from "@timecoin/sdk/node/backup";
import { expect, it } from "vitest";
import type { Spec } from "../../test/backup-bench.ts";
import { FakeDisks } from "../../test/fake-disks.ts";
import { VAULT } from "../../test/fake-signers.ts";
import { BACKUP, RestoreScene } from "../../test/restore-scene.ts";
import { STATEMENT } from "../api/backup-spec.ts";
import { KINDS } from "../kube/kinds.ts";
import { PluginError } from "./errors.ts";

const UNATTENDED = `--statement=${STATEMENT} --yes`;
const RESTORED = /^0 [^]*the chain is restored/;

const uidsOf = (
  { world }: RestoreScene,
  kind: "Secret" | "PersistentVolumeClaim" | "Pod",
  pattern: RegExp,
): unknown[] =>
  world.bench.fake.table
    .all(KINDS[kind])
    .filter(({ metadata }) => pattern.test(metadata.name ?? ""))
    .map(({ metadata }) => metadata.uid);
const keysOf = (scene: RestoreScene): unknown[] => uidsOf(scene, "Secret", /-keys$|-treasury$/);
const claimsOf = (scene: RestoreScene): unknown[] =>
  uidsOf(scene, "PersistentVolumeClaim", /-data$|-signer$/);
const membersOf = (scene: RestoreScene): unknown[] => uidsOf(scene, "Pod", /-val-\d+-0$/);

/** Returns the last good block. The members lose the later ones with their PVCs, and must not run by then. */
function chooseBlock(scene: RestoreScene, index = 2): LastBlock {
  const block = scene.blocks()[index] ?? expect.unreachable();
  scene.world.bench.fake.table.subscribe(({ kind, after, deleted }) => {
    if (
      kind.kind !== "PersistentVolumeClaim" ||
      !deleted ||
      !after.metadata.name?.endsWith("-data")
    )
      return;
    expect(membersOf(scene)).toEqual([]);
    scene.expectMembersAt(block);
  });
  return block;
}

function expectRestoredTo({ world }: RestoreScene, { height, blockHash: hash }: LastBlock): void {
  expect(world.status().restore).toMatchObject({ state: "Restored", backup: { height, hash } });
  expect(world.bucket.givenUp.at(-1)?.after).toBe(height);
}

it("takes a running network back with one question, although blocks arrive meanwhile", async () => {
  await using scene = await RestoreScene.start();
  const { world, kubectl } = scene;
  const block = chooseBlock(scene);
  const [keys, claims, members] = [keysOf(scene), claimsOf(scene), membersOf(scene)];
  const metadata = { labels: { "app.kubernetes.io/managed-by": "Helm" } };
  await world.bench.patchForeign("TimeCoinNetwork", "demo", { metadata });
  const restore = `restore demo --to-time=${block.blockTime}`;
  expect(await kubectl.plugin(`${restore} --statement=${STATEMENT}`)).toMatch(
    new RegExp(
      `gives up the blocks ${block.height + 1} to [^]*7 TIME to TIME0thief[^]*deletes their PVCs[^]*PLUGIN_NOT_CONFIRMED`,
    ),
  );
  expect([claimsOf(scene), membersOf(scene), scene.network().spec.suspend]).toEqual([
    claims,
    members,
    false,
  ]);

  kubectl.whileAsked = () => world.turns(5);
  const output = await kubectl.plugin(restore, "yes");
  expect(output).toMatch(RESTORED);
  expect(output.match(/Type yes/g)).toHaveLength(1);
  expectRestoredTo(scene, block);
  expect(keysOf(scene)).toEqual(keys);
  expect(claimsOf(scene).filter((uid) => claims.includes(uid))).toEqual([]);
  expect(world.bench.object("TimeCoinNetwork", "demo")?.metadata).toMatchObject(metadata);
  expect(world.bench.names("Secret")).not.toContain("demo-restore-manifest");
  await world.reach("Ready", "Ready");

  const { uid } = scene.network();
  expect(await kubectl.plugin(`${restore} ${UNATTENDED}`)).toMatch(
    /^0 [^]*has this request already/,
  );
  expect(scene.network().uid).toBe(uid);
});

const DELETING: Spec = {
  validators: { replicas: 4, keys: { deletionPolicy: "Delete" } },
  template: { storage: { deletionPolicy: "Delete" } },
};

it.each<[string, Spec]>([
  ["deletes its keys with itself", DELETING],
  ["has signers and Vault", { validators: { replicas: 4, signer: { vault: VAULT } } }],
  ["has full nodes", { fullNodes: [{ name: "rpc", replicas: 1 }] }],
])("keeps the keys, and none of the PVCs, of a network that %s", async (_, spec) => {
  await using scene = await RestoreScene.start(spec);
  const block = chooseBlock(scene);
  const [{ uid }, keys, claims] = [scene.network(), keysOf(scene), claimsOf(scene)];
  scene.world.bench.cluster.behind.set("demo-rpc-0-0", block.height);
  expect(
    await scene.kubectl.plugin(`restore demo --until-height=${block.height} ${UNATTENDED}`),
  ).toMatch(RESTORED);
  await scene.world.bench.collect(uid);
  expectRestoredTo(scene, block);
  expect([keysOf(scene), claimsOf(scene).filter((each) => claims.includes(each))]).toEqual([
    keys,
    [],
  ]);
});

it("takes a suspended network back to its earlier image, and to an older backup", async () => {
  await using scene = await RestoreScene.start();
  const { world, kubectl } = scene;
  const block = chooseBlock(scene);
  const image = { repository: "registry.example/timed", tag: "1.5.0" };
  world.bench.applyNetwork({ spec: { backup: BACKUP, image } });
  world.tasks.apply({ action: "Backup" });
  await world.until(() => world.bucket.stored.length === 2);
  world.bench.applyNetwork({ spec: { backup: BACKUP, image, suspend: true } });
  await world.until(() => membersOf(scene).length === 0);
  await world.turns(5);
  const restore = `restore demo --to-time=${block.blockTime}`;
  expect(await kubectl.plugin(restore)).toMatch(
    /Image: +\S+:1\.5\.0[^]*the chain ran the image \S+:1\.4\.0/,
  );
  expect(await kubectl.plugin(`${restore} --image=registry.example/timed:1.3.0`, "yes")).toMatch(
    RESTORED,
  );
  expectRestoredTo(scene, block);
  expect(world.bench.object("Pod", "demo-val-0-0")?.spec).toMatchObject({
    containers: [{ image: "registry.example/timed:1.3.0" }],
  });
});

it("changes nothing if the restore could not succeed", async () => {
  await using scene = await RestoreScene.start();
  const { world, kubectl } = scene;
  const { bench, bucket } = world;
  const [block, claims] = [chooseBlock(scene), claimsOf(scene)];
  const restore = (flags = `--to-time=${block.blockTime}`): Promise<string> =>
    kubectl.plugin(`restore demo ${flags}`, "yes");
  expect(await restore("--to-time=2020-01-01t01:00:00+01:00")).toContain("BACKUP_NOT_FOUND");
  expect(await restore(`--until-height=${block.height} --no-statement`)).toContain("do not apply");
  expect(
    await restore(`--until-height=${block.height} --genesis-hash=${"a".repeat(64)}`),
  ).toContain("OTHER_CHAIN");
  bucket.failing.set("check", "BACKUP_DAMAGED").set("ship", "BUCKET_DENIED");
  expect(await restore()).toContain("BACKUP_DAMAGED");
  await world.turns(5);
  expect(await restore(`--to-time=${new Date().toISOString()}`)).toContain(
    "more blocks from before the time",
  );
  bucket.failing.clear();
  kubectl.forbidden.add("delete persistentvolumeclaims");
  expect(await restore()).toContain("you may not: delete persistentvolumeclaims");
  kubectl.forbidden.clear();
  for (const name of ["demo-val-0-keys", "demo-val-1-keys"]) bench.remove("Secret", name);
  expect(await restore()).toContain("lacks demo-val-0-keys, demo-val-1-keys");
  bench.applyNetwork({ spec: { backup: BACKUP, paused: true } });
  expect(await restore()).toContain("is paused");
  const quorum = { ...world.status().quorum, total: 5 };
  bench.change("TimeCoinNetwork", "demo", (live) => ({
    ...live,
    status: { ...live.status, quorum },
  }));
  expect(await restore()).toContain("shares its chain with external validators");
  bench.applyNetwork({ spec: { backup: BACKUP, consortium: { party: "north" } } });
  expect(await restore()).toContain("shares its chain with external validators");
  expect(kubectl.transcript).not.toMatch(/Type yes|--patch|^apply/m);
  expect([claimsOf(scene), membersOf(scene).length]).toEqual([claims, 4]);
  // A hash from the bucket must not be its own proof.
  expect(bucket.runs.flat().join()).not.toContain("--last-hash");
});

it("deletes no PVC with old blocks that the bucket lacks, and reads those that it has", async () => {
  await using scene = await RestoreScene.start();
  const { bucket, bench } = scene.world;
  new FakeDisks(bench).connect(bucket);
  await scene.world.until(() => scene.world.status().storage !== undefined);
  const [block, claims] = [chooseBlock(scene), claimsOf(scene)];
  const [end, checks] = [bucket.end.bind(bucket), [] as string[]];
  bucket.end = (pod) => {
    const [state, name] = [end(pod), pod.metadata.name ?? ""];
    const checked = BackupChecked.safeParse(bench.fake.logs.get(name)).data;
    if (checked === undefined) return state;
    checks.push(JSON.stringify(pod.spec));
    bench.fake.logs.set(name, { ...checked, backup: { ...checked.backup, firstHeight: 2 } });
    return state;
  };
  const restore = `restore demo --to-time=${block.blockTime}`;
  expect(await scene.kubectl.plugin(restore, "yes")).toContain("lacks block 1, and the");
  expect(claimsOf(scene)).toEqual(claims);
  expect(checks).toEqual([expect.not.stringContaining("SKIP_OLD_BLOCKS")]);
});

it("deletes no PVC of another application", async () => {
  await using scene = await RestoreScene.start();
  const { bench } = scene.world;
  const metadata = { name: "demo-redis-0-data", namespace: "chain" };
  const kind = "PersistentVolumeClaim";
  await bench.createForeign(kind, { apiVersion: "v1", kind, metadata, spec: {} });
  const restore = `restore demo --until-height=${chooseBlock(scene).height} ${UNATTENDED}`;
  expect(await scene.kubectl.plugin(restore)).toMatch(RESTORED);
  expect(bench.names(kind)).toContain(metadata.name);
});

/** Each is the start of a call of kubectl, in the order of the calls. */
const STEPS = [
  "apply --server-side",
  "patch timecoinnetworks demo --type=merge",
  "get pods --selector",
  "annotate persistentvolumeclaims",
  "delete persistentvolumeclaims",
  "annotate timecoinnetworks",
  "delete timecoinnetworks",
  "delete statefulsets",
  "create --field-manager=kubectl --filename=-$",
  "patch timecoinnetworks demo --type=json",
  "delete secrets demo-restore-manifest",
  "get timecoinnetworks demo --output",
];

function onCall({ kubectl }: RestoreScene, step: string, act: () => Promise<void> | void): void {
  kubectl.before = async (args) => {
    if (!new RegExp(`^${step}`).test(args.join(" "))) return;
    kubectl.before = () => undefined;
    await act();
  };
}

const interrupt = (): never => {
  throw new PluginError("PLUGIN_KUBECTL", "interrupted");
};

it.each(STEPS)("continues after an interruption before `%s`", async (step) => {
  await using scene = await RestoreScene.start({ ...DELETING, logLevel: "debug" });
  const { world, kubectl } = scene;
  const [block, keys] = [chooseBlock(scene), keysOf(scene)];
  const restore = `restore demo --to-time=${block.blockTime}`;
  onCall(scene, step, interrupt);
  expect(await kubectl.plugin(restore, "yes")).toMatch(/^1 [^]*interrupted/);
  await world.turns(5);
  expect(await kubectl.plugin(restore, "yes")).toMatch(RESTORED);
  expectRestoredTo(scene, block);
  expect([keysOf(scene), scene.network().spec.logLevel, world.bucket.marks.size]).toEqual([
    keys,
    "debug",
    2,
  ]);
  expect(world.bench.names("Secret")).not.toContain("demo-restore-manifest");
});

it("tells a colleague to repeat an interrupted restore, and not to bring the volumes back", async () => {
  await using scene = await RestoreScene.start();
  onCall(scene, "annotate timecoinnetworks", interrupt);
  await scene.kubectl.plugin(`restore demo --to-time=${chooseBlock(scene).blockTime}`, "yes");
  await scene.world.turns(5);
  const output = await scene.kubectl.plugin("status demo");
  expect(output).toContain("repeat that command");
  expect(output).not.toContain("bring back");
});

it.each([false, true])(
  "continues if GitOps applies the deleted network again (interrupted: %s)",
  async (isInterrupted) => {
    await using scene = await RestoreScene.start();
    const { world, kubectl } = scene;
    const block = chooseBlock(scene);
    const restore = `restore demo --to-time=${block.blockTime} --image=registry.example/timed:1.3.0`;
    onCall(scene, "delete statefulsets", async () => {
      world.bench.applyNetwork({ spec: { backup: BACKUP }, uid: randomUUID() });
      await world.turns(5);
      if (isInterrupted) interrupt();
    });
    if (isInterrupted) expect(await kubectl.plugin(restore, "yes")).toMatch(/^1 /);
    expect(await kubectl.plugin(restore, "yes")).toMatch(RESTORED);
    expectRestoredTo(scene, block);
    expect(scene.network().spec.image.tag).toBe("1.3.0");
  },
);

it("deletes nothing if GitOps resumes the network", async () => {
  await using scene = await RestoreScene.start();
  const [block, claims] = [chooseBlock(scene), claimsOf(scene)];
  onCall(scene, "get pods --selector", () =>
    scene.world.bench.applyNetwork({ spec: { backup: BACKUP } }),
  );
  expect(await scene.kubectl.plugin(`restore demo --to-time=${block.blockTime}`, "yes")).toContain(
    "suspend its sync",
  );
  expect(claimsOf(scene)).toEqual(claims);
});

it.each(["to-time", "until-height", "backup-id"])(
  "restores a lost network with --%s and one question",
  async (flag) => {
    await using scene = await RestoreScene.start();
    const { world, kubectl } = scene;
    const id = world.bucket.stored[0]?.backup.id;
    world.tasks.apply({ action: "Backup" });
    await world.until(() => world.bucket.stored.length === 2);
    world.bucket.shipped.beginTimeline(world.bucket.stored[1]?.backup ?? expect.unreachable());
    world.bench.remove("Pod", world.bucket.shipper.pod?.metadata.name ?? "");
    await world.turns(3);
    const [older] = world.bucket.stored.map(({ backup }) =>
      world.bucket.shipped.intactEndOf(backup),
    );
    const block = (flag === "backup-id" ? older : scene.blocks()[2]) ?? expect.unreachable();
    scene.loseNamespace(block);
    await scene.installOperator();
    const value = { "to-time": block.blockTime, "until-height": block.height, "backup-id": id }[
      flag
    ];
    const output = await kubectl.plugin(
      `restore demo ${scene.fromBucket} --${flag}=${value}`,
      "yes",
    );
    expect(output).toMatch(/^0 [^]*7 TIME to TIME0thief[^]*Type yes[^]*the chain is restored/);
    expectRestoredTo(scene, block);
  },
);

it("fills the members again if they have another block from a restore without the statement", async () => {
  await using scene = await RestoreScene.start();
  const { kubectl, genesisHash } = scene;
  scene.loseNamespace();
  await scene.installOperator();
  await kubectl.plugin(
    `restore demo ${scene.fromBucket} --genesis-hash=${genesisHash} --no-statement`,
  );
  const block = chooseBlock(scene);
  expect(await kubectl.plugin(`restore demo --to-time=${block.blockTime}`, "yes")).toMatch(
    RESTORED,
  );
  expectRestoredTo(scene, block);
});

it("counts only the network's own blocks in a bucket that another network shares", async () => {
  await using scene = await RestoreScene.start();
  const { bucket } = scene.world;
  const [block, newest] = [scene.blocks()[2] ?? expect.unreachable(), scene.blocks().at(-1)];
  const { backup, genesis, note } = bucket.stored[0] ?? expect.unreachable();
  const { roster, ...saved } = JSON.parse(
    note.replaceAll(/"[0-9a-f]{2}([0-9a-f]{38})"/g, '"00$1"'),
  ) as { roster: object };
  const { genesisHash, firstHeight, signer } = backup;
  const blockTime = new Date(Date.now() + 60_000).toISOString();
  const last = {
    genesisHash,
    firstHeight,
    signer,
    height: 900,
    blockHash: "ab".repeat(32),
    blockTime,
  };
  bucket.add(last, "partner", {
    genesis,
    note: JSON.stringify({ ...saved, roster, firstMembers: roster }),
  });
  scene.loseNamespace(block);
  await scene.installOperator();
  const restore = `restore demo ${scene.fromBucket}`;
  expect(await scene.kubectl.plugin(restore)).toContain(
    `${newest?.height} of ${newest?.blockTime}`,
  );
  await scene.kubectl.plugin(`${restore} --until-height=${block.height} --no-wait`, "yes");
  expect(scene.network().spec.restore?.giveUpBlocksUntil).toBe(
    newest?.blockTime.replace(".000", ""),
  );
});

it("restores the same block once more after spec.restore is removed, as when a thief was first", async () => {
  await using scene = await RestoreScene.start();
  const { world, kubectl } = scene;
  const block = chooseBlock(scene);
  const restore = `restore demo --to-time=${block.blockTime}`;
  expect(await kubectl.plugin(restore, "yes")).toMatch(RESTORED);
  const { uid } = scene.network();
  await world.bench.patchForeign("TimeCoinNetwork", "demo", { spec: { restore: null } });
  await world.until(() => (scene.blocks().at(-1)?.height ?? 0) > block.height);
  expect(await kubectl.plugin(restore, "yes")).toMatch(RESTORED);
  expectRestoredTo(scene, block);
  expect([scene.network().uid === uid, world.bucket.marks.size]).toEqual([false, 4]);
});
