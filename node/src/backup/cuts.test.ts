// What a second restore takes after a first one has ended before the newest block.

import { readFileSync } from "node:fs";
import { remarksOn, shownStateOf } from "@timecoin/sdk/node/backup";
import { expect, it } from "vitest";
import { backedUpChain } from "../../test/backed-up-chain.ts";
import { memoryBucket } from "../../test/memory-bucket.ts";
import { readContents } from "./contents.ts";
import { listBackups, summarizeSeries } from "./listing.ts";
import { takeMark } from "./mark.ts";
import { Repository } from "./repository.ts";
import { type CheckOptions, checkInBucket, recordLeftOut } from "./restore.ts";

const FIXTURE = new URL("../../../fixtures/bucket-cuts.json", import.meta.url);
const chain = await backedUpChain();
const [early = "", late = ""] = chain.ids;
const blockAt = (height: number) => chain.blocks[height] ?? expect.unreachable();

function start() {
  const objects = new Map(chain.objects.first);
  const repository = new Repository(memoryBucket(objects), "", chain.genesisHash);
  return {
    repository,
    objects,
    cutNames: () => [...objects.keys()].flatMap((key) => key.split("/cuts/")[1] ?? []),
    end: async (options: CheckOptions = {}) =>
      (await checkInBucket(repository, options)).backup.height,
    continueAfter: (height: number, backupsUntil = blockAt(9).blockTime) =>
      takeMark(repository, {
        name: `restore-${height}`,
        holder: "task",
        backupsUntil,
        continueAfter: blockAt(height),
      }),
    addLaterBackup: () => chain.objects.both.forEach((bytes, key) => objects.set(key, bytes)),
  };
}

it.each([2, 3, 4, 6, 7, 9])("ends at block %i if the chain continued there", async (height) => {
  const { continueAfter, end } = start();
  await continueAfter(height);
  expect(await end()).toBe(height);
});

it("reports the given-up blocks, and restores them if they are named", async () => {
  const { repository, continueAfter, end } = start();
  await continueAfter(3);
  expect(await listBackups(repository)).toMatchObject([
    { id: late, isAbandoned: true, abandonedAfter: 3 },
    { id: early, abandonedAfter: 3 },
  ]);
  const series = await summarizeSeries(await readContents(repository), undefined);
  expect(series).toMatchObject([{ newestVerifiedId: early }]);
  const { abandoned, leftOut } = await checkInBucket(repository, { id: early });
  expect([abandoned?.height, leftOut]).toEqual([9, undefined]);
  expect([await end({ untilHeight: 5 }), await end({ id: late })]).toEqual([5, 9]);
});

it("follows the last of several marks, but not a restore without a mark", async () => {
  const { repository, continueAfter, end } = start();
  await continueAfter(3);
  await recordLeftOut(repository, blockAt(8));
  expect(await end()).toBe(3);
  for (const height of [7, 9, 4]) {
    await continueAfter(height);
    expect(await end()).toBe(height);
  }
});

it("takes a later backup, also if the holder then repeats its mark", async () => {
  const { repository, continueAfter, end, addLaterBackup } = start();
  await recordLeftOut(repository, blockAt(3));
  const backupsUntil = blockAt(9).blockTime;
  await continueAfter(4, backupsUntil);
  addLaterBackup();
  expect(await end()).toBe(15);
  await continueAfter(4, backupsUntil);
  expect(await end()).toBe(15);
});

it("asks for the last block if it is unknown whether the chain continued", async () => {
  const { repository, end, addLaterBackup } = start();
  await recordLeftOut(repository, blockAt(9));
  expect(await end()).toBe(9);
  await recordLeftOut(repository, blockAt(4));
  for (const options of [{}, { id: early }])
    await expect(end(options)).rejects.toMatchObject({
      code: "BACKUP_LEFT_OUT",
      message: expect.stringContaining("ended at block 4"),
    });
  expect([await end({ id: early, untilHeight: 4 }), await end({ untilHeight: 9 })]).toEqual([4, 9]);
  addLaterBackup();
  expect(await end()).toBe(15);
});

it("lists the backups that a restore has left out", async () => {
  const { repository, addLaterBackup } = start();
  await recordLeftOut(repository, blockAt(4));
  addLaterBackup();
  const backups = await listBackups(repository);
  expect(backups.map(shownStateOf)).toEqual(["Verified", "LeftOut", "Verified"]);
  const remark = "a restore left out the blocks after 4";
  expect(backups.map((each) => remarksOn(each).includes(remark))).toEqual([false, true, true]);
});

it("chooses an older backup for a height below the newest one, unless that one is named", async () => {
  expect(await start().end({ untilHeight: 4 })).toBe(4);
  await expect(start().end({ id: late, untilHeight: 4 })).rejects.toMatchObject({
    code: "BACKUP_NOT_FOUND",
    action: expect.stringContaining("Leave out --id"),
  });
});

it("writes the names of the fixture once, and refuses those of a later release", async () => {
  const { repository, objects, continueAfter, cutNames, end } = start();
  for (let i = 0; i < 2; i++) await recordLeftOut(repository, blockAt(4));
  for (let i = 0; i < 2; i++) await continueAfter(4);
  expect(cutNames()).toEqual(JSON.parse(readFileSync(FIXTURE, "utf8")));
  objects.set(`${repository.prefix}cuts/v2-other`, Buffer.alloc(0));
  await expect(end()).rejects.toMatchObject({ code: "FORMAT_VERSION" });
});
