// The stored format of marks. e2e/process/backup-pods.test.ts takes marks in a real store.

import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { memoryBucket } from "../../test/memory-bucket.ts";
import { takeMark } from "./mark.ts";
import { Repository } from "./repository.ts";

type Marks = Record<string, string>;

const FIXTURE = new URL("../../../fixtures/bucket-marks.json", import.meta.url);
const STORED = JSON.parse(readFileSync(FIXTURE, "utf8")) as Marks;

function repositoryWith(marks: Marks): Repository {
  const nameOf = (key: string): string => key.replace("chain/marks/", "");
  const bucket = {
    nameOf,
    async get(key: string) {
      const text = marks[nameOf(key)];
      return text === undefined ? undefined : Buffer.from(text);
    },
    async put(key: string, bytes: Buffer) {
      marks[nameOf(key)] ??= bytes.toString();
    },
  };
  return new Repository(Object.assign(memoryBucket(new Map()), bucket), "", "chain");
}

it.each([{}, STORED])(
  "writes and accepts the marks of the fixture, starting from %j",
  async (before) => {
    const marks = { ...before };
    await takeMark(repositoryWith(marks), { name: "version-1", holder: "first" });
    for (const name of ["version-1", "version-2"])
      await takeMark(repositoryWith(marks), { name, holder: "first", scope: "north" });
    expect(marks).toEqual(STORED);
  },
);

it.each([
  ["version-1", undefined, "BACKUP_MARK_TAKEN"],
  ["version-1", "east", "BACKUP_MARK_TAKEN"],
  ["version-2", undefined, "BACKUP_MARK_TAKEN"],
  ["version-2", "north", "BACKUP_MARK_TAKEN"],
  ["version-3", "north", "FORMAT_VERSION"],
])("refuses %s in scope %s to a second holder with %s", async (name, scope, code) => {
  const before = { ...STORED, "version-3": "timecoin/bucket-mark/3\n" };
  const marks = { ...before };
  await expect(
    takeMark(repositoryWith(marks), { name, scope, holder: "second" }),
  ).rejects.toMatchObject({ code });
  expect(marks).toEqual(before);
});
