// The node's sign state files: the main one, and those that are set aside.

import { join } from "node:path";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import type { Disk } from "../disk.ts";
import { decodeSignState, encodeSignState, type SignState } from "./sign-state.ts";
import { readCopies, updateCopies, writeCopies } from "./two-copies.ts";

/** Whose signatures a state is about, and for which chain. */
export type Owner = Pick<SignState, "genesisHash" | "publicKey">;

export const sameOwner = (a: Owner, b: Owner): boolean =>
  equalBytes(a.genesisHash, b.genesisHash) && equalBytes(a.publicKey, b.publicKey);

/** The path of the sign state in a data directory. */
export const signStatePath = (dataDir: string): string => join(dataDir, "sign-state");

/**
 * Undefined if there is no file. Version 0.1 wrote a single unpadded copy.
 * @throws CodedError SIGN_STATE_DAMAGED, FORMAT_VERSION, SIGN_DISK.
 */
export const readSignState = (path: string, disk: Disk): SignState | undefined =>
  readCopies(path, disk, STORED_FORMATS.signState, decodeSignState);

/** A new file, durable when it returns. @throws CodedError SIGN_DISK. */
export const writeSignState = (path: string, state: SignState, disk: Disk): void =>
  writeCopies(path, encodeSignState(state), disk);

/** In place, and durable when it returns. @throws CodedError SIGN_DISK. */
export const updateSignState = (path: string, state: SignState, disk: Disk): void =>
  updateCopies(path, encodeSignState(state), disk);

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
