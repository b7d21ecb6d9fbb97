// Wallet files on disk. A reader sees a whole file, old or new. A change reads and replaces the file under a lock, so two
// commands at once lose nothing. The lock is the new file itself, FILE.lock, which its rename releases.

import {
  closeSync,
  existsSync,
  fsyncSync,
  linkSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import { fromHex } from "@timecoin/protocol/codec/hex";
import { type AddressNetwork, addressOf } from "@timecoin/protocol/crypto/address";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError, invariant, reasonOf } from "@timecoin/protocol/types/errors";
import { readText, writeNewFile } from "@timecoin/runtime/local-files";
import { loadValidatorKey } from "@timecoin/runtime/signer/key-reference";
import type { PayingKey } from "@timecoin/sdk/keys/signer";
import {
  looksLikeWallet,
  type OpenWallet,
  openWallet,
  parseWallet,
  type Seal,
  sealOf,
  type WalletFile,
} from "@timecoin/sdk/keys/wallet-file";
import type { ValidatorKey } from "@timecoin/sdk/validators/validator-key";
import type { CliIo } from "./cli-io.ts";
import { type PassphraseOptions, readPassphrase } from "./secrets.ts";
import { type IdentityOptions, readStoredKey } from "./stored-key.ts";

const MODE = 0o600;
/** A lock is held for milliseconds, and a second longer for each 1,000 addresses. */
const LOCK_TRIES = 100;
const BETWEEN_TRIES_MS = 100;

const codeOf = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;

const fileError = (path: string, cause: unknown): CodedError =>
  cause instanceof CodedError
    ? cause
    : new CodedError("CLI_FILE", `${path}: ${reasonOf(cause)}`, { cause });

function syncDirectoryOf(path: string): void {
  // Windows cannot open a directory.
  if (process.platform === "win32") return;
  const directory = openSync(dirname(path), "r");
  try {
    fsyncSync(directory);
  } finally {
    closeSync(directory);
  }
}

async function lock(io: CliIo, path: string): Promise<number> {
  for (let tries = 0; tries < LOCK_TRIES; tries++) {
    try {
      return openSync(path, "wx", MODE);
    } catch (cause) {
      if (codeOf(cause) !== "EEXIST") throw cause;
    }
    await io.pause(BETWEEN_TRIES_MS);
  }
  throw new CodedError("WALLET_FILE_BUSY", `the lock file ${path} exists`);
}

/** Takes the lock, writes `textOf()` into it, and lets `publish` move it into place. */
async function writeLocked(
  io: CliIo,
  path: string,
  textOf: () => string,
  publish: (written: string, text: string) => void,
): Promise<void> {
  const lockPath = `${path}.lock`;
  const file = await lock(io, lockPath);
  try {
    let text: string;
    try {
      text = textOf();
      writeFileSync(file, text);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    publish(lockPath, text);
  } catch (error) {
    rmSync(lockPath, { force: true });
    throw error;
  }
  syncDirectoryOf(path);
}

/** Before anything is asked. The write itself checks again. */
export function refuseExisting(path: string): void {
  if (existsSync(path)) throw new CodedError("CLI_FILE_EXISTS", `${path} exists`);
}

/** @throws CodedError CLI_FILE_EXISTS, CLI_FILE or WALLET_FILE_BUSY */
export async function writeNewWallet(io: CliIo, path: string, text: string): Promise<void> {
  const publish = (written: string): void => {
    try {
      linkSync(written, path);
    } catch {
      // It exists, which this reports, or the file system has no hard links.
      writeNewFile(path, text, MODE);
    }
    rmSync(written);
  };
  await writeLocked(io, path, () => text, publish).catch((cause: unknown) => {
    throw fileError(path, cause);
  });
}

function readWallet(path: string): WalletFile {
  const text = readText(path);
  if (loadValidatorKey(text, path).ok)
    throw new CodedError(
      "CLI_USAGE",
      `${path} is a plain key file or a key reference: it has one address and no phrase`,
    );
  return parseWallet(text, path);
}

export interface Unlocked extends OpenWallet {
  readonly path: string;
  readonly seal: Seal;
}

export async function unlockWallet(
  io: CliIo,
  path: string,
  options: PassphraseOptions,
  file: WalletFile = readWallet(path),
): Promise<Unlocked> {
  const seal = sealOf(await readPassphrase(io, path, options), file);
  return { ...openWallet(file, seal, path), path, seal };
}

/** Replaces the file with what `change` makes of its newest content. A symbolic link stays one. */
export async function changeWallet(
  io: CliIo,
  { path, seal }: Unlocked,
  change: (wallet: OpenWallet) => string,
): Promise<void> {
  const textOf = (): string => {
    const file = readWallet(path);
    if (file.salt === seal.salt) return change(openWallet(file, seal, path));
    throw new CodedError("WALLET_FILE_BUSY", `${path} has got another passphrase meanwhile`);
  };
  try {
    const target = realpathSync(path);
    await writeLocked(io, target, textOf, (written) => renameSync(written, target));
  } catch (cause) {
    throw fileError(path, cause);
  }
}

export type UnlockedKey = KeyPair | ValidatorKey;

export interface OpenKeyring {
  readonly keys: readonly UnlockedKey[];
  /** Only a wallet file has one. */
  readonly phrase?: string;
}

/** The keys of a wallet file, or the one of a plain key file or a key reference. */
export interface Keyring {
  readonly publicKeys: readonly [Uint8Array, ...Uint8Array[]];
  /** Asks for the passphrase, if there is one. */
  unlock(io: CliIo, options: PassphraseOptions & IdentityOptions): Promise<OpenKeyring>;
}

export function wipeKeys(keys: readonly PayingKey[]): void {
  for (const key of keys) if ("seed" in key) key.seed.fill(0);
}

export function readKeyring(path: string): Keyring {
  const text = readText(path);
  if (!looksLikeWallet(text)) {
    const key = readStoredKey(path, text);
    return {
      publicKeys: [key.publicKey],
      unlock: (_io, options) => Promise.resolve({ keys: [key.open(options)] }),
    };
  }
  const file = parseWallet(text, path);
  const [first, ...others] = file.publicKeys.map((key) => fromHex(key));
  invariant(first !== undefined, "a wallet has a key");
  return {
    publicKeys: [first, ...others],
    unlock: (io, options) => unlockWallet(io, path, options, file),
  };
}

export const isAddress = (source: string): boolean =>
  /^TIME\w+$/.test(source.trim()) && !existsSync(source);

/** A source is an address, or a wallet or key file. */
export const addressesIn = (source: string, network: AddressNetwork): readonly string[] =>
  isAddress(source)
    ? [source.trim()]
    : readKeyring(source).publicKeys.map((publicKey) => addressOf(publicKey, network));
