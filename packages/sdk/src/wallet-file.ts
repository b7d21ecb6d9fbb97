// The text of a wallet file (docs/reference/wallet-files.md): public keys in the clear, and the phrase encrypted with
// scrypt and AES-256-GCM. The first key signs the whole file. So damage shows without the passphrase, and nobody can add
// or swap an address and keep the first one. The cipher authenticates the public part too, which exposes a replaced first
// key. No error quotes the text. It needs Node.

import { createCipheriv, createDecipheriv, randomBytes, scryptSync } from "node:crypto";
import { DOMAINS } from "@timecoin/protocol/codec/domains";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { type KeyPair, signWithSeed, verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError, faultsOf, invariant } from "@timecoin/protocol/types/errors";
import {
  STORED_FORMATS,
  typeInJson,
  whyOtherVersion,
} from "@timecoin/protocol/types/stored-formats";
import * as z from "zod";
import { parseJson } from "./http-request.ts";
import { keysOfPhrase } from "./phrase.ts";
import { boundedArray } from "./rpc-client.ts";

/** A payment asks the node for the coins of each address. */
export const MAX_ADDRESSES = 1_000;

/** scrypt with N = 2^logN, r = 8 and p = 1 takes 2^logN KiB: 128 MiB for a new file, and 512 MiB at most. */
const LOG_N = { least: 10, usual: 17, most: 19 };
/** A phrase has at most 215 characters. It is padded, because its length says something about its words. */
const PHRASE_BYTES = 216;
const TAG_BYTES = 16;
const CIPHER = "aes-256-gcm";

const hex = (sizeBytes: number): z.ZodString =>
  z
    .string()
    .regex(new RegExp(`^[0-9a-f]{${2 * sizeBytes}}$`), `expected ${sizeBytes} bytes as hex`);

/** zod's own message would quote the unknown field. */
const NO_OTHER_FIELDS = { error: "expected an object with the fields of a wallet, and no others" };

const WalletSchema = z.strictObject(
  {
    type: z.literal(STORED_FORMATS.wallet),
    publicKeys: boundedArray(hex(32), MAX_ADDRESSES),
    scryptLogN: z.int().min(LOG_N.least).max(LOG_N.most),
    salt: hex(16),
    nonce: hex(12),
    encryptedPhrase: hex(PHRASE_BYTES + TAG_BYTES),
    signature: hex(64),
  },
  NO_OTHER_FIELDS,
);

export type WalletFile = z.output<typeof WalletSchema>;

/** The cipher's key, and how it was made of the passphrase. */
export interface Seal extends Pick<WalletFile, "scryptLogN" | "salt"> {
  readonly key: Uint8Array;
}

export interface OpenWallet {
  readonly phrase: string;
  readonly keys: readonly KeyPair[];
}

type Header = Omit<WalletFile, "encryptedPhrase" | "signature">;

const headerBytes = ({ type, scryptLogN, salt, nonce, publicKeys }: Header): Buffer =>
  Buffer.from([type, scryptLogN, salt, nonce, ...publicKeys].join(" "));

export const signedBytes = (file: Omit<WalletFile, "signature">): Uint8Array =>
  Buffer.concat([DOMAINS.walletFile, headerBytes(file), Buffer.from(` ${file.encryptedPhrase}`)]);

const damaged = (path: string, reason: string): CodedError =>
  new CodedError("WALLET_FILE_DAMAGED", `${path}: ${reason}`);

/** The slow step. */
export function sealOf(passphrase: string, { scryptLogN, salt }: Omit<Seal, "key">): Seal {
  const cost = { N: 2 ** scryptLogN, r: 8, p: 1, maxmem: 2 ** (scryptLogN + 11) };
  const key = scryptSync(passphrase.normalize("NFKC"), fromHex(salt), 32, cost);
  return { scryptLogN, salt, key };
}

export const newSeal = (passphrase: string, scryptLogN = LOG_N.usual): Seal =>
  sealOf(passphrase, { scryptLogN, salt: toHex(randomBytes(16)) });

export function formatWallet(
  { phrase, keys }: OpenWallet,
  { key, scryptLogN, salt }: Seal,
): string {
  invariant(keys[0] !== undefined && keys.length <= MAX_ADDRESSES, "a wallet has 1 to 1,000 keys");
  const publicKeys = keys.map(({ publicKey }) => toHex(publicKey));
  const nonce = toHex(randomBytes(12));
  const header = { type: STORED_FORMATS.wallet, publicKeys, scryptLogN, salt, nonce };
  const cipher = createCipheriv(CIPHER, key, fromHex(nonce)).setAAD(headerBytes(header));
  const parts = [cipher.update(phrase.padEnd(PHRASE_BYTES)), cipher.final(), cipher.getAuthTag()];
  const file = { ...header, encryptedPhrase: toHex(Buffer.concat(parts)) };
  const signature = toHex(signWithSeed(keys[0].seed, signedBytes(file)));
  return `${JSON.stringify({ ...file, signature }, undefined, 2)}\n`;
}

/** True also for a damaged wallet file, as long as either of its marks is left. */
export const looksLikeWallet = (text: string): boolean =>
  /timecoin\/wallet\/|"publicKeys"/.test(text);

/**
 * Checks all that needs no passphrase. `path` is used only in messages.
 * @throws CodedError WALLET_FILE_DAMAGED
 */
export function parseWallet(text: string, path: string): WalletFile {
  const otherVersion = whyOtherVersion(STORED_FORMATS.wallet, typeInJson(text));
  if (otherVersion !== undefined) throw damaged(path, otherVersion);
  const json = parseJson(text);
  if (json === undefined) throw damaged(path, "it is not JSON");
  const parsed = WalletSchema.safeParse(json);
  if (!parsed.success) throw damaged(path, faultsOf(parsed.error));
  const file = parsed.data;
  const [first] = file.publicKeys;
  if (first !== undefined && verifyPure(fromHex(file.signature), signedBytes(file), fromHex(first)))
    return file;
  throw damaged(path, "its content does not match its signature");
}

function decrypt(file: WalletFile, { key }: Seal, path: string): string {
  const bytes = fromHex(file.encryptedPhrase);
  const decipher = createDecipheriv(CIPHER, key, fromHex(file.nonce), { authTagLength: TAG_BYTES });
  decipher.setAAD(headerBytes(file)).setAuthTag(bytes.subarray(PHRASE_BYTES));
  const padded = decipher.update(bytes.subarray(0, PHRASE_BYTES));
  try {
    decipher.final();
  } catch {
    const reason = "the passphrase is wrong. If it is right, someone has replaced the addresses";
    throw new CodedError("PASSPHRASE_WRONG", `${path}: ${reason}`);
  }
  return padded.toString().trimEnd();
}

/** @throws CodedError PASSPHRASE_WRONG or WALLET_FILE_DAMAGED */
export function openWallet(file: WalletFile, seal: Seal, path: string): OpenWallet {
  const phrase = decrypt(file, seal, path);
  const keyAt = keysOfPhrase(phrase);
  const keys = file.publicKeys.map((publicKey, index) => {
    const key = keyAt(index);
    if (toHex(key.publicKey) === publicKey) return key;
    throw damaged(path, `address ${index} does not belong to its phrase`);
  });
  return { phrase, keys };
}
