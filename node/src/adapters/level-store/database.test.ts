import { createHash } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ClassicLevel } from "classic-level";
import { expect, it, onTestFinished } from "vitest";
import { close, initialise } from "../../../test/store-commits.ts";
import { compactSlice, spanOfTables } from "./compaction.ts";
import { openLevelStore } from "./open.ts";
import { type LevelDatabase, openDatabase } from "./reads.ts";
import { splitKeys } from "./split-keys.ts";

/** Keys that no audit reads. */
const RANGE = { gte: Buffer.from("x"), lt: Buffer.from("y") };
const SPAN = spanOfTables(RANGE);
/** More than one slice. With keys of this size, each of LevelDB's blocks, and so each table, ends with a deletion. */
const COINS = Array.from({ length: 2_000 }, (_, at) =>
  createHash("shake128", { outputLength: 3_000 }).update(`${at}`).digest().fill("x", 0, 1),
);

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "timecoin-database-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** Creates and spends all coins while an iterator is open. Returns what that reads afterwards. */
async function spendWhileReading(db: LevelDatabase): Promise<number> {
  await db.put(RANGE.gte, Uint8Array.of(1));
  const iterator = db.keys(RANGE);
  await db.del(RANGE.gte);
  await db.batch(COINS.map((key) => ({ type: "put", key, value: Uint8Array.of(1) })));
  await db.batch(COINS.map((key) => ({ type: "del", key })));
  await compactSlice(db, SPAN);
  await compactSlice(db, { ...SPAN, to: SPAN.from + 1 });
  return (await iterator.all()).length;
}

/** Compacts the tables one after the other, and counts the coins. */
async function coinsAfterCompaction(db: LevelDatabase): Promise<number> {
  for (let { from } = SPAN; from < SPAN.to;) from = await compactSlice(db, { ...SPAN, from });
  const coins = await db.keys(RANGE).all();
  await db.close();
  return coins.length;
}

/** A database as earlier releases left it. */
async function withSplitKeys(): Promise<string> {
  const directory = newDirectory();
  const store = await openLevelStore({ directory });
  await initialise(store);
  await close(store);
  const db = new ClassicLevel<Uint8Array, Uint8Array>(directory, {
    keyEncoding: "view",
    valueEncoding: "view",
  });
  await db.open();
  await spendWhileReading(db);
  expect(splitKeys(db).length).toBeGreaterThan(3);
  await db.close();
  return directory;
}

it("is needed: with LevelDB's own iterators, spent coins come back", async () => {
  expect(await coinsAfterCompaction(await openDatabase(await withSplitKeys()))).toBeGreaterThan(0);
});

it("shows an iterator its moment through compactions, and splits no key", async () => {
  const db = await openDatabase(newDirectory());
  expect(await spendWhileReading(db)).toBe(1);
  expect(splitKeys(db)).toEqual([]);
  expect(await coinsAfterCompaction(db)).toBe(0);
});

it("repairs split keys when a store opens", async () => {
  const directory = await withSplitKeys();
  await close(await openLevelStore({ directory }));
  expect(await coinsAfterCompaction(await openDatabase(directory))).toBe(0);
});
