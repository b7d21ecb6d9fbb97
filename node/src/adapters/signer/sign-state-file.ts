// Reads and writes the sign state file. It holds the state twice, in separate disk blocks. Each
// signature writes and syncs the first copy, then the second. So after a power failure one copy is
// intact, and an intact first copy is never older than the second. A new file, or one that changes
// owner, is written in full: synced, renamed over the old one, and its directory synced.

import { join } from "node:path";
import { concatBytes, equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import {
  refuseOtherVersion,
  STORED_FORMATS,
  typeInJson,
} from "@timecoin/protocol/types/stored-formats";
import { type Disk, replaceDurably } from "../disk.ts";
import { decodeSignState, encodeSignState, MAX_STATE_BYTES, type SignState } from "./sign-state.ts";

/** Whose signatures a state is about, and for which chain. */
export type Owner = Pick<SignState, "genesisHash" | "publicKey">;

export const sameOwner = (a: Owner, b: Owner): boolean =>
  equalBytes(a.genesisHash, b.genesisHash) && equalBytes(a.publicKey, b.publicKey);

/** The path of the sign state in a data directory. */
export const signStatePath = (dataDir: string): string => join(dataDir, "sign-state");

/** A whole block of the disk, so that no write touches both copies. */
const COPY_BYTES = MAX_STATE_BYTES;

/** A human-readable line, padded with spaces to the end of the block. */
function copyOf(state: SignState): Uint8Array {
  const copy = new Uint8Array(COPY_BYTES).fill(" ".charCodeAt(0));
  copy.set(encodeSignState(state));
  copy[COPY_BYTES - 1] = "\n".charCodeAt(0);
  return copy;
}

/**
 * Undefined if there is no file. Version 0.1 wrote a single unpadded copy.
 * @throws CodedError SIGN_STATE_DAMAGED if neither copy is intact, FORMAT_VERSION, SIGN_DISK.
 */
export function readSignState(path: string, disk: Disk): SignState | undefined {
  const bytes = onDisk(path, "read", () => disk.read(path));
  if (bytes === undefined) return undefined;
  const first = decodeSignState(bytes.subarray(0, COPY_BYTES));
  const decoded = first.ok ? first : decodeSignState(bytes.subarray(COPY_BYTES));
  if (decoded.ok) return decoded.value;
  // Another release changes the version in both copies. Damage leaves it in one.
  const text = new TextDecoder().decode(bytes);
  if (!text.includes(`"${STORED_FORMATS.signState}"`))
    refuseOtherVersion(path, STORED_FORMATS.signState, typeInJson(text.split("\n", 1).join()));
  throw new CodedError("SIGN_STATE_DAMAGED", `${path}: ${decoded.reason}`, { details: { path } });
}

/** A new file, durable when it returns. @throws CodedError SIGN_DISK. */
export function writeSignState(path: string, state: SignState, disk: Disk): void {
  const twice = concatBytes(copyOf(state), copyOf(state));
  onDisk(path, "write", () => replaceDurably(disk, path, twice));
}

/**
 * Updates the file in place, because a new file per signature is many times slower (docs/adr/0031).
 * @throws CodedError SIGN_DISK.
 */
export function updateSignState(path: string, state: SignState, disk: Disk): void {
  const copy = copyOf(state);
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

/** Where a state is set aside while the main file belongs to another genesis or key. */
export function asidePath(path: string, { genesisHash, publicKey }: Owner): string {
  return `${path}.${toHex(genesisHash.subarray(0, 4))}-${toHex(publicKey.subarray(0, 4))}`;
}

/** Copies rather than renames, so that the main file always exists. */
export function keepAside(path: string, state: SignState, disk: Disk): void {
  writeSignState(asidePath(path, state), state, disk);
}

/**
 * The error for a key that must have a state: the chain data has its signature, or another key's
 * state is here.
 */
export function signStateMissing(
  path: string,
  ofOtherKey: boolean,
  seenHeight: Height,
): CodedError {
  const what = ofOtherKey ? "the sign state belongs to another key" : "there is no sign state";
  const trace =
    seenHeight === 0
      ? ""
      : `; the chain data shows a signature of this key at height ${seenHeight}`;
  return new CodedError("SIGN_STATE_MISSING", `${path}: ${what}${trace}`, {
    details: { path, height: seenHeight },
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
