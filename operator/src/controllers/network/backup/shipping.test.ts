// spec.backup.continuous: the shipping pod, its lag, and restores that take its blocks.

import { afterEach, beforeEach, expect, it } from "vitest";
import {
  BackupBench,
  BUCKET,
  HOURLY,
  ON_REQUEST,
  type Spec,
} from "../../../../test/backup-bench.ts";
import { STATEMENT } from "../../../api/backup-spec.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";
import { parseSavedMembers } from "../../../desired/backup/saved-members.ts";
import { MEMBERS_ANNOTATION } from "../../../desired/labels.ts";
import { objectIn } from "../../../observe/object-facts.ts";
import { backupLines } from "../../../plugin/backup/backup.ts";

const backup = { ...HOURLY, continuous: {} };

let world: BackupBench;

beforeEach(async () => {
  world = await BackupBench.start();
  await world.createSecret();
  world.bench.applyNetwork();
  await world.bench.converge();
});
afterEach(() => world.close());

const apply = (spec: Spec = {}) => world.bench.applyNetwork({ spec: { backup, ...spec } });
const lagSeconds = () => world.status().backup?.continuous?.lagSeconds ?? Number.NaN;
const objects = () => world.bucket.shipped.timelines.at(-1)?.objects ?? [];
const shippingObjects = () =>
  (["Deployment", "Service", "NetworkPolicy"] as const).filter((kind) =>
    world.bench.names(kind).includes("demo-shipping"),
  );

async function beginShipping(spec: Spec = {}): Promise<void> {
  apply(spec);
  await world.reach("Verified");
  await world.turns(3);
}

async function afterMinutes(minutes: number): Promise<void> {
  world.skip(minutes * 60_000);
  await world.turns(2);
}

it("ships after the first backup, restarts no member, and keeps its pod during a rollout", async () => {
  const { bench, bucket } = world;
  await beginShipping();
  expect([bucket.stored.length, bench.cluster.evicted, shippingObjects().length]).toEqual([
    1,
    [],
    3,
  ]);
  expect(bucket.shipper.sources).toEqual(["demo-val-0-0", "demo-val-1-0", "demo-val-2-0"]);
  expect(JSON.stringify(bucket.shipper.pod?.spec)).not.toMatch(/-keys|--keep|persistentVolume/);
  expect(bucket.shipper.pod?.metadata.labels).not.toHaveProperty(["timecoin.dev/network"]);
  const writes = bench.writes;
  await world.turns(25);
  expect(bench.writes - writes).toBeLessThanOrEqual(1);

  apply({ logLevel: "debug" });
  await world.until(
    () => bench.cluster.evicted.length === 4 && world.status().doing === "Complete",
  );
  expect([bucket.shipper.starts, world.state()]).toEqual([1, expect.stringMatching(/^Verified/)]);

  apply({ logLevel: "debug", fullNodes: [{ name: "rpc", replicas: 1 }] });
  for (const pod of bucket.shipper.sources.slice(0, 2)) bench.cluster.mute.add(pod);
  bench.elapse(60_000);
  await world.until(() => bucket.shipper.sources.includes("demo-val-3-0"));
});

it("keeps a pod of operator 0.3.0, and names the image when the pod next changes", async () => {
  const { bench, bucket } = world;
  await beginShipping();
  const deployment = () => JSON.stringify(bench.object("Deployment", "demo-shipping")?.spec);
  const older = deployment().replace(/,\\"image\\":\{[^}]+\}/, "");
  expect(older).not.toBe(deployment());
  bench.change("Deployment", "demo-shipping", (live) => ({ ...live, spec: JSON.parse(older) }));
  bench.restart();
  await afterMinutes(1);
  expect(deployment()).toBe(older);

  apply({ validators: { replicas: 5 } });
  const note = () => bucket.shipper.pod?.metadata.annotations?.[MEMBERS_ANNOTATION] ?? "";
  await world.until(() => parseSavedMembers(note())?.image === "registry.example/timed:1.4.0");
});

it("reports a growing lag while the bucket fails, the pod restarts, or it has no pod", async () => {
  const { bench, bucket } = world;
  bucket.shipper.isUnschedulable = true;
  apply();
  await world.until(() => shippingObjects().length > 0);
  await afterMinutes(2);
  expect(world.state()).toMatch(/^Lagging: .*its pod is being created/);
  bucket.shipper.isUnschedulable = false;
  await world.reach("Verified");
  expect(lagSeconds()).toBeLessThan(10);

  bucket.failing.set("ship", "BUCKET_UNREACHABLE");
  await afterMinutes(2);
  bench.remove("Pod", bucket.shipper.pod?.metadata.name ?? "");
  bench.restart();
  await afterMinutes(2);
  expect(world.state()).toMatch(/^Lagging: .*BUCKET_UNREACHABLE/);
  expect(lagSeconds()).toBeGreaterThan(240);
  expect(backupLines(world.status()).join()).toMatch(/backup lag,\d+ s; BUCKET_UNREACHABLE/);
  expect(bench.condition("Ready").status).toBe("True");
  bucket.failing.clear();
  await world.reach("Verified");
});

it("follows the bucket, records the pod's own backup, and stops with the network", async () => {
  const { bench, bucket } = world;
  await beginShipping({ backup: { ...ON_REQUEST, continuous: { interval: "2s" } } });
  expect([world.status().backup?.last?.id, bucket.runs]).toEqual([bucket.stored[0]?.backup.id, []]);
  const other = { ...ON_REQUEST, continuous: {}, bucket: { ...BUCKET, name: "other" } };
  apply({ backup: other, paused: true });
  await world.turns(2);
  expect([bucket.shipper.starts, world.status().backup?.shipped]).toEqual([1, undefined]);
  apply({ backup: other });
  await world.until(() => JSON.stringify(bucket.shipper.pod ?? "").includes("s3://other"));

  apply({ suspend: true });
  await afterMinutes(5);
  expect([shippingObjects(), world.status().backup?.continuous]).toEqual([[], undefined]);
  await beginShipping();
  bench.applyNetwork();
  await world.turns(2);
  expect(shippingObjects()).toEqual([]);
});

it("leaves its share of a quota to a member that gets no pod", async () => {
  const { bench } = world;
  await beginShipping();
  bench.remove("Pod", "demo-val-3-0");
  for (let i = 0; i < 3; i++) {
    world.skip(20_000);
    await bench.reconcile();
  }
  expect(shippingObjects()).toEqual([]);
  await world.until(() => shippingObjects().length === 3);
});

/** Returns a function that applies the manifest with a request. */
async function loseCluster(spec: Spec = {}) {
  const expectedGenesisHash = world.status().chain?.genesisHash;
  world.skip(1_000);
  const request = { requestedAt: rfc3339(Date.now()), statement: STATEMENT } as const;
  const manifest = (fields: object) => ({
    backup,
    ...spec,
    expectedGenesisHash,
    restore: { ...request, ...fields },
  });
  await world.applyInNewCluster(world.savedKeys(), manifest({}));
  return (fields: object) => world.bench.applyNetwork({ spec: manifest(fields) });
}

it("restores every shipped block with the newest validators, and ships only afterwards", async () => {
  const { bucket } = world;
  await beginShipping();
  const grown = { validators: { replicas: 5 } };
  apply(grown);
  await world.until(() => world.status().validators?.updated === 5);
  await world.turns(3);
  const { height } = objects().at(-1)?.last ?? expect.unreachable();
  await loseCluster(grown);
  await world.until(() => {
    const isRestored = world.status().restore?.state === "Restored";
    if (!isRestored) expect(shippingObjects()).toEqual([]);
    return isRestored;
  });
  const fullHeight = bucket.stored[0]?.backup.height;
  expect(world.status().restore?.backup).toMatchObject({ height, fullHeight });
  const copies = bucket.runs.filter(([, command]) => command === "restore");
  expect(copies.filter((args) => args.includes(`--until-height=${height}`))).toHaveLength(5);
  expect(world.overrides()[0]).toMatch(new RegExp(` ${height}$`));
  await world.reach("Verified");
});

it("ships at once after a restore, so a second loss before the first backup loses no block", async () => {
  const { bench, bucket } = world;
  await beginShipping();
  bucket.slow.add("create");
  await loseCluster();
  await world.until(() => world.status().restore?.state === "Restored");
  const first = world.status().restore?.backup ?? expect.unreachable();
  await bench.reconcile();
  expect(shippingObjects()).toHaveLength(3);
  await world.turns(5);
  const { height } = bucket.shipped.continuations[0]?.objects.at(-1)?.last ?? expect.unreachable();
  expect([bucket.stored.length, height > first.height]).toEqual([1, true]);

  await loseCluster();
  await world.until(() => world.status().restore?.state === "Restored");
  expect(world.status().restore?.backup).toMatchObject({ id: first.id, height });
});

it("ends before a damaged object only if the request names the height and the lost blocks", async () => {
  await beginShipping();
  await world.turns(2);
  const [intact, damaged] = objects().slice(-3);
  Object.assign(damaged ?? {}, { isDamaged: true });
  const request = await loseCluster();
  const stepAfter = async (action: string, index = 0) => {
    await world.until(() => world.nextActions()[index] === action);
    return world.status().nextSteps?.[index]?.value;
  };
  const untilHeight = Number(await stepAfter("SetUntilHeight", 1));
  expect(world.nextActions()[0]).toBe("PutObjectBack");
  expect(untilHeight).toBe(intact?.last.height);
  request({ untilHeight });
  const giveUpBlocksUntil = await stepAfter("GiveUpBlocks");
  expect(world.bench.names("PersistentVolumeClaim")).toEqual([]);
  request({ untilHeight, giveUpBlocksUntil });
  await world.until(() => world.status().restore?.hasData === true);
  expect(world.status().restore?.backup?.height).toBe(untilHeight);
});

it("gives a member the shipped blocks, and refuses a hash that would leave them out", async () => {
  const { bucket, tasks, bench } = world;
  await beginShipping();
  const { height, blockHash: lastHash } = bucket.stored[0]?.backup ?? expect.unreachable();
  const run = async (fields: object, end: string) => {
    tasks.apply({ action: "Restore", source: "Bucket", member: "val-3", ...fields });
    await world.until(() => tasks.state().startsWith("AwaitingApproval"));
    tasks.approve();
    await world.until(() => tasks.state().startsWith(end) && tasks.permit() === undefined);
    const result = [tasks.state(), objectIn(bench.object("TimeCoinTask", "a")?.status, "backup")];
    bench.remove("TimeCoinTask", "a");
    return result;
  };
  expect((await run({ lastHash }, "Refused"))[0]).toContain(`with untilHeight ${height}`);
  expect((await run({}, "Done"))[1]).toMatchObject({ fullHeight: height });
});
