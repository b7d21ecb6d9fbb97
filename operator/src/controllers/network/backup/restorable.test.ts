// Retention by age, and what the status says about a restore from the bucket.

import { generateIdentity, identityToRecipient } from "age-encryption";
import { afterEach, beforeEach, expect, it } from "vitest";
import { BackupBench, HOUR_MS, HOURLY } from "../../../../test/backup-bench.ts";
import { type BackupSpec, STATEMENT } from "../../../api/backup-spec.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";
import { backupLines } from "../../../plugin/backup/backup.ts";

const keys = { recipients: [await identityToRecipient(await generateIdentity())] };

let world: BackupBench;

beforeEach(async () => {
  world = await BackupBench.start();
  await world.createSecret();
  world.bench.applyNetwork();
  await world.bench.converge();
});
afterEach(() => world.close());

const period = (): number[] =>
  [world.status().backup?.earliestTime, world.status().backup?.latestTime].map((time) =>
    Date.parse(time ?? ""),
  );
/** Matches the time of a backup in the bucket, to a few seconds. */
const timeOf = (index: number): unknown =>
  expect.closeTo(Date.parse(world.bucket.stored.at(index)?.backup.blockTime ?? ""), -3.5);
const becomes = (value: string): Promise<void> =>
  world.until(() => world.status().restorable === value);

async function backUp(backup: BackupSpec): Promise<void> {
  world.bench.applyNetwork({ spec: { backup } });
  await world.reach("Verified");
}

async function nextBackupAfter(hours: number): Promise<void> {
  const before = world.status().backup?.last?.id;
  world.skip(hours * HOUR_MS);
  await world.until(() => world.status().backup?.last?.id !== before);
}

it("keeps the backups of spec.backup.keepFor, also beyond spec.backup.keep", async () => {
  const { bucket } = world;
  await backUp({ ...HOURLY, keep: 1, keepFor: "2d" });
  for (let day = 0; day < 4; day++) await nextBackupAfter(25);
  expect(bucket.runs.at(-1)).toEqual(expect.arrayContaining(["--keep=1", "--keep-for=172800"]));
  expect(bucket.stored).toHaveLength(3);
  expect(period()).toEqual([timeOf(0), timeOf(-1)]);
});

it("reports blocks that the bucket has lost, until a backup has uploaded them again", async () => {
  await backUp(HOURLY);
  world.bucket.lacksBlocks = true;
  await nextBackupAfter(1);
  expect(world.state()).toMatch(/^BlocksMissing: backup .* lacks older blocks: BACKUP_DAMAGED/);
  world.bucket.lacksBlocks = false;
  await nextBackupAfter(1);
  expect(world.state()).toMatch(/^Verified/);
});

it("names only the last backup if image 0.3.0 may have deleted the others", async () => {
  world.bucket.hasOldImage = true;
  await backUp(HOURLY);
  await nextBackupAfter(1);
  expect(period()).toEqual([timeOf(-1), timeOf(-1)]);
});

it("is restorable only with its keys, and while backups and shipping work", async () => {
  const { bucket } = world;
  expect(world.status().restorable).toBe("NoBucket");
  const backup = { ...HOURLY, continuous: {} };
  await backUp(backup);
  expect(world.status().restorable).toBe("KeysNotSaved");
  await backUp({ ...backup, keys });
  await becomes("Yes");
  bucket.refusesDeletion = true;
  bucket.slow.add("store-keys");
  await nextBackupAfter(1);
  await world.reach("DeletionFailed");
  expect([world.bench.condition("KeysSaved").reason, world.status().restorable]).toEqual([
    "Storing",
    "Yes",
  ]);
  bucket.slow.clear();
  expect(backupLines(world.status())[0]).toEqual([
    "restorable",
    expect.stringMatching(/^Yes, from \S+ to \S+$/),
  ]);

  bucket.failing.set("ship", "BUCKET_DENIED");
  await becomes("Lagging");
  bucket.failing.clear();
  bucket.failing.set("create", "BUCKET_DENIED");
  world.skip(HOUR_MS);
  await becomes("Failed");
});

it("stays restorable to the backup that it came from", async () => {
  const { bucket } = world;
  const backup = { ...HOURLY, continuous: {}, keys };
  await backUp(backup);
  await world.turns(10);
  const spec = { backup, expectedGenesisHash: world.status().chain?.genesisHash };
  world.skip(1_000);
  bucket.slow.add("create");
  const restore = { requestedAt: rfc3339(Date.now()), statement: STATEMENT } as const;
  await world.applyInNewCluster(world.savedKeys(), { ...spec, restore });
  await becomes("Yes");
  expect([world.status().backup?.last, period()[0]]).toEqual([undefined, timeOf(0)]);
  bucket.slow.clear();
  world.bench.applyNetwork({ spec });
  await world.reach("Verified");
  for (let hour = 0; hour < 3; hour++) await nextBackupAfter(1);
  expect(period()[0]).toEqual(timeOf(0));
});
