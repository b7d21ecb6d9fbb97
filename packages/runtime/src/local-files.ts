// File access for command-line tools: bounded reads of text files, and new files that never
// overwrite an existing one. Failures are CLI_FILE or CLI_FILE_EXISTS, with the path and reason.

import { closeSync, fsyncSync, openSync, rmSync, statSync, writeFileSync } from "node:fs";
import { loadSeed } from "@timecoin/protocol/crypto/key-file";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { readUpTo } from "./bounded-read.ts";

const MAX_TEXT_BYTES = 8 * 1024 * 1024;

/** The content of a key file, or a recovery phrase. */
const LIKE_SECRET = /^\s*\{|^\s*(\p{L}+\s+){11}/u;

/** Why a file cannot be read, without its path, which is in the message of a system error. */
export const reasonWithoutPath = (cause: unknown): string =>
  (cause as NodeJS.ErrnoException).code ?? reasonOf(cause);

function fileError(path: string, cause: unknown): CodedError {
  if (!LIKE_SECRET.test(path))
    return new CodedError("CLI_FILE", `${path}: ${reasonOf(cause)}`, { cause });
  const reason = `a file's content seems to be given in place of its path: ${reasonWithoutPath(cause)}`;
  return new CodedError("CLI_FILE", reason);
}

export const unreadableSecret = (option: string, cause: unknown): CodedError =>
  new CodedError("CLI_FILE", `the file of ${option} cannot be read: ${reasonWithoutPath(cause)}`);

/** Its error names the option, because a user may have given the secret in place of the path. */
export function readSecretFile(path: string, option: string, maxBytes = MAX_TEXT_BYTES): string {
  try {
    return decodeText(readUpTo(path, maxBytes));
  } catch (cause) {
    throw unreadableSecret(option, cause);
  }
}

/** The text of a file of at most 8 MiB. */
export function readText(path: string): string {
  try {
    return decodeText(readUpTo(path, MAX_TEXT_BYTES));
  } catch (cause) {
    throw fileError(path, cause);
  }
}

/** Writes a whole new file durably, or leaves none. An existing one is refused, whatever it is. */
export function writeNewFile(path: string, content: string | Uint8Array, mode: number): void {
  let file: number;
  try {
    file = openSync(path, "wx", mode);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === "EEXIST") {
      throw new CodedError("CLI_FILE_EXISTS", `${path} exists`);
    }
    throw fileError(path, cause);
  }
  try {
    writeFileSync(file, content);
    fsyncSync(file);
  } catch (cause) {
    rmSync(path, { force: true });
    throw fileError(path, cause);
  } finally {
    closeSync(file);
  }
}

/** The key pair of a key file. */
export const readKeyFile = (path: string): KeyPair => orThrow(loadSeed(readText(path), path));

/** A file's group and other permission bits; 0 if only its owner has access. */
export function foreignAccess(path: string): number {
  try {
    return statSync(path).mode & 0o077;
  } catch (cause) {
    throw fileError(path, cause);
  }
}
