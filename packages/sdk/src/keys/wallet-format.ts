// The text of a wallet file (docs/reference/wallet-files.md): public keys in the clear, and the phrase encrypted with
// scrypt and AES-256-GCM. The first key signs the whole file. So damage shows without the passphrase, and nobody can add
// or swap an address and keep the first one. The cipher authenticates the public part too, which exposes a replaced first
// key. No error quotes the text. The cipher itself is the platform's, and is not called here.

import { concatBytes, utf8ToBytes } from "@noble/hashes/utils.js";
import { DOMAINS } from "@timecoin/protocol/codec/domains";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { type KeyPair, verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError, faultsOf } from "@timecoin/protocol/types/errors";
import { plainJson } from "@timecoin/protocol/types/pasted-spaces";
import {
  STORED_FORMATS,
  typeInJson,
  whyOtherVersion,
} from "@timecoin/protocol/types/stored-formats";
import * as z from "zod";
import { parseJson } from "../client/http-request.ts";
import { boundedArray } from "../client/rpc-client.ts";
import { keysOfPhrase } from "./phrase.ts";

/** A payment asks the node for the coins of each address. The file stays below 8 MiB. */
export const MAX_ADDRESSES = 100_000;
/** Version 2 differs only in this limit. A smaller wallet keeps version 1, so that older releases open it. */
export const MAX_ADDRESSES_OF_VERSION_1 = 1_000;

/** scrypt with N = 2^logN, r = 8 and p = 1 takes 2^logN KiB: 128 MiB for a new file, and 512 MiB at most. */
export const LOG_N = { least: 10, usual: 17, most: 19 };
/** A phrase has at most 215 characters. It is padded, because its length says something about its words. */
export const PHRASE_BYTES = 216;
export const TAG_BYTES = 16;
export const CIPHER_KEY_BYTES = 32;

const hex = (sizeBytes: number): z.ZodString =>
  z
    .string()
    .regex(new RegExp(`^[0-9a-f]{${2 * sizeBytes}}$`), `expected ${sizeBytes} bytes as hex`);

/** zod's own message would quote the unknown field. */
const NO_OTHER_FIELDS = { error: "expected an object with the fields of a wallet, and no others" };

const WalletSchema = z.strictObject(
  {
    type: z.literal([STORED_FORMATS.wallet1, STORED_FORMATS.wallet]),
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

type Header = Omit<WalletFile, "encryptedPhrase" | "signature">;

/** The cipher's associated data. */
export const headerBytes = ({ type, scryptLogN, salt, nonce, publicKeys }: Header): Uint8Array =>
  utf8ToBytes([type, scryptLogN, salt, nonce, ...publicKeys].join(" "));

export const signedBytes = (file: Omit<WalletFile, "signature">): Uint8Array =>
  concatBytes(DOMAINS.walletFile, headerBytes(file), utf8ToBytes(` ${file.encryptedPhrase}`));

export const scryptCost = (logN: number): Readonly<Record<"N" | "r" | "p" | "maxmem", number>> => ({
  N: 2 ** logN,
  r: 8,
  p: 1,
  maxmem: 2 ** (logN + 11),
});

const damaged = (path: string, reason: string): CodedError =>
  new CodedError("WALLET_FILE_DAMAGED", `${path}: ${reason}`);

export const wrongPassphrase = (path: string): CodedError =>
  new CodedError(
    "PASSPHRASE_WRONG",
    `${path}: the passphrase is wrong. If it is right, someone has replaced the addresses`,
  );

/**
 * Checks all that needs no passphrase. `path` is used only in messages.
 * @throws CodedError WALLET_FILE_DAMAGED
 */
export function parseWallet(text: string, path: string): WalletFile {
  const type = typeInJson(text);
  const otherVersion = whyOtherVersion(STORED_FORMATS.wallet, type);
  if (otherVersion !== undefined && type !== STORED_FORMATS.wallet1)
    throw damaged(path, otherVersion);
  const json = parseJson(plainJson(text));
  if (json === undefined) throw damaged(path, "it is not JSON");
  const parsed = WalletSchema.safeParse(json);
  if (!parsed.success) throw damaged(path, faultsOf(parsed.error));
  const file = parsed.data;
  const [first] = file.publicKeys;
  if (first !== undefined && verifyPure(fromHex(file.signature), signedBytes(file), fromHex(first)))
    return file;
  throw damaged(path, "its content does not match its signature");
}

/** The keys of the file's addresses. @throws CodedError WALLET_FILE_DAMAGED */
export function keysOf(file: WalletFile, phrase: string, path: string): KeyPair[] {
  const keyAt = keysOfPhrase(phrase);
  return file.publicKeys.map((publicKey, index) => {
    const key = keyAt(index);
    if (toHex(key.publicKey) === publicKey) return key;
    throw damaged(path, `address ${index} does not belong to its phrase`);
  });
}
