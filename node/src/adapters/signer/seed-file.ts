// Reads a validator or node key file, or a key reference. No error message includes the file's contents.

import { openSigningKey, publicKeyOfNative, type SigningKey } from "@timecoin/protocol/crypto/keys";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError, InvariantError } from "@timecoin/protocol/types/errors";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { type KeyReference, loadValidatorKey } from "@timecoin/runtime/signer/key-reference";
import { type Disk, errorCodeOf, systemDisk } from "../disk.ts";

/**
 * The key pair in the file.
 * @throws CodedError KEY_FILE_UNREADABLE, KEY_FILE_DAMAGED if it is not a key file, KEY_IN_SIGNER.
 */
export function readSeedFile(path: string, disk: Disk = systemDisk): KeyPair {
  const key = readKey(path, disk);
  if ("seed" in key) return key;
  const reason = `${path} refers to a key in a signer, and the key itself is needed here`;
  throw new CodedError("KEY_IN_SIGNER", reason, {
    details: { path },
    action: "Name the file that holds the key.",
  });
}

/** The public key of a key file or a key reference. */
export const readPublicKey = (path: string): Uint8Array => readPublicPart(path).publicKey;

/** Undefined if the file holds the key itself. */
export function readKeyReference(path: string): KeyReference | undefined {
  const key = readPublicPart(path);
  return "signer" in key ? key : undefined;
}

/** For a guard. If a signer holds the key, each request to the guard must bring its signature. */
export function openValidatorKey(path: string, disk: Disk = systemDisk): SigningKey {
  const key = readKey(path, disk);
  if ("seed" in key) return openSigningKey(key.seed);
  const sign = (): never => {
    throw new InvariantError("the signature of a key in a signer is fetched first");
  };
  return { publicKey: key.publicKey, sign, destroy: () => undefined };
}

function readPublicPart(path: string): Pick<KeyPair, "publicKey"> | KeyReference {
  const key = readKey(path, systemDisk);
  if ("seed" in key) key.seed.fill(0);
  return key;
}

function readKey(path: string, disk: Disk): KeyPair | KeyReference {
  const bytes = readBytes(path, disk);
  const loaded = loadValidatorKey(decodeText(bytes), path, publicKeyOfNative);
  bytes.fill(0);
  if (!loaded.ok) throw new CodedError(loaded.code, loaded.reason, { details: { path } });
  return loaded.value;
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
