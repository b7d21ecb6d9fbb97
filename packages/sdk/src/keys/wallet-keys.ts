// Opens a wallet file (wallet-format.ts) for an application, in Node or in a browser. The phrase is not returned.

import { scryptAsync } from "@noble/hashes/scrypt.js";
import { fromHex } from "@timecoin/protocol/codec/hex";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { checked } from "../arguments.ts";
import {
  CIPHER_KEY_BYTES,
  headerBytes,
  keysOf,
  parseWallet,
  scryptCost,
  type WalletFile,
  wrongPassphrase,
} from "./wallet-format.ts";

const NAME = "the wallet";
const CIPHER = "AES-GCM";

async function decrypt(file: WalletFile, passphrase: string): Promise<string> {
  const { subtle } = crypto as Partial<typeof crypto>;
  if (subtle === undefined)
    throw new CodedError("SDK_USAGE", "a page can open a wallet only on HTTPS or localhost");
  const cost = { ...scryptCost(file.scryptLogN), dkLen: CIPHER_KEY_BYTES };
  const bytes = await scryptAsync(passphrase.normalize("NFKC"), fromHex(file.salt), cost);
  const key = await subtle.importKey("raw", bytes, CIPHER, false, ["decrypt"]);
  // WebCrypto takes no bytes that may be shared, so these are copies.
  const [iv, additionalData] = [fromHex(file.nonce).slice(), headerBytes(file).slice()];
  const padded = await subtle
    .decrypt({ name: CIPHER, iv, additionalData }, key, fromHex(file.encryptedPhrase).slice())
    .catch(() => Promise.reject(wrongPassphrase(NAME)));
  return new TextDecoder().decode(padded).trimEnd();
}

/**
 * The keys in the text of a wallet file of time-cli, in the order of its addresses. It is slow, and takes 128 MiB.
 * @throws CodedError PASSPHRASE_WRONG, WALLET_FILE_DAMAGED or SDK_USAGE
 */
export async function keysFromWallet(text: string, passphrase: string): Promise<KeyPair[]> {
  const Text = z.string("expected the text of a wallet file").trim();
  const file = parseWallet(checked(NAME, Text, text), NAME);
  const secret = checked("the passphrase", z.string("expected a string").trim(), passphrase);
  return keysOf(file, await decrypt(file, secret), NAME);
}
