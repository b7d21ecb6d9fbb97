// The text form of a private key, as a key file or a Kubernetes Secret holds it. The operator and the daemon share this
// module. The file includes the public key, so a damaged or swapped seed is detected. No error quotes the text (a JSON
// parser's own message would). A string cannot be wiped, so read it only once, at startup.

import { fromHex, toHex } from "../codec/hex.ts";
import { fail, ok, type Result } from "../types/errors.ts";
import { plainJson } from "../types/pasted-spaces.ts";
import { STORED_FORMATS, whyOtherVersion } from "../types/stored-formats.ts";
import { type KeyPair, publicKeyOf, type Seed } from "./pure-keys.ts";

/** Version 1 is written without its number, because older nodes accept only this type. */
const KEY_FILE_TYPE = "timecoin/ed25519";

/** Twice the size of a pretty-printed key file. */
export const MAX_KEY_FILE_CHARACTERS = 512;

const FIELDS = ["publicKey", "seed", "type"];
const HEX_KEY = /^[0-9a-f]{64}$/;

/** The key file of `seed`: one JSON object with type, seed and public key, and a final newline. */
export function formatSeed(seed: Seed): string {
  const file = { type: KEY_FILE_TYPE, seed: toHex(seed), publicKey: toHex(publicKeyOf(seed)) };
  return `${JSON.stringify(file)}\n`;
}

/**
 * Parses a key file. `path` is used only in error messages.
 * @param derive publicKeyOf, or a faster equivalent.
 */
export function loadSeed(
  text: string,
  path: string,
  derive = publicKeyOf,
): Result<KeyPair, "KEY_FILE_DAMAGED"> {
  const damaged = (reason: string) => fail("KEY_FILE_DAMAGED", `${path}: ${reason}`);
  if (text.includes(STORED_FORMATS.wallet) || text.includes(STORED_FORMATS.wallet1)) {
    return damaged("it is a wallet file, and a plain key file is needed here");
  }
  if (text.includes(STORED_FORMATS.keyReference)) {
    return damaged("it refers to a key in a signer, and a plain key file is needed here");
  }
  if (text.length > MAX_KEY_FILE_CHARACTERS) {
    return damaged(`longer than ${MAX_KEY_FILE_CHARACTERS} characters, so it is not a key file`);
  }
  const file = parseObject(text);
  if (file === undefined) return damaged("not a JSON object");
  if (file.type !== KEY_FILE_TYPE && file.type !== STORED_FORMATS.key) {
    const otherVersion = whyOtherVersion(STORED_FORMATS.key, file.type);
    return damaged(otherVersion ?? `its type is not "${KEY_FILE_TYPE}"`);
  }
  if (Object.keys(file).toSorted().join() !== FIELDS.join()) {
    return damaged("it must hold type, seed and publicKey, and nothing else");
  }
  const { seed: seedHex, publicKey: publicKeyHex } = file;
  if (typeof seedHex !== "string" || !HEX_KEY.test(seedHex)) {
    return damaged("its seed is not 64 lowercase hex digits");
  }
  if (typeof publicKeyHex !== "string" || !HEX_KEY.test(publicKeyHex)) {
    return damaged("its publicKey is not 64 lowercase hex digits");
  }
  const seed = fromHex(seedHex);
  const publicKey = derive(seed);
  if (toHex(publicKey) !== publicKeyHex) {
    seed.fill(0);
    return damaged("its seed and publicKey do not belong together");
  }
  return ok({ seed, publicKey });
}

function parseObject(text: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(plainJson(text));
    const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
    return isObject ? (value as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}
