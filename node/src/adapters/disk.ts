// The synchronous file operations that durability depends on, behind an interface, so that the
// write-ahead log and the sign state can be tested on a disk that crashes after any of them. Data
// is durable only after sync(), and a new name only after syncDirectory().

import {
  closeSync,
  constants,
  fdatasyncSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readFileSync,
  renameSync,
  statSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";

/** A file descriptor, real or in memory. */
export type FileNumber = number;

export interface Disk {
  /** The whole file, or undefined if it does not exist. Devices and pipes are refused. */
  read(path: string): Uint8Array | undefined;
  /** Creates or truncates the file, with owner-only access. */
  create(path: string): FileNumber;
  /** Opens an existing file for writing. */
  open(path: string): FileNumber;
  /** Writes all of `bytes`. */
  write(file: FileNumber, bytes: Uint8Array, position: number): void;
  truncate(file: FileNumber, sizeBytes: number): void;
  /** Contents and size are durable when it returns. */
  sync(file: FileNumber): void;
  close(file: FileNumber): void;
  rename(from: string, to: string): void;
  /** Names made, renamed and removed in the directory are durable when it returns. */
  syncDirectory(path: string): void;
}

const OWNER_ONLY = 0o600;

export const systemDisk: Disk = {
  read(path) {
    try {
      // A plain view: Buffer's own slice() would share memory where Uint8Array's copies.
      if (!statSync(path).isFile()) throw new Error(`${path} is not a regular file`);
      const bytes = readFileSync(path);
      return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
    } catch (error) {
      if (errorCodeOf(error) === "ENOENT") return undefined;
      throw error;
    }
  },
  create: (path) => openSync(path, "w", OWNER_ONLY),
  open: (path) => openSync(path, "r+"),
  write(file, bytes, position) {
    for (let written = 0; written < bytes.length;) {
      written += writeSync(file, bytes, written, bytes.length - written, position + written);
    }
  },
  truncate: (file, sizeBytes) => ftruncateSync(file, sizeBytes),
  sync: (file) => fdatasyncSync(file),
  close: (file) => closeSync(file),
  rename: (from, to) => renameSync(from, to),
  syncDirectory(path) {
    const directory = openSync(path, constants.O_RDONLY | constants.O_DIRECTORY);
    try {
      fsyncSync(directory);
    } finally {
      closeSync(directory);
    }
  },
};

/** Atomically and durably replaces the file at `path`. */
export function replaceDurably(disk: Disk, path: string, bytes: Uint8Array): void {
  const temporary = `${path}.new`;
  const file = disk.create(temporary);
  try {
    disk.write(file, bytes, 0);
    disk.sync(file);
  } finally {
    disk.close(file);
  }
  disk.rename(temporary, path);
  disk.syncDirectory(dirname(path));
}

/** The system's code of an error (ENOENT, ENOSPC, ...), or "". */
export function errorCodeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}

/** Whether the device is full or the quota is exceeded. */
export const isDiskFull = (error: unknown): boolean =>
  ["ENOSPC", "EDQUOT"].includes(errorCodeOf(error));
