// Opens the chain database, and checks its lock, format version, genesis and contents before it is
// used. Recoverable damage (older blocks, indexes) does not prevent opening: the database is
// rebuilt without the lost parts (docs/design/storage.md#damage).

import { existsSync, mkdirSync, readdirSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { validatorStateFromWire } from "@timecoin/protocol/codec/validator-state";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import {
  type Audit,
  areListsWhole,
  checkTip,
  checkUtxos,
  eachBatch,
  lostBlocks,
  type ReadRange,
  StateAudit,
} from "./audit.ts";
import { storeError } from "./errors.ts";
import { LevelStore, type StoredState } from "./level-store.ts";
import { MarkerFilter } from "./marker-filter.ts";
import { allowMerges, endedWithinMerge, mergeEndsProcess, preventMerges } from "./merge-trial.ts";
import { readHeaderBase } from "./pruning.ts";
import { type LevelDatabase, openDatabase, readRecord } from "./reads.ts";
import {
  copyReadable,
  damagedName,
  markName,
  rebuildingName,
  refuseUnfinishedMigration,
  swapInRebuilt,
} from "./rebuild.ts";
import {
  CountRecord,
  corrupt,
  FORMAT_VERSION,
  GenesisRecord,
  HeadRecord,
  HeightRecord,
  isMarkerKey,
  KEYS,
  MARKER_RANGE,
  MIGRATED_FORMAT_VERSION,
  NEWEST_FORMAT_VERSION,
  OLDEST_FORMAT_VERSION,
  type StoredHead,
  seal,
  VersionRecord,
} from "./records.ts";
import { finishSwap, removeUnfinished } from "./restored-database.ts";
import { rewriteSplitKeys } from "./split-keys.ts";

/**
 * The quick audit reads up to this many outputs before opening (half a second); more, in the
 * background.
 */
const MAX_READ_FIRST = 50_000;

export interface OpenStoreOptions {
  /** Created if missing; must hold nothing else. */
  readonly directory: string;
  /** If given, a store of another genesis is refused. A list accepts each of its hashes. */
  readonly genesisHash?: Uint8Array | readonly Uint8Array[];
  /** "quick" by default. */
  readonly audit?: Audit;
  /** Throw STORE_CORRUPT on repairable damage instead of rebuilding. */
  readonly refusesDamage?: boolean;
  /** Overrides MAX_READ_FIRST, for tests. */
  readonly maxReadFirst?: number;
}

/** The state, and the lowest height whose block is kept. */
type ChainFound = StoredState & { readonly base: Height };

/** Repairable damage. */
interface Damage {
  /** Heights whose blocks are lost, the highest first. */
  readonly holes: readonly Height[];
  /** A description; undefined if nothing is wrong. */
  readonly summary: string | undefined;
  /** The unspent outputs and their indexes have not been checked yet. */
  readonly isStateUnread: boolean;
}

/**
 * A second open within one process would release LevelDB's lock (closing the file drops POSIX
 * locks), so it is refused before it reaches LevelDB.
 */
const openHere = new Set<string>();

/**
 * Opens or makes the store in `directory`.
 * @throws CodedError STORE_LOCKED, STORE_CORRUPT, STORE_DISK_FULL, STORE_IO, STORE_VERSION or
 * STORE_GENESIS_MISMATCH.
 */
export async function openLevelStore(options: OpenStoreOptions): Promise<LevelStore> {
  const { directory } = options;
  let path: string;
  try {
    refuseUnfinishedMigration(directory);
    finishSwap(directory);
    mkdirSync(directory, { recursive: true });
    path = realpathSync(directory);
    removeUnfinished(path);
    checkFiles(path);
  } catch (error) {
    throw storeError(error, directory);
  }
  if (openHere.has(path)) {
    throw new CodedError(
      "STORE_LOCKED",
      `chain database ${directory}: already open in this process`,
    );
  }
  openHere.add(path);
  try {
    return await openHeld(path, options);
  } catch (error) {
    openHere.delete(path);
    throw storeError(error, directory);
  }
}

/** Opens a database that is already registered in `openHere`. */
async function openHeld(path: string, options: OpenStoreOptions): Promise<LevelStore> {
  if (endedWithinMerge(path) && (await mergeEndsProcess(path))) markForRebuild(path);
  const isMarked = existsSync(markName(path));
  if (isMarked) await preventMerges(path);
  let db = await openDatabase(path);
  try {
    const state = await readState(db, options);
    // Before the audit, whose reads can start a compaction. A rebuild leaves no split key.
    if (!isMarked) await rewriteSplitKeys(db);
    else if (state === undefined) {
      // There is nothing to rebuild, and a database whose compactions are blocked must not be used.
      await db.close();
      allowMerges(path);
      rmSync(markName(path));
      return await openHeld(path, options);
    }
    const base = baseOf(db);
    const found = state && { ...state, base };
    const markerFilter = new MarkerFilter();
    if (found === undefined) markerFilter.complete();
    const { holes, summary, isStateUnread } = await findDamage(db, found, markerFilter, options);
    if (found !== undefined && summary !== undefined) {
      if (options.refusesDamage === true) throw corrupt(summary);
      await rebuild(db, found);
      db = await openDatabase(path);
    }
    return new LevelStore({
      db,
      state,
      bases: { base, headerBase: await readHeaderBase(db, base) },
      holes,
      damage: summary && `${summary}; rebuilt, the old one is ${damagedName(path)}`,
      stateAudit: state && isStateUnread ? new StateAudit(db, state, markerFilter) : undefined,
      markerFilter,
      onClosed: () => openHere.delete(path),
      onCorrupt: () => markForRebuild(path),
    });
  } catch (error) {
    await db.close();
    throw error;
  }
}

/** @throws CodedError STORE_CORRUPT if unspent outputs are lost or damaged. */
async function findDamage(
  db: LevelDatabase,
  state: ChainFound | undefined,
  markerFilter: MarkerFilter,
  { audit = "quick", maxReadFirst = MAX_READ_FIRST }: OpenStoreOptions,
): Promise<Damage> {
  if (state === undefined) return { holes: [], summary: undefined, isStateUnread: false };
  const isMarked = existsSync(markName(db.location));
  // A rebuild needs a full read first.
  const holes = lostBlocks(db, state, isMarked ? "full" : audit);
  const found: string[] = [];
  if (isMarked) found.push("it could not be written to because of damage");
  if (state.markerRowCount > 0 && db.getSync(KEYS.markerRows) === undefined)
    found.push("an earlier release has stored markers as coins");
  if (holes.length > 0)
    found.push(`${holes.length} blocks are lost, the highest of height ${holes[0]}`);
  const rows = state.utxoCount + state.markerRowCount;
  const isStateUnread = found.length === 0 && audit === "quick" && rows > maxReadFirst;
  if (!isStateUnread) {
    const read: ReadRange = (range, take) => eachBatch(db, range, take);
    await checkUtxos(read, state, audit, markerFilter);
    if (!(await areListsWhole(read, state))) found.push("balances or lists by address are damaged");
  }
  const summary = `chain database ${db.location}: ${found.join("; ")}`;
  return { holes, summary: found.length === 0 ? undefined : summary, isStateUnread };
}

/** Closes the database. */
async function rebuild(db: LevelDatabase, state: ChainFound): Promise<void> {
  const path = db.location;
  await writeCopy(db, rebuildingName(path), state);
  await db.close();
  swapInRebuilt(path);
}

/**
 * Writes a new database in `to` from the head, blocks and outputs of the closed one in `from`.
 * Indexes and balances are rebuilt, not copied.
 * @throws CodedError STORE_*.
 */
export async function copyWithNewIndices(from: string, to: string): Promise<void> {
  let db: LevelDatabase | undefined;
  try {
    db = await openDatabase(from);
    const state = await readState(db, { directory: from });
    if (state === undefined) throw corrupt("genesis or head is missing");
    await writeCopy(db, to, { ...state, base: baseOf(db) });
  } catch (error) {
    throw storeError(error, to);
  } finally {
    await db?.close();
  }
}

const baseOf = (db: LevelDatabase): Height => readRecord(db, KEYS.base, HeightRecord)?.height ?? 1;

async function writeCopy(db: LevelDatabase, path: string, state: ChainFound): Promise<void> {
  rmSync(path, { recursive: true, force: true });
  const copy = await openDatabase(path);
  try {
    await copyReadable(db, copy, state);
  } finally {
    await copy.close();
  }
}

function markForRebuild(path: string): void {
  try {
    writeFileSync(markName(path), "");
  } catch {
    // The caller reports the failed write. Without the marker, the next start fails the same way.
  }
}

/** Without its CURRENT file, LevelDB would create an empty database over the old one. */
export function checkFiles(directory: string): void {
  const files = readdirSync(directory);
  const hasData = files.some((file) => file.startsWith("MANIFEST-") || file.endsWith(".ldb"));
  if (hasData && !existsSync(`${directory}/CURRENT`)) {
    throw corrupt(`${directory} holds data but no CURRENT file`);
  }
}

async function checkVersion(db: LevelDatabase): Promise<void> {
  const record = readRecord(db, KEYS.version, VersionRecord);
  if (record === undefined) {
    const [anyKey] = await db.keys({ limit: 1 }).all();
    if (anyKey !== undefined) throw corrupt("the format version is missing");
    const value = seal(KEYS.version, VersionRecord.serialize({ version: FORMAT_VERSION }));
    await db.batch([{ type: "put", key: KEYS.version, value }], { sync: true });
  } else refuseOtherFormat(db.location, record.version);
}

/** @throws CodedError STORE_VERSION. */
export function refuseOtherFormat(directory: string, format: number): void {
  if (format >= OLDEST_FORMAT_VERSION && format <= NEWEST_FORMAT_VERSION) return;
  const origin =
    format === MIGRATED_FORMAT_VERSION
      ? "`timed migrate` converts it"
      : format < OLDEST_FORMAT_VERSION
        ? "No release has written that format, and there is no migration for it"
        : "A later release has written it";
  throw new CodedError(
    "STORE_VERSION",
    `chain database ${directory}: format ${format}, this node reads ${OLDEST_FORMAT_VERSION} to ${NEWEST_FORMAT_VERSION}. ${origin}`,
  );
}

/** @throws CodedError STORE_GENESIS_MISMATCH. */
export function checkGenesis(
  directory: string,
  recorded: Uint8Array,
  accepted: readonly Uint8Array[],
): void {
  if (accepted.some((hash) => equalBytes(hash, recorded))) return;
  const given = accepted.map((hash) => toHex(hash)).join(" or ");
  throw new CodedError(
    "STORE_GENESIS_MISMATCH",
    `chain database ${directory}: made for genesis ${toHex(recorded)}, not ${given}`,
  );
}

async function readState(
  db: LevelDatabase,
  { genesisHash }: OpenStoreOptions,
): Promise<StoredState | undefined> {
  await checkVersion(db);
  const genesis = readRecord(db, KEYS.genesis, GenesisRecord);
  const record = readRecord(db, KEYS.head, HeadRecord);
  if (genesis === undefined && record === undefined) return undefined;
  if (genesis === undefined || record === undefined) throw corrupt("genesis or head is missing");
  if (genesisHash !== undefined)
    checkGenesis(db.location, genesis.genesisHash, [genesisHash].flat());
  const { utxoCount, ...rest } = record;
  const head = {
    ...rest,
    validatorState: validatorStateFromWire(record.validatorState, record.height),
  };
  const state = { genesisHash: genesis.genesisHash, head, ...(await countsOf(db, utxoCount)) };
  checkTip(db, state);
  return state;
}

/**
 * A node of 0.3.0 that joins under rules version 4 stores the snapshot, and only then exits. It has counted and indexed
 * the rows of markers as coins.
 */
async function countsOf(db: LevelDatabase, utxoCount: number): Promise<Omit<StoredHead, "head">> {
  const stored = readRecord(db, KEYS.markerRows, CountRecord);
  if (stored !== undefined) return { utxoCount, markerRowCount: stored.count };
  let markerRowCount = 0;
  await eachBatch(db, MARKER_RANGE, (records) => {
    markerRowCount += records.filter(([key]) => isMarkerKey(key)).length;
  });
  return { utxoCount: utxoCount - markerRowCount, markerRowCount };
}
