// On the real classic-level, because the batch relies on methods that it does not publish.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { type LevelDatabase, openDatabase } from "./reads.ts";
import { RecordBatch } from "./record-batch.ts";

const SYNC = { sync: true };
const bytes = (byte: number): Uint8Array => Uint8Array.of(byte);

async function opened(): Promise<LevelDatabase> {
  const directory = mkdtempSync(join(tmpdir(), "timecoin-record-batch-"));
  const db = await openDatabase(directory);
  onTestFinished(() => db.close().then(() => rmSync(directory, { recursive: true })));
  return db;
}

const contentsOf = async (db: LevelDatabase): Promise<number[][]> =>
  (await db.iterator().all()).map(([key, value]) => [...key, ...value]);

function batchWith(db: LevelDatabase, key: number, value = bytes(key)): RecordBatch {
  const batch = new RecordBatch(db);
  batch.put(bytes(key), value);
  return batch;
}

it("copies each record at once, and writes them in order", async () => {
  const db = await opened();
  const [batch, reused] = [new RecordBatch(db), new Uint8Array(1)];
  for (const byte of [1, 2, 3]) batch.put(reused.fill(byte), reused);
  batch.del(reused.fill(2));
  batch.put(bytes(3), bytes(30));
  expect(await contentsOf(db)).toEqual([]);
  await batch.write(SYNC);
  expect((await contentsOf(db)).join(" ")).toBe("1,1 3,30");
  expect(batch.sizeBytes).toBe(9);
  expect(() => batch.del(reused)).toThrow("a batch ends with its write");
});

it("passes the options to the method that the public write calls", async () => {
  const db = await opened();
  const native: { _write(options: unknown): unknown } = Object.getPrototypeOf(db.batch());
  const write = vi.spyOn(native, "_write");
  onTestFinished(() => write.mockRestore());
  await db.batch().put(bytes(1), bytes(1)).write(SYNC);
  await batchWith(db, 1).write(SYNC);
  expect(write.mock.calls).toEqual([[SYNC], [SYNC]]);
});

it("reuses one native batch without its records, unless it has grown large", async () => {
  const db = await opened();
  const made = vi.spyOn(db, "batch");
  await batchWith(db, 1).write(SYNC);
  await db.del(bytes(1));
  await batchWith(db, 2).write(SYNC);
  expect(await contentsOf(db)).toEqual([[2, 2]]);
  await batchWith(db, 3, new Uint8Array(9 * 1024 * 1024)).write({ sync: false });
  expect(made).toHaveBeenCalledTimes(1);
  await batchWith(db, 4).write(SYNC);
  expect(made).toHaveBeenCalledTimes(2);
});

it("keeps apart batches that overlap, and never writes an abandoned one", async () => {
  const db = await opened();
  await batchWith(db, 1).write(SYNC);
  const writing = batchWith(db, 2).write(SYNC);
  batchWith(db, 3);
  await Promise.all([writing, batchWith(db, 4).write(SYNC)]);
  batchWith(db, 5);
  await batchWith(db, 6).write(SYNC);
  expect((await contentsOf(db)).map(([key]) => key)).toEqual([1, 2, 4, 6]);
});

it("finishes a write that began before the database closed, and refuses a later one", async () => {
  const db = await opened();
  const late = batchWith(db, 2);
  await Promise.all([batchWith(db, 1).write(SYNC), db.close()]);
  await expect(late.write(SYNC)).rejects.toMatchObject({ code: "STORE_IO" });
  await db.open();
  expect(await contentsOf(db)).toEqual([[1, 1]]);
});
