// However a node got its state, it refuses a paid id, and deletes a marker at the same block as all others. The stored
// chain (fixtures/README.md) has a named and an unnamed payment in block 2, and another unnamed one in block 7.

import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gunzipSync } from "node:zlib";
import { toHex } from "@timecoin/protocol/codec/hex";
import { MARKER_INDEX } from "@timecoin/protocol/codec/out-point";
import { decodeOutputs } from "@timecoin/protocol/codec/output-records";
import { storedBlockOf } from "@timecoin/protocol/crypto/ids";
import { genesisState, ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { countMarkers } from "@timecoin/protocol/ledger/markers";
import { ManifestSums, refuseChunk } from "@timecoin/protocol/ledger/snapshot";
import { checkSpend, identify } from "@timecoin/protocol/ledger/validate-transaction";
import { payOnce } from "@timecoin/protocol/test/ledger-fixtures";
import { invariant } from "@timecoin/protocol/types/errors";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import type { SnapshotManifest } from "@timecoin/protocol/types/snapshot";
import { afterAll, expect, it, vi } from "vitest";
import { memoryBucket } from "../../../test/memory-bucket.ts";
import { close, utxosOf } from "../../../test/store-commits.ts";
import type { LevelStore } from "../../adapters/level-store/level-store.ts";
import { MarkerFilter } from "../../adapters/level-store/marker-filter.ts";
import { openLevelStore } from "../../adapters/level-store/open.ts";
import { openDatabase } from "../../adapters/level-store/reads.ts";
import { markName } from "../../adapters/level-store/rebuild.ts";
import {
  EncodedHeadRecord,
  KEYS,
  MARKER_RANGE,
  UtxoRecord,
  unseal,
  VersionRecord,
} from "../../adapters/level-store/records.ts";
import { RestoredDatabase, swapInRestored } from "../../adapters/level-store/restored-database.ts";
import { put } from "../../adapters/level-store/writes.ts";
import { appendBlocks } from "../../backup/append-blocks.ts";
import { Repository } from "../../backup/repository.ts";
import { restoreFromBucket } from "../../backup/restore.ts";
import { readGenesis } from "../genesis-file.ts";
import { chainDirectory, finished } from "../open-chain.ts";
import { restoreChain, saveChain, whileDown } from "./chain-copy.ts";

const scratch = mkdtempSync(join(tmpdir(), "timecoin-markers-"));
afterAll(() => rmSync(scratch, { recursive: true }));
const folder = (): string => mkdtempSync(join(scratch, "folder-"));
const archive = join(import.meta.dirname, "../../../../fixtures/rules-4-backup.tar.gz");
execFileSync("tar", ["-xzf", archive, "-C", scratch]);

const genesisFile = join(scratch, "backup/genesis.json");
const { genesis, genesisHash } = readGenesis(genesisFile).choose(undefined);
const params = ledgerParamsOf(genesis, genesisHash);
const start = genesisState(genesis, genesisHash);
const open = (dataDir: string, refusesDamage = true): Promise<LevelStore> =>
  openLevelStore({ directory: chainDirectory(dataDir), audit: "full", refusesDamage });

const whole = await open(join(scratch, "backup"));
const BLOCKS = Array.from({ length: 7 }, (_, i) => whole.block(i + 1) ?? []).flat();
const COINS = whole.utxoCount();
await close(whole);

const stored = JSON.parse(readFileSync(join(scratch, "bucket.json"), "utf8")) as Record<
  string,
  string
>;
const objects = new Map(
  Object.entries(stored).map(([key, text]) => [key, Buffer.from(text, "base64")]),
);

const growTo = (store: LevelStore, height: number): Promise<void> =>
  appendBlocks(store, Readable.from(BLOCKS.slice(store.head()?.height, height)), {
    params,
    prunedHeight: 0,
  });

/** A stopped node that has executed the blocks up to 3, and then `finish`. */
async function executed(finish?: (store: LevelStore) => Promise<void>): Promise<string> {
  const dataDir = folder();
  const store = await open(dataDir);
  await finished((done) => store.initialise(genesisHash, start.utxos, start.head, done));
  await growTo(store, 3);
  await finish?.(store);
  await close(store);
  return dataDir;
}

/** Chunks of two rows, which split the three rows of the named marker. */
async function snapshotOf(store: LevelStore): Promise<Utxo[][]> {
  const head = store.head();
  invariant(head !== undefined, "the store has a head");
  const sums = new ManifestSums(head, { chunkOutputs: 2, manifestChunks: 99, partChunks: 99 });
  const manifest = await new Promise<SnapshotManifest | undefined>((resolve) => {
    store.makeSnapshot(sums, (_, made) => resolve(made));
  });
  invariant(manifest !== undefined, "the snapshot is made");
  const chunks: Utxo[][] = [];
  for (const index of manifest.chunks.keys()) {
    const records = await new Promise<Uint8Array | undefined>((resolve) => {
      store.snapshots.chunk(head.height, index, resolve);
    });
    const rows = [...decodeOutputs(records ?? new Uint8Array(0))];
    expect(refuseChunk(manifest, index, rows)).toBeUndefined();
    chunks.push(rows);
  }
  return chunks;
}

async function joined(): Promise<{ readonly dataDir: string; readonly rows: readonly Utxo[] }> {
  const [dataDir, rows] = [folder(), [] as Utxo[]];
  await executed(async (source) => {
    const [head, block] = [source.head(), source.block(3)];
    invariant(head !== undefined && block !== undefined, "the source has block 3");
    const restored = await RestoredDatabase.begin(chainDirectory(dataDir), genesisHash);
    for (const chunk of await snapshotOf(source)) {
      await restored.addOutputs(chunk);
      rows.push(...chunk);
    }
    await restored.addBlock(storedBlockOf(block));
    await restored.finish(head);
    swapInRestored(chainDirectory(dataDir));
  });
  return { dataDir, rows };
}

/** That release writes format 9, and counts and indexes every row as a coin. */
async function joinedByEarlierRelease(): Promise<string> {
  const { dataDir, rows } = await joined();
  await using db = await openDatabase(chainDirectory(dataDir));
  const head = EncodedHeadRecord.deserialize(
    unseal(KEYS.head, db.getSync(KEYS.head) ?? new Uint8Array(0)),
  );
  await db.batch([
    { type: "del", key: KEYS.markerRows },
    put(KEYS.version, VersionRecord, { version: 9 }),
    put(KEYS.head, EncodedHeadRecord, { ...head, utxoCount: rows.length }),
    ...rows.map((row) => put(KEYS.ofAddress(row), UtxoRecord, row)),
  ]);
  return dataDir;
}

async function restored(): Promise<string> {
  const [dataDir, backup] = [folder(), join(folder(), "backup")];
  const source = await executed();
  // Its lock makes the folder a data directory.
  await whileDown(source, () => Promise.resolve());
  await saveChain({ dataDir: source, backup, genesisFile });
  await restoreChain({ dataDir, backup, genesisFile });
  return dataDir;
}

/** The backup ends with block 3, and block 4 is shipped. */
async function restoredFromBucket(): Promise<string> {
  const dataDir = folder();
  const repository = new Repository(memoryBucket(objects), "", toHex(genesisHash));
  await restoreFromBucket(repository, { dataDir, untilHeight: 4 });
  return dataDir;
}

async function markedAsDamaged(): Promise<string> {
  const dataDir = await executed();
  writeFileSync(markName(chainDirectory(dataDir)), "");
  return dataDir;
}

/** The verdicts on new transactions with the ids of block 2, the named one first. Their coin is unspent. */
const verdictsOf = (store: LevelStore): string[] =>
  (BLOCKS[1]?.block.transactions ?? []).map(({ body: { terms } }) => {
    invariant(terms !== undefined, "both payments have terms");
    const { payer, paymentId } = terms;
    const tx = payOnce(start.utxos.slice(-1), 9, { payer, paymentId });
    const priced = checkSpend(identify(tx), store, params);
    return priced.ok ? "payable" : priced.code;
  });

it.each([
  ["has pruned", () => executed((store) => store.pruneNow({ base: 3, headerBase: 3 })), false],
  ["has joined by snapshot", async () => (await joined()).dataDir, false],
  ["has joined by snapshot with 0.3.0", joinedByEarlierRelease, true],
  ["is restored from a backup", restored, false],
  ["is restored from a bucket", restoredFromBucket, false],
  ["rebuilds its database", markedAsDamaged, true],
])("a node that %s keeps each marker until its block", async (_, prepare, isRebuilt) => {
  const dataDir = await prepare();
  const store = await open(dataDir, !isRebuilt);
  await growTo(store, 5);
  expect(verdictsOf(store)).toEqual(["TX_PAYMENT_ID_USED", "TX_PAYMENT_ID_USED"]);
  await growTo(store, 6);
  expect(verdictsOf(store)).toEqual(["TX_PAYMENT_ID_USED", "payable"]);
  await growTo(store, 7);
  await close(store);
  const reopened = await open(dataDir);
  const summary = reopened.utxo({ txid: new Uint8Array(32), index: MARKER_INDEX + 4 });
  const listed = summary && (await utxosOf(reopened, summary.address));
  expect([countMarkers(reopened), reopened.utxoCount(), listed]).toEqual([2, COINS, []]);
  await close(reopened);
});

it("refuses a paid id while it checks a large state in the background, and afterwards", async () => {
  const directory = chainDirectory(await executed());
  using completed = vi.spyOn(MarkerFilter.prototype, "complete");
  const store = await openLevelStore({ directory, maxReadFirst: 0 });
  const before = verdictsOf(store);
  await expect.poll(() => completed.mock.calls.length, { timeout: 20_000 }).toBe(1);
  expect([...before, ...verdictsOf(store)]).toEqual(Array(4).fill("TX_PAYMENT_ID_USED"));
  await close(store);
});

it("notices at its start that it has lost all markers", async () => {
  const directory = chainDirectory(await executed());
  const db = await openDatabase(directory);
  for (const key of await db.keys(MARKER_RANGE).all()) await db.del(key);
  await db.close();
  await expect(openLevelStore({ directory })).rejects.toThrow(/0 rows of markers/);
});

it("is stored in a bucket in formats that 0.3.0 refuses", () => {
  const texts = [...objects].map(([key, bytes]) =>
    key.endsWith(".gz") ? gunzipSync(bytes) : bytes,
  );
  const types = Buffer.concat(texts)
    .toString()
    .match(/timecoin\/(bucket-backup|shipped-blocks)\/\d/g);
  expect(new Set(types)).toEqual(
    new Set(["timecoin/bucket-backup/3", "timecoin/shipped-blocks/2"]),
  );
});
