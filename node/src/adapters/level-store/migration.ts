// Brings a chain database of a released format up to date (docs/guides/standalone/migrating.md). The original is read through
// a view, so none of its bytes change. A copy is written beside it and audited, and only then takes its name.
//
// A kill leaves the original under its own name or as "….format-2". While that name exists no store opens, because a
// missing database would be created empty. The next migration then starts again, or only cleans up.

import { existsSync, mkdirSync, readdirSync, rmSync, statfsSync, statSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { CodedError } from "@timecoin/protocol/types/errors";
import { systemDisk } from "../disk.ts";
import { storeError } from "./errors.ts";
import { linkOrCopy } from "./file-copies.ts";
import { readHeadOfFormat2 } from "./format-2.ts";
import { checkFiles, checkGenesis, openLevelStore, refuseOtherFormat } from "./open.ts";
import { type LevelDatabase, openDatabase, readRecord } from "./reads.ts";
import { copyReadable, moveTo, originalName, realDirectory } from "./rebuild.ts";
import { corrupt, GenesisRecord, KEYS, MIGRATED_FORMAT_VERSION, VersionRecord } from "./records.ts";

/** The copy is a little larger than the original, and its compactions need space too. */
const SPACE_FACTOR = 2;

const copyName = (directory: string): string => `${directory}.migrating`;
/** Whatever has this name can be deleted. */
const scratchName = (directory: string): string => `${directory}.migrating-scratch`;

const remove = (path: string): void => rmSync(path, { recursive: true, force: true });

export interface Found {
  /** The format before the migration. Undefined if there is no database. */
  readonly format: number | undefined;
  readonly genesisHash: Uint8Array | undefined;
}

/**
 * Reads the format and genesis hash of the closed database in `directory`, through a view in `scratch`.
 * @throws CodedError STORE_*, also if no release has written that format, or if the hash is none of `hashes`.
 */
export function inspectStore(
  directory: string,
  scratch: string,
  hashes: readonly Uint8Array[],
): Promise<Found> {
  return withView(directory, scratch, (db) => Promise.resolve(inspect(db, directory, hashes)));
}

function inspect(db: LevelDatabase, directory: string, hashes: readonly Uint8Array[]): Found {
  const format = readRecord(db, KEYS.version, VersionRecord)?.version;
  if (format !== undefined && format !== MIGRATED_FORMAT_VERSION)
    refuseOtherFormat(directory, format);
  const genesisHash = readRecord(db, KEYS.genesis, GenesisRecord)?.genesisHash;
  if (genesisHash !== undefined && format === undefined)
    throw corrupt("the format version is missing");
  if (genesisHash !== undefined) checkGenesis(directory, genesisHash, hashes);
  return { format, genesisHash };
}

async function withView<T>(
  directory: string,
  view: string,
  read: (db: LevelDatabase) => Promise<T>,
): Promise<T> {
  let db: LevelDatabase | undefined;
  try {
    checkFiles(directory);
    mkdirSync(view, { recursive: true });
    for (const entry of readdirSync(directory, { withFileTypes: true }))
      if (!entry.isDirectory()) linkOrCopy(join(directory, entry.name), join(view, entry.name));
    db = await openDatabase(view);
    return await read(db);
  } catch (error) {
    throw storeError(error, directory);
  } finally {
    await db?.close();
    remove(view);
  }
}

/**
 * Does nothing to a database that is current. The caller holds the lock of the directory around it.
 * @throws as inspectStore.
 */
export async function migrateStore(given: string, hashes: readonly Uint8Array[]): Promise<Found> {
  try {
    const directory = realDirectory(given);
    recover(directory);
    if (!existsSync(directory)) return { format: undefined, genesisHash: undefined };
    const found = await inspectStore(directory, scratchName(directory), hashes);
    if (found.format !== MIGRATED_FORMAT_VERSION) return found;
    checkSpace(directory);
    await writeAuditedCopy(directory, found);
    moveTo(directory, originalName(directory));
    moveTo(copyName(directory), directory);
    recover(directory);
    return found;
  } catch (error) {
    throw storeError(error, given);
  }
}

/** Leaves one database, under its own name: the copy if it has replaced the original, and otherwise the original. */
function recover(directory: string): void {
  const [original, copy, scratch] = [
    originalName(directory),
    copyName(directory),
    scratchName(directory),
  ];
  remove(scratch);
  if (existsSync(original) && !existsSync(directory)) moveTo(original, directory);
  if (existsSync(original) && existsSync(copy))
    throw new CodedError(
      "STORE_VERSION",
      `an interrupted migration left the chain in ${original}, and an earlier release has since created ${directory}. Move ${directory} away, and run \`timed migrate\` again`,
    );
  if (existsSync(original)) moveTo(original, scratch);
  remove(scratch);
  remove(copy);
}

function checkSpace(directory: string): void {
  const sizes = readdirSync(directory).map((file) => statSync(join(directory, file)).size);
  const neededBytes = SPACE_FACTOR * sizes.reduce((sum, size) => sum + size, 0);
  const { bavail, bsize } = statfsSync(directory);
  if (bavail * bsize >= neededBytes) return;
  throw new CodedError(
    "STORE_DISK_FULL",
    `chain database ${directory}: the migration needs ${neededBytes} free bytes, and the disk has ${bavail * bsize}`,
  );
}

/** A failed copy is removed. */
async function writeAuditedCopy(directory: string, { genesisHash }: Found): Promise<void> {
  const path = copyName(directory);
  try {
    await withView(directory, scratchName(directory), async (db) => {
      const stored = await readHeadOfFormat2(db);
      if ((stored === undefined) !== (genesisHash === undefined))
        throw corrupt("genesis or head is missing");
      const copy = await openDatabase(path);
      try {
        if (stored !== undefined && genesisHash !== undefined)
          await copyReadable(db, copy, { ...stored, genesisHash, base: 1 });
      } finally {
        await copy.close();
      }
    });
    // A block that could not be read is missing in the copy, which the audit refuses.
    const store = await openLevelStore({ directory: path, audit: "full", refusesDamage: true });
    await promisify(store.close.bind(store))();
    systemDisk.syncDirectory(path);
  } catch (error) {
    remove(path);
    throw error;
  }
}
