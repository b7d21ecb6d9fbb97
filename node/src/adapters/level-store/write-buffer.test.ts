import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { openDatabase } from "./reads.ts";
import { flushWriteBuffer, WriteBuffer } from "./write-buffer.ts";

it.each([
  [4 * 1024, [1_024, 2_048]],
  [32 * 1024, [128, 256]],
  [1024 * 1024, [128, 256]],
])("flushes commits of %i bytes after %j of them", (commitBytes, expected) => {
  const buffer = new WriteBuffer();
  const commits = Array.from({ length: 2_048 }, (_, i) => i + 1);
  expect(commits.filter(() => buffer.isDueAfter(commitBytes)).slice(0, 2)).toEqual(expected);
});

it("writes the buffer to a table, and loses nothing", async () => {
  const directory = mkdtempSync(join(tmpdir(), "timecoin-flush-"));
  const db = await openDatabase(directory);
  onTestFinished(async () => {
    await db.close();
    rmSync(directory, { recursive: true });
  });
  const tables = (): number =>
    readdirSync(directory).filter((name) => name.endsWith(".ldb")).length;
  await db.put(Uint8Array.of(1), Uint8Array.of(2));
  expect(tables()).toBe(0);
  await flushWriteBuffer(db);
  expect(tables()).toBe(1);
  expect([...(db.getSync(Uint8Array.of(1)) ?? [])]).toEqual([2]);
});
