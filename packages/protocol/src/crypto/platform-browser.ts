// platform.ts for a browser, which has no synchronous SHA-256 and no buffer pool.

import { sha256 } from "@noble/hashes/sha2.js";
import { toHex } from "../codec/hex.ts";

export { concatBytes as pooledConcat } from "../codec/bytes.ts";
export { fromHex as sharedDigestOf } from "../codec/hex.ts";

export const sha256Text = (input: Uint8Array): string => String.fromCharCode(...sha256(input));

export const sha256Hex = (input: Uint8Array): string => toHex(sha256(input));

export const pooledBytes = (sizeBytes: number): Uint8Array => new Uint8Array(sizeBytes);

export function shake128(): never {
  throw new Error("the state accumulator runs only in Node");
}
