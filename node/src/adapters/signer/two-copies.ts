// A small file that holds its record twice, in separate disk blocks. An update writes and syncs the
// first copy, then the second. So after a power failure one copy is intact, and an intact first copy
// is never older than the second. A new file, or one that changes owner, is written in full: synced,
// renamed over the old one, and its directory synced.

import { concatBytes } from "@timecoin/protocol/codec/bytes";
import { CodedError, type Result, reasonOf } from "@timecoin/protocol/types/errors";
import {
  refuseOtherVersion,
  type StoredFormat,
  typeInJson,
} from "@timecoin/protocol/types/stored-formats";
import { type Disk, replaceDurably } from "../disk.ts";
import { MAX_STATE_BYTES } from "./sign-state.ts";

/** A whole block of the disk, so that no write touches both copies. */
const COPY_BYTES = MAX_STATE_BYTES;

/** A human-readable line, padded with spaces to the end of the block. */
function copyOf(line: Uint8Array): Uint8Array {
  const copy = new Uint8Array(COPY_BYTES).fill(" ".charCodeAt(0));
  copy.set(line);
  copy[COPY_BYTES - 1] = "\n".charCodeAt(0);
  return copy;
}

/**
 * Undefined if there is no file. A single unpadded copy is read too.
 * @throws CodedError SIGN_STATE_DAMAGED if neither copy is intact, FORMAT_VERSION, SIGN_DISK.
 */
export function readCopies<T>(
  path: string,
  disk: Disk,
  format: StoredFormat,
  decode: (copy: Uint8Array) => Result<T>,
): T | undefined {
  const bytes = onDisk(path, "read", () => disk.read(path));
  if (bytes === undefined) return undefined;
  const first = decode(bytes.subarray(0, COPY_BYTES));
  const decoded = first.ok ? first : decode(bytes.subarray(COPY_BYTES));
  if (decoded.ok) return decoded.value;
  // Another release changes the version in both copies. Damage leaves it in one.
  const text = new TextDecoder().decode(bytes);
  if (!text.includes(`"${format}"`))
    refuseOtherVersion(path, format, typeInJson(text.split("\n", 1).join()));
  throw new CodedError("SIGN_STATE_DAMAGED", `${path}: ${decoded.reason}`, { details: { path } });
}

/** A new file, durable when it returns. @throws CodedError SIGN_DISK. */
export function writeCopies(path: string, line: Uint8Array, disk: Disk): void {
  const twice = concatBytes(copyOf(line), copyOf(line));
  onDisk(path, "write", () => replaceDurably(disk, path, twice));
}

/**
 * Updates the file in place, because a new file per signature is many times slower
 * (docs/design/signing.md#disk-writes).
 * @throws CodedError SIGN_DISK.
 */
export function updateCopies(path: string, line: Uint8Array, disk: Disk): void {
  const copy = copyOf(line);
  onDisk(path, "write", () => {
    const file = disk.open(path);
    try {
      disk.write(file, copy, 0);
      disk.sync(file);
      disk.write(file, copy, COPY_BYTES);
      disk.sync(file);
    } finally {
      disk.close(file);
    }
  });
}

function onDisk<T>(path: string, what: string, action: () => T): T {
  try {
    return action();
  } catch (cause) {
    throw new CodedError("SIGN_DISK", `${path}: cannot ${what}: ${reasonOf(cause)}`, {
      cause,
      details: { path },
    });
  }
}
