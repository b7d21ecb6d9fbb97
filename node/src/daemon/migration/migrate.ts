// `timed migrate`: brings the data directory of a stopped node, or a backup, up to date
// (docs/guides/standalone/migrating.md). Only the chain database needs it. The sign state and the write-ahead log are never
// opened, so no failure here can make a validator sign twice.

import { chmodSync, constants, existsSync, lstatSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { formatGenesis } from "@timecoin/protocol/genesis";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { lockDataDir, requireDataDir } from "../../adapters/data-dir-lock.ts";
import { replaceDurably, systemDisk } from "../../adapters/disk.ts";
import { refuseIfHalted } from "../../adapters/halt-marker.ts";
import { type Found, inspectStore, migrateStore } from "../../adapters/level-store/migration.ts";
import { isMigrationUnfinished } from "../../adapters/level-store/rebuild.ts";
import { FORMAT_VERSION, MIGRATED_FORMAT_VERSION } from "../../adapters/level-store/records.ts";
import type { Log } from "../../ports.ts";
import { checkBackupFormat, checkDataFormats } from "../data-formats.ts";
import { type GenesisReadings, hashesOf, readGenesis } from "../genesis-file.ts";
import { chainDirectory, type OpenChain, openChain } from "../open-chain.ts";

/** @throws CodedError DATA_DIR_*, FORMAT_VERSION, NODE_HALTED, STORE_*. */
export async function migrateDataDir(dataDir: string, readings: GenesisReadings): Promise<Found> {
  requireDataDir(dataDir);
  return await migrateLocked(dataDir, readings);
}

/** A current backup is only read, so it may be on a read-only disk. @throws as migrateDataDir, and BACKUP_REFUSED. */
export async function migrateBackup(backup: string, readings: GenesisReadings): Promise<Found> {
  checkBackupFormat(backup);
  const directory = chainDirectory(backup);
  if (!isMigrationUnfinished(directory)) {
    if (!existsSync(directory))
      throw new CodedError("BACKUP_REFUSED", `${backup} holds no backup: found no ${directory}`);
    const view = mkdtempSync(join(tmpdir(), "timecoin-migrate-"));
    const found = await inspectStore(directory, view, hashesOf(readings));
    if (!wasMigrated(found)) return found;
  }
  return await migrateLocked(backup, readings);
}

async function migrateLocked(folder: string, readings: GenesisReadings): Promise<Found> {
  const lock = await lockDataDir(folder);
  try {
    checkDataFormats(folder);
    refuseIfHalted(folder);
    return await migrateStore(chainDirectory(folder), hashesOf(readings));
  } finally {
    await lock.release();
  }
}

/** Opens the chain, after a migration if it needs one and `store.migrate` allows it. The caller holds the lock. */
export async function openMigrated(config: NodeConfig, log: Log): Promise<OpenChain> {
  try {
    return await openChain(config);
  } catch (error) {
    const isOutdated = error instanceof CodedError && error.code === "STORE_VERSION";
    if (!isOutdated || !config.store.migrate) throw error;
  }
  log.info({}, "migrating the chain database");
  const hashes = hashesOf(readGenesis(config.genesisFile, config.genesisHash));
  const found = await migrateStore(chainDirectory(config.dataDir), hashes);
  log.info({}, describeMigration(config.dataDir, found));
  return await openChain(config);
}

export const wasMigrated = ({ format }: Found): boolean => format === MIGRATED_FORMAT_VERSION;

/** One line for the user. */
export function describeMigration(folder: string, found: Found): string {
  if (found.format === undefined) return `${folder} has no chain: nothing to migrate`;
  return wasMigrated(found)
    ? `${folder}: migrated from format ${found.format} to ${FORMAT_VERSION}`
    : `${folder} is current (format ${found.format}): nothing to migrate`;
}

/**
 * Writes the type into a genesis file that has none, if `found` shows that it has format 0. Returns a line for the
 * user, or undefined if the file needs no type. The migration has succeeded either way.
 */
export function nameGenesisFormat(
  path: string,
  { untyped }: GenesisReadings,
  { found, mayWrite }: { readonly found: Found; readonly mayWrite: boolean },
): string | undefined {
  const hash = found.genesisHash && toHex(found.genesisHash);
  if (untyped === undefined || hash !== toHex(untyped.genesisHash)) return undefined;
  const type = `"type": "${STORED_FORMATS.genesis0}"`;
  const refusal = mayWrite ? replaceOwnFile(path, formatGenesis(untyped.genesis)) : "as asked";
  return refusal === undefined
    ? `${path}: added ${type}. Give this file to new nodes`
    : `${path} is unchanged (${refusal}). A node without data needs ${type} in it, or --genesis-hash ${hash}`;
}

/** Returns the reason if it did not. A replacement would break a link, and change the owner of another user's file. */
function replaceOwnFile(path: string, text: string): string | undefined {
  try {
    const stats = lstatSync(path);
    if (!stats.isFile() || stats.nlink > 1) return "it is a link";
    if (stats.uid !== (process.geteuid?.() ?? stats.uid)) return "another user owns it";
    if ((stats.mode & constants.S_IWUSR) === 0) return "it is read-only";
    const create = (temporary: string): number => {
      const file = systemDisk.create(temporary);
      chmodSync(temporary, stats.mode);
      return file;
    };
    replaceDurably({ ...systemDisk, create }, path, new TextEncoder().encode(text));
    return undefined;
  } catch (error) {
    return reasonOf(error);
  }
}
