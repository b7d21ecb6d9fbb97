// Reads a validator or node key file. No error message includes the file's contents.

import { loadSeed } from "@timecoin/protocol/crypto/key-file";
import { publicKeyOfNative } from "@timecoin/protocol/crypto/keys";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { type Disk, errorCodeOf, systemDisk } from "../disk.ts";

/**
 * The key pair in the file.
 * @throws CodedError KEY_FILE_UNREADABLE, or KEY_FILE_DAMAGED if it is not a key file.
 */
export function readSeedFile(path: string, disk: Disk = systemDisk): KeyPair {
  const bytes = readBytes(path, disk);
  const loaded = loadSeed(decodeText(bytes), path, publicKeyOfNative);
  bytes.fill(0);
  if (!loaded.ok) throw new CodedError(loaded.code, loaded.reason, { details: { path } });
  return loaded.value;
}

/** The public key in the file. The seed is wiped. */
export function readPublicKey(path: string): Uint8Array {
  const { publicKey, seed } = readSeedFile(path);
  seed.fill(0);
  return publicKey;
}

function readBytes(path: string, disk: Disk): Uint8Array {
  const failed = (reason: string, cause?: unknown) =>
    new CodedError("KEY_FILE_UNREADABLE", `${path}: ${reason}`, { cause, details: { path } });
  let bytes: Uint8Array | undefined;
  try {
    bytes = disk.read(path);
  } catch (error) {
    const why = errorCodeOf(error) || "not a regular file";
    throw failed(`cannot be read (${why})`, error);
  }
  if (bytes === undefined) throw failed("no such file");
  return bytes;
}
