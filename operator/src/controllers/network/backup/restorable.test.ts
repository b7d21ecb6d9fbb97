// Retention by age, and what the status says about a restore from the bucket.

import { afterEach, beforeEach, expect, it } from "vitest";
import { BackupBench, HOUR_MS, HOURLY } from "../../../../test/backup-bench.ts";
import type { BackupSpec } from "../../../api/backup-spec.ts";

let world: BackupBench;

beforeEach(async () => {
  world = await BackupBench.start();
  await world.createSecret();
  world.bench.applyNetwork();
  await world.bench.converge();
});
afterEach(() => world.close());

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
