// Scheduled and requested backups, across the network's and the task's controller.

import { afterEach, beforeEach, expect, it } from "vitest";
import {
  BackupBench,
  BUCKET,
  CREDENTIALS,
  HOUR_MS,
  HOURLY,
  ON_REQUEST,
  type Spec,
} from "../../../../test/backup-bench.ts";
import { argsOf, envOf } from "../../../../test/fake-bucket.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { KEPT_TASKS } from "../../../plan/backup/schedule.ts";
import { MAX_ATTEMPTS } from "../../../plan/backup/upload.ts";

let world: BackupBench;

beforeEach(async () => {
  world = await BackupBench.start();
  await world.createSecret();
});
afterEach(() => world.close());

async function begin(spec: Spec = {}): Promise<void> {
  world.bench.applyNetwork({ spec: { backup: HOURLY, ...spec } });
  await world.bench.converge();
}

const backupPod = () => world.bench.object("Pod", "demo-backup");
const isRunning = () => JSON.stringify(backupPod()?.status ?? {}).includes("running");

async function nextBackup(): Promise<void> {
  const before = world.status().backup?.last?.id;
  world.skip(HOUR_MS);
  await world.until(() => world.status().backup?.last?.id !== before);
}

function expectHealthy(): void {
  const states = ["Ready", "Reconciling", "Stalled"].map((type) => world.bench.condition(type));
  expect(states.map(({ status }) => status)).toEqual(["True", "False", "False"]);
  expect(world.status().doing).toBe("Complete");
}

it("keeps the newest backups and a few tasks, makes up for missed runs once, and stops no member", async () => {
  await begin();
  await world.reach("Verified");
  for (let i = 0; i < KEPT_TASKS; i++) await nextBackup();
  world.skip(24 * HOUR_MS);
  await nextBackup();
  await world.turns(5);
  const { bench, bucket } = world;
  expect([bucket.runs.length, bucket.stored.length]).toEqual([KEPT_TASKS + 2, 2]);
  expect([bench.names("TimeCoinTask").length, bucket.pods()]).toEqual([KEPT_TASKS, []]);
  const { id, height, blockHash: hash, sizeBytes } = bucket.stored[1]?.backup ?? {};
  expect(world.status().backup).toMatchObject({
    last: { id, height, hash, sizeBytes },
    nextRunAt: "2027-03-02T15:00:00Z",
  });
  expect([bench.cluster.evicted, bench.cluster.stalls, world.status().task]).toEqual([
    [],
    [],
    undefined,
  ]);
  expect(await bench.reconcile()).toBe(0);

  bench.applyNetwork();
  await bench.converge();
  expect([world.state(), world.status().backup, bench.names("NetworkPolicy")]).toEqual([
    "NotApplicable: spec.backup is not set",
    undefined,
    ["demo-node"],
  ]);
  expect(bench.cluster.evicted).toEqual([]);
});

it.each([
  [{}, undefined],
  [{ discardOldBlocksOf: "demo-1" }, "true"],
])("lets a pruned backup displace a complete one only by name: %j", async (spec, value) => {
  world.bucket.slow.add("create");
  await begin(spec);
  await world.until(isRunning);
  expect(envOf(backupPod() ?? expect.unreachable())["TIMED_DISCARD_OLD_BLOCKS"]).toBe(value);
});

it("gives its pod no key, claim or credential in the open, and the connections that it needs", async () => {
  world.bucket.slow.add("create");
  await begin({ platform: { egress: "Always" } });
  await world.until(isRunning);
  const { bench } = world;
  const pod = JSON.stringify(backupPod()?.spec);
  expect(pod).not.toMatch(/-keys|persistentVolumeClaim|emptyDir/);
  // Otherwise the API server keeps a deleted pod of a dead worker, and with it the name of the next one.
  expect(backupPod()?.spec?.["terminationGracePeriodSeconds"]).toBe(0);
  expect(backupPod()?.metadata.labels).not.toHaveProperty(["timecoin.dev/network"]);
  const own = { podSelector: { matchLabels: { "timecoin.dev/bucket-of": "demo" } } };
  expect(bench.object("NetworkPolicy", "demo-node")?.spec?.["ingress"]).toContainEqual(
    expect.objectContaining({ from: [own] }),
  );
  expect(bench.object("NetworkPolicy", "demo-bucket")?.spec).toMatchObject({
    ...own,
    egress: expect.arrayContaining([{ ports: [{ protocol: "TCP", port: 443 }] }]),
  });
  const [tokenName = ""] = bench.names("Secret").filter((name) => name.includes("backup-token"));
  const token = atob(bench.object("Secret", tokenName)?.data?.["token"] ?? "");
  expect(token).toHaveLength(64);
  const objects = [KINDS.Pod, KINDS.TimeCoinTask, KINDS.TimeCoinNetwork].map((kind) =>
    bench.fake.table.all(kind),
  );
  const visible = JSON.stringify([objects, bench.events, bench.lines]);
  for (const secret of [token, ...Object.values(CREDENTIALS)])
    for (const form of [secret, btoa(secret)]) expect(visible).not.toContain(form);
});

it("delays no rollout or scaling, and begins again after its source has restarted", async () => {
  const { bench, bucket } = world;
  bucket.slow.add("create");
  await begin();
  await world.until(isRunning);
  const from = () =>
    argsOf(backupPod() ?? { apiVersion: "", kind: "", metadata: {} }).find((arg) =>
      arg.startsWith("--from"),
    );
  const first = from();
  bench.applyNetwork({ spec: { backup: HOURLY, logLevel: "debug", validators: { replicas: 5 } } });
  await world.until(() => world.status().validators?.updated === 5);
  expect([isRunning(), new Set(bench.cluster.evicted).size >= 4]).toEqual([true, true]);

  bucket.slow.clear();
  bucket.failing.set("create", "BACKUP_SOURCE_FAILED");
  await world.until(() => from() !== undefined && from() !== first);
  bucket.failing.clear();
  await world.reach("Verified");
  expect(bucket.stored.map(({ note }) => note.includes("val-4"))).toEqual([true]);
  expect(world.status().backup?.failure).toBeUndefined();
});

it("reports a missing Secret, wrong credentials, a failed deletion and a late backup, and stays healthy", async () => {
  const { bench, bucket } = world;
  bench.remove("Secret", "s3");
  bench.applyNetwork();
  await bench.converge();
  await begin();
  await world.reach("Failed");
  expect(world.state()).toContain("Secret s3 with the bucket's credentials does not exist");
  await world.createSecret({ AWS_ACCESS_KEY_ID: "id", aws_secret_access_key: "secret" });
  await world.until(() => world.state().includes("has no value for AWS_SECRET_ACCESS_KEY"));
  expectHealthy();

  bench.remove("Secret", "s3");
  await world.createSecret();
  bucket.failing.set("create", "BUCKET_DENIED");
  await world.until(() => world.status().backup?.failure !== undefined);
  expect([world.state(), bucket.runs.length]).toEqual([
    expect.stringMatching(/^Failed: task demo-backup-\d+: BUCKET_DENIED/),
    1,
  ]);
  expectHealthy();

  bucket.failing.clear();
  bucket.refusesDeletion = true;
  world.skip(HOUR_MS / 2);
  await world.reach("DeletionFailed");
  expect(world.status().backup).toMatchObject({ last: { id: bucket.stored[0]?.backup.id } });

  bucket.refusesDeletion = false;
  bucket.slow.add("create");
  world.skip(2 * HOUR_MS);
  await world.reach("Late");
  await world.until(isRunning);
  world.skip(6 * HOUR_MS);
  await world.until(() => world.state().includes("longer than spec.backup.timeout"));
  bucket.slow.clear();
  await world.reach("Verified");
  expectHealthy();
});

it("gives up on a source that keeps failing, and tries again at once after a change of the spec", async () => {
  const { bench, bucket } = world;
  bucket.failing.set("create", "BACKUP_SOURCE_FAILED");
  await begin();
  await world.until(() => {
    world.skip(20_000);
    return world.status().backup?.failure !== undefined;
  });
  expect([bucket.runs.length, bucket.pods()]).toEqual([MAX_ATTEMPTS, []]);
  bucket.failing.clear();
  bench.applyNetwork({ spec: { backup: { ...HOURLY, bucket: { ...BUCKET, region: "eu" } } } });
  await world.reach("Verified");
});

it("runs requested backups one after the other, and deletes none of their tasks", async () => {
  const { bench, bucket, tasks } = world;
  await begin({ backup: ON_REQUEST });
  const names = ["a", "b", "c", "d"];
  for (const name of names) tasks.apply({ action: "Backup" }, name);
  await world.until(() => {
    const running = names.filter((name) => tasks.state(name).startsWith("Running"));
    expect(running.length).toBeLessThanOrEqual(1);
    return names.every((name) => tasks.state(name).startsWith("Done"));
  });
  await world.turns(2);
  expect([bucket.stored.length, bench.names("TimeCoinTask")]).toEqual([4, names]);
  expect(world.status().backup?.last?.id).toBe(bucket.stored[3]?.backup.id);
});

it("takes one backup for each run, wherever the operator dies", async () => {
  world.bench.applyNetwork();
  await world.bench.converge();
  world.bench.applyNetwork({ spec: { backup: HOURLY } });
  await world.untilDying(() => world.state().startsWith("Verified"));
  await world.turns(3);
  expect(world.deaths).toBeGreaterThan(8);
  expect([world.bucket.runs.length, world.bench.names("TimeCoinTask").length]).toEqual([1, 1]);
  expect(world.bucket.pods()).toEqual([]);
});
