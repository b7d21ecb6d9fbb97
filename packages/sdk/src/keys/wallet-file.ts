// Writes and opens a wallet file (wallet-format.ts) with the cipher and the scrypt of Node.

import { createCipheriv, createDecipheriv, randomBytes, scryptSync } from "node:crypto";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { type KeyPair, signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import { invariant } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import {
  CIPHER_KEY_BYTES,
  headerBytes,
  keysOf,
  LOG_N,
  MAX_ADDRESSES,
  MAX_ADDRESSES_OF_VERSION_1,
  PHRASE_BYTES,
  scryptCost,
  signedBytes,
  TAG_BYTES,
  type WalletFile,
  wrongPassphrase,
} from "./wallet-format.ts";

export { MAX_ADDRESSES, parseWallet, signedBytes, type WalletFile } from "./wallet-format.ts";

const CIPHER = "aes-256-gcm";

/** The cipher's key, and how it was made of the passphrase. */
export interface Seal extends Pick<WalletFile, "scryptLogN" | "salt"> {
  readonly key: Uint8Array;
}

export interface OpenWallet {
  readonly phrase: string;
  readonly keys: readonly KeyPair[];
}

/** The slow step. */
export function sealOf(passphrase: string, { scryptLogN, salt }: Omit<Seal, "key">): Seal {
  const cost = scryptCost(scryptLogN);
  const key = scryptSync(passphrase.normalize("NFKC"), fromHex(salt), CIPHER_KEY_BYTES, cost);
  return { scryptLogN, salt, key };
}

export const newSeal = (passphrase: string, scryptLogN = LOG_N.usual): Seal =>
  sealOf(passphrase, { scryptLogN, salt: toHex(randomBytes(16)) });

export function formatWallet(
  { phrase, keys }: OpenWallet,
  { key, scryptLogN, salt }: Seal,
): string {
  invariant(
    keys[0] !== undefined && keys.length <= MAX_ADDRESSES,
    "a wallet has 1 to 100,000 keys",
  );
  const publicKeys = keys.map(({ publicKey }) => toHex(publicKey));
  const nonce = toHex(randomBytes(12));
  const type =
    keys.length > MAX_ADDRESSES_OF_VERSION_1 ? STORED_FORMATS.wallet : STORED_FORMATS.wallet1;
  const header = { type, publicKeys, scryptLogN, salt, nonce };
  const cipher = createCipheriv(CIPHER, key, fromHex(nonce)).setAAD(headerBytes(header));
  const parts = [cipher.update(phrase.padEnd(PHRASE_BYTES)), cipher.final(), cipher.getAuthTag()];
  const file = { ...header, encryptedPhrase: toHex(Buffer.concat(parts)) };
  const signature = toHex(signWithSeed(keys[0].seed, signedBytes(file)));
  return `${JSON.stringify({ ...file, signature }, undefined, 2)}\n`;
}

/** True also for a damaged wallet file, as long as either of its marks is left. */
export const looksLikeWallet = (text: string): boolean =>
  /timecoin\/wallet\/|"publicKeys"/.test(text);

function decrypt(file: WalletFile, { key }: Seal, path: string): string {
  const bytes = fromHex(file.encryptedPhrase);
  const decipher = createDecipheriv(CIPHER, key, fromHex(file.nonce), { authTagLength: TAG_BYTES });
  decipher.setAAD(headerBytes(file)).setAuthTag(bytes.subarray(PHRASE_BYTES));
  const padded = decipher.update(bytes.subarray(0, PHRASE_BYTES));
  try {
    decipher.final();
  } catch {
    throw wrongPassphrase(path);
  }
  return padded.toString().trimEnd();
}

/** @throws CodedError PASSPHRASE_WRONG or WALLET_FILE_DAMAGED */
export function openWallet(file: WalletFile, seal: Seal, path: string): OpenWallet {
  const phrase = decrypt(file, seal, path);
  return { phrase, keys: keysOf(file, phrase, path) };
}
