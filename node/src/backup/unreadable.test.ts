// A store that refuses some objects, as it does if they are archived or under another KMS key.

import { expect, it } from "vitest";
import { backedUpChain } from "../../test/backed-up-chain.ts";
import { denied, memoryBucket } from "../../test/memory-bucket.ts";
import { readContents } from "./contents.ts";
import { listBackups, summarizeSeries } from "./listing.ts";
import { takeMark } from "./mark.ts";
import { Repository } from "./repository.ts";
import { checkInBucket } from "./restore.ts";
import { prune } from "./retention.ts";
import { fetchKeys } from "./stored-keys.ts";

const chain = await backedUpChain();
const [early = "", late = ""] = chain.ids;

function refusing(part: string, objects = new Map(chain.objects.both)): Repository {
  const bucket = memoryBucket(objects, (method, key) => {
    if (method === "GET" && key.includes(part)) throw denied(key);
  });
  return new Repository(bucket, "", chain.genesisHash);
}

it("lists, summarizes and restores the other series", async () => {
  const repository = refusing("-first/");
  const problem = { code: "BACKUP_UNREADABLE", message: expect.stringContaining("AccessDenied") };
  const unreadable = { state: "Unreadable", problem };
  expect(await listBackups(repository)).toMatchObject([
    { state: "Verified" },
    unreadable,
    unreadable,
  ]);
  const [second, first] = await summarizeSeries(await readContents(repository), undefined);
  expect([second?.backup?.height, first?.backup, first?.newestVerifiedId]).toEqual([
    15,
    undefined,
    late,
  ]);
  expect((await checkInBucket(repository, {})).backup.height).toBe(15);
  await expect(checkInBucket(repository, { id: late })).rejects.toMatchObject(problem);
  await takeMark(repository, { name: "restore", holder: "task" });
});

it("takes no older backup in its place, and still sees its blocks", async () => {
  const repository = refusing("-first/", new Map(chain.objects.first));
  const backupsUntil = chain.blocks[2]?.blockTime;
  await expect(
    takeMark(repository, { name: "a", holder: "b", backupsUntil }),
  ).rejects.toMatchObject({
    code: "BACKUP_CHAIN_WENT_ON",
    message: expect.stringContaining("/log/"),
  });
  await expect(checkInBucket(refusing("-second/"), {})).rejects.toMatchObject({
    code: "BACKUP_UNREADABLE",
  });
});

it.each([
  [early, 2, 0],
  [early, 1, 1],
  [late, 1, 0],
])("keeps it as a verified backup, which displaces none: case %#", async (id, keep, deleted) => {
  expect(await prune(refusing(id), { keep, series: "first" })).toEqual({ kept: 1, deleted });
});

it("fetches the other files of keys", async () => {
  const keyOf = (series: string) =>
    `${chain.genesisHash}/keys/${series}/19700101T000000Z-${"0".repeat(32)}.age`;
  const objects = new Map(["east", "north"].map((series) => [keyOf(series), Buffer.from("a")]));
  expect((await fetchKeys(refusing("/east/", objects))).files).toMatchObject([
    { refusal: expect.stringContaining("AccessDenied") },
    { base64: btoa("a") },
  ]);
});
