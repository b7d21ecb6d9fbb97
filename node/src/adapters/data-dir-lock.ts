// Allows one process per data directory, using LevelDB's lock on an empty database inside it. The
// kernel holds that lock (fcntl), so it works across containers that share the volume, and is
// released however the holder dies. A PID file could do neither. The holder also writes its PID and
// host, only for the error message of a second process.
//
// Opening a database writes to it. So on a full disk the database is made on another one, and only its lock file stays
// in the data directory.

import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { CodedError } from "@timecoin/protocol/types/errors";
import { readPlainFile } from "@timecoin/runtime/bounded-read";
import { ClassicLevel } from "classic-level";
import * as z from "zod";
import { errorCodeOf, isDiskFull } from "./disk.ts";
import { isCausedByFullDisk, namingFullDisk } from "./disk-full.ts";

export interface DataDirLock {
  /** Releases the lock. Calling it again does nothing. */
  release(): Promise<void>;
}

const LOCK_DIRECTORY = "lock";
/** LevelDB's name for the file that it locks. */
const LOCK_FILE = "LOCK";
/** Writable in a container with a read-only root, too. */
const MEMORY_DIRECTORY = "/dev/shm";
const HOLDER_FILE = "lock-holder.json";
const MAX_HOLDER_BYTES = 4096;
const HolderSchema = z.object({
  pid: z.int(),
  host: z.string().max(255),
  since: z.string().max(40),
});

/**
 * Locks `dataDir`, creating it if necessary.
 * @throws CodedError DATA_DIR_LOCKED (names the holder), DATA_DIR_LOCK_DAMAGED, DATA_DIR_UNUSABLE,
 * STORE_DISK_FULL.
 */
export async function lockDataDir(dataDir: string): Promise<DataDirLock> {
  const unusable = (cause: unknown) =>
    namingFullDisk(
      new CodedError("DATA_DIR_UNUSABLE", `data directory ${dataDir}: ${reasonOf(cause)}`, {
        cause,
        details: { path: dataDir },
      }),
    );
  let database: ClassicLevel;
  try {
    mkdirSync(dataDir, { recursive: true, mode: 0o700 });
    database = await openLock(join(dataDir, LOCK_DIRECTORY));
  } catch (error) {
    if (isLocked(error)) throw lockedError(dataDir);
    throw isDamaged(error) ? damagedError(dataDir, error) : unusable(error);
  }
  try {
    const holder = { pid: process.pid, host: hostname(), since: new Date().toISOString() };
    writeFileSync(join(dataDir, HOLDER_FILE), `${JSON.stringify(holder)}\n`);
  } catch (error) {
    if (!isDiskFull(error)) {
      await database.close();
      throw unusable(error);
    }
  }
  return { release: () => database.close() };
}

async function openEmpty(directory: string): Promise<ClassicLevel> {
  const database = new ClassicLevel(directory, { writeBufferSize: 64 * 1024 });
  await database.open();
  return database;
}

async function openLock(directory: string): Promise<ClassicLevel> {
  try {
    return await openEmpty(directory);
  } catch (error) {
    if (!isCausedByFullDisk(error)) throw error;
    for (const parent of [MEMORY_DIRECTORY, tmpdir()]) {
      try {
        return await openElsewhere(directory, parent);
      } catch (other) {
        if (isLocked(other)) throw other;
      }
    }
    throw error;
  }
}

/** Locks the same file through a link, from a database in `parent`. The lock outlives that database's files. */
async function openElsewhere(directory: string, parent: string): Promise<ClassicLevel> {
  const scratch = mkdtempSync(join(parent, "timecoin-lock-"));
  try {
    symlinkSync(resolve(directory, LOCK_FILE), join(scratch, LOCK_FILE));
    return await openEmpty(scratch);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Includes the database's cause: "failed to open" alone does not reveal a full disk. */
function reasonOf(cause: unknown): string {
  if (!(cause instanceof Error)) return String(cause);
  return cause.cause instanceof Error ? `${cause.message}: ${cause.cause.message}` : cause.message;
}

function isLocked(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return errorCodeOf(error) === "LEVEL_LOCKED" || errorCodeOf(error.cause) === "LEVEL_LOCKED";
}

/** Corruption of the lock database itself, as opposed to a held lock or an unusable directory. */
const isDamaged = (error: unknown): boolean =>
  error instanceof Error && errorCodeOf(error.cause) === "LEVEL_CORRUPTION";

function damagedError(dataDir: string, cause: unknown): CodedError {
  const path = join(dataDir, LOCK_DIRECTORY);
  const reason = cause instanceof Error && cause.cause instanceof Error ? cause.cause.message : "";
  return new CodedError("DATA_DIR_LOCK_DAMAGED", `${path} is damaged: ${reason}`, { cause });
}

export const isDataDir = (path: string): boolean => existsSync(join(path, LOCK_DIRECTORY));

/** @throws CodedError DATA_DIR_MISSING if no node has used the directory. */
export function requireDataDir(dataDir: string): void {
  const refused = (reason: string): CodedError =>
    new CodedError("DATA_DIR_MISSING", `${dataDir} ${reason}`, { details: { path: dataDir } });
  if (!existsSync(dataDir)) throw refused("does not exist");
  if (!isDataDir(dataDir)) throw refused("is not a node's data directory");
}

function lockedError(dataDir: string): CodedError {
  const holder = readHolder(dataDir);
  const who =
    holder === undefined
      ? "another process"
      : `process ${holder.pid} on ${holder.host} (since ${holder.since})`;
  return new CodedError("DATA_DIR_LOCKED", `data directory ${dataDir} is in use by ${who}`, {
    details: { path: dataDir, ...(holder === undefined ? {} : { pid: holder.pid }) },
  });
}

/** The recorded lock holder; undefined if the file is missing or invalid. */
function readHolder(dataDir: string): z.output<typeof HolderSchema> | undefined {
  try {
    const text = readPlainFile(join(dataDir, HOLDER_FILE), MAX_HOLDER_BYTES).toString("utf8");
    return HolderSchema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}
