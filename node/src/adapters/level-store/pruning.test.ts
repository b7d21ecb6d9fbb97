import { randomBytes } from "node:crypto";
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { encodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { ManifestSums } from "@timecoin/protocol/ledger/snapshot";
import { ledgerWorld, outputOf, payAll } from "@timecoin/protocol/test/ledger-fixtures";
import type { Certificate, CertifiedBlock } from "@timecoin/protocol/types/chain";
import type { BlockCommit, ChainHead, Utxo } from "@timecoin/protocol/types/ledger";
import { ClassicLevel } from "classic-level";
import { afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { MemoryStore } from "../../../test/memory/memory-store.ts";
import { close, commit, initialise, nextCommit } from "../../../test/store-commits.ts";
import type { LevelStore } from "./level-store.ts";
import { copyWithNewIndices, openLevelStore } from "./open.ts";
import { type LevelDatabase, openDatabase, readRecord } from "./reads.ts";
import { CERTIFICATE_SLOTS, KEYS, VersionRecord } from "./records.ts";
import { Batch, put } from "./writes.ts";

const TOP = CERTIFICATE_SLOTS + 64;
const PAID_BLOCKS = 20;
/** The blocks as their leaders know them, and as this node decided them: by other signatures. */
const [canonical, decided]: [CertifiedBlock[], BlockCommit[]] = [[], []];
let directory = "";
let store: LevelStore;

/** A store verifies no signature. Fifty make a block as large as in a large network. */
const signedAtRandom = (certificate: Certificate): Certificate => ({
  ...certificate,
  signers: Array.from({ length: 50 }, () => true),
  signatures: Array.from({ length: 50 }, () => new Uint8Array(randomBytes(64))),
});

beforeAll(async () => {
  const source = new MemoryStore();
  await initialise(source);
  let coin = ledgerWorld().utxos[0] as Utxo;
  for (let height = 1; height <= TOP; height++) {
    const paid = height <= PAID_BLOCKS ? [payAll([coin], height % 8)] : [];
    const change = nextCommit(source, paid);
    await commit(source, change);
    if (paid[0] !== undefined) coin = outputOf(paid[0], 0, height);
    const { certificate } = change.certified;
    const block = { ...change.certified.block, lastCommit: canonical.at(-1)?.certificate };
    canonical.push({ block, certificate: signedAtRandom(certificate) });
    decided.push({ ...change, certified: { block, certificate: signedAtRandom(certificate) } });
  }
});

afterEach(async () => {
  await close(store);
  rmSync(join(directory, ".."), { recursive: true, force: true });
});

const append = (from: number, to: number): Promise<void> =>
  promisify(store.commit.bind(store))(decided.slice(from - 1, to));

async function begin(top = TOP): Promise<void> {
  directory = join(mkdtempSync(join(tmpdir(), "timecoin-pruning-")), "chain");
  store = await openLevelStore({ directory });
  await initialise(store);
  await append(1, top);
}

async function reopen<T>(look?: (db: LevelDatabase) => T | Promise<T>) {
  await close(store);
  const db = await openDatabase(directory);
  const found = await look?.(db);
  await db.close();
  store = await openLevelStore({ directory, audit: "full" });
  return found;
}

/** Stores the blocks so far as a database of format 5 has them: each with its own certificate. */
async function rewriteInFormat5(db: LevelDatabase): Promise<void> {
  const batch = new Batch(db);
  for (const block of decided.slice(0, store.head()?.height)) batch.putBlock(block);
  for (let slot = 0; slot < CERTIFICATE_SLOTS; slot++) batch.del(KEYS.certificate(slot));
  batch.add(put(KEYS.version, VersionRecord, { version: 5 }));
  await batch.write({ sync: true });
  await db.compactRange(KEYS.block(0), KEYS.block(TOP + 1));
}

const formatOf = (db: LevelDatabase) => readRecord(db, KEYS.version, VersionRecord)?.version;
const own = (height: number) => decided[height - 1]?.certified;
const tableBytes = (): number =>
  readdirSync(directory)
    .filter((name) => name.endsWith(".ldb"))
    .map((name) => statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0)
    .reduce((sum, size) => sum + size, 0);

async function pruneTo(base: number, headerBase: number): Promise<void> {
  while (store.base() < base || store.headerBase() < headerBase)
    await promisify((done: (error?: Error) => void) => store.prune(base, done, headerBase))();
}

const snapshot = () =>
  promisify(store.makeSnapshot.bind(store))(new ManifestSums(store.head() as ChainHead));

describe("blocks with one certificate", () => {
  it("have this node's while they are recent, and then that of the block above", async () => {
    await begin();
    expect(await reopen(formatOf)).toBe(9);
    for (let height = 1; height <= TOP; height++) {
      const wanted = height > TOP - CERTIFICATE_SLOTS ? own(height) : canonical[height - 1];
      const bytes = wanted && encodeCertifiedBlock(wanted);
      expect(Buffer.from(store.encodedBlock(height) ?? []).equals(bytes as Uint8Array)).toBe(true);
    }
    expect(store.block(3)).toEqual(canonical[2]);
  });

  it("follow the blocks of an older database, which then has format 9", async () => {
    await begin(10);
    await reopen(rewriteInFormat5);
    expect(await reopen(formatOf)).toBe(5);
    await append(11, TOP);
    expect(await reopen(formatOf)).toBe(9);
    expect([10, 11, TOP].map((at) => store.block(at))).toEqual([own(10), canonical[10], own(TOP)]);
  });

  it("lose the block below a damaged one too, until both are restored", async () => {
    await begin();
    await reopen((db) => db.put(KEYS.block(30), new Uint8Array(64)));
    const has = () => [28, 29, 30, 31].map((height) => store.block(height) !== undefined);
    expect(has()).toEqual([true, false, false, true]);
    for (const block of decided.slice(28, 30)) await promisify(store.restore.bind(store))(block);
    expect([has(), store.holes().size]).toEqual([[true, true, true, true], 0]);
  });

  it("keep their form in a copy", async () => {
    await begin();
    await close(store);
    await copyWithNewIndices(directory, `${directory}-copy`);
    directory += "-copy";
    store = await openLevelStore({ directory });
    expect(await reopen(formatOf)).toBe(9);
    expect([store.block(1), store.block(TOP)]).toEqual([canonical[0], own(TOP)]);
  });
});

it("gives back the space of replaced heads, however few blocks are pruned", async () => {
  await begin(1);
  for (let height = 2; height <= 200; height++) await append(height, height);
  const logBytes = () =>
    readdirSync(directory)
      .filter((name) => name.endsWith(".log"))
      .reduce((sum, name) => sum + statSync(join(directory, name)).size, 0);
  const before = logBytes();
  await pruneTo(2, 2);
  await vi.waitFor(() => expect(logBytes()).toBeLessThan(before / 10), 60_000);
});

describe.each([false, true])("pruning, with one certificate: %s", (isSingle) => {
  async function beginInForm(top = TOP): Promise<void> {
    await begin(top);
    if (!isSingle) await reopen(rewriteInFormat5);
  }

  it("keeps header and certificate from the header base on, and no transaction", async () => {
    await beginInForm();
    await pruneTo(15, 5);
    const transactions = await reopen((db) =>
      db.keys({ gte: Buffer.from("t"), lt: Buffer.from("u") }).all(),
    );
    expect(transactions).toHaveLength(PAID_BLOCKS - 14);
    expect([store.base(), store.headerBase(), store.damage]).toEqual([15, 5, undefined]);
    expect([store.block(14), store.header(4)]).toEqual([undefined, undefined]);
    for (const height of [5, 14, 15]) {
      const wanted = isSingle ? canonical[height - 1] : own(height);
      const { block, certificate } = wanted as CertifiedBlock;
      expect(store.header(height)).toEqual({ header: block.header, certificate });
    }
    expect(store.holes().size).toBe(0);
  });

  it("gives the space back while it runs and offers a snapshot", async () => {
    await beginInForm();
    await reopen();
    const before = tableBytes();
    await snapshot();
    await pruneTo(300, 300);
    const signatures = 64 * 50 * 250 * (isSingle ? 1 : 2);
    await vi.waitFor(() => expect(tableBytes()).toBeLessThan(before - signatures), 60_000);
  });

  it("compacts only once a backup has read its outputs, and holds no snapshot of LevelDB", async () => {
    await beginInForm(TOP - 1);
    await reopen();
    const before = tableBytes();
    using snapshots = vi.spyOn(ClassicLevel.prototype, "snapshot");
    using compactRange = vi.spyOn(ClassicLevel.prototype, "compactRange");
    const backup = await store.beginExport();
    expect([...backup.blocks()]).toHaveLength(TOP - 1);
    await pruneTo(300, 300);
    await Promise.all([snapshot(), append(TOP, TOP)]);
    expect(compactRange).not.toHaveBeenCalled();
    expect(snapshots).toHaveBeenCalledTimes(2);
    for (const { value } of snapshots.mock.results)
      expect(() => Object.getPrototypeOf(value).ref.call(value)).toThrow("not open");
    await backup.close();
    const signatures = 64 * 50 * 250 * (isSingle ? 1 : 2);
    await vi.waitFor(() => expect(tableBytes()).toBeLessThan(before - signatures), 60_000);
  });

  it("gives it back at once in a stopped node, and stops when that is enough", async () => {
    await beginInForm();
    await reopen();
    const before = tableBytes();
    await store.pruneNow({ base: 300, headerBase: 300 }, () => true);
    expect(store.base()).toBe(1);
    await store.pruneNow({ base: 300, headerBase: 300 });
    expect(tableBytes()).toBeLessThan(before - 64 * 50 * 290 * (isSingle ? 1 : 2));
  });
});
