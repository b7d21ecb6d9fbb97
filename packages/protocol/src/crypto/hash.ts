// Hash functions: SHA-256 for all ids, SHAKE128 for the state accumulator. Callers prepend their domain. Parts are
// concatenated without a separator, so every part but the last must have a fixed length.

import { pooledConcat, sha256Text } from "./platform.ts";

export { sha256Hex, sha256Text, shake128, sharedDigestOf } from "./platform.ts";

const SHA256_BYTES = 32;

/** SHA-256 (FIPS 180-4) of the concatenated parts: 32 bytes. */
export const sha256 = (...parts: readonly Uint8Array[]): Uint8Array =>
  digestOf(sha256Text(pooledConcat(...parts)));

/** The bytes of what sha256Text returned. */
export function digestOf(text: string): Uint8Array {
  const digest = new Uint8Array(SHA256_BYTES);
  for (let i = 0; i < SHA256_BYTES; i++) digest[i] = text.charCodeAt(i);
  return digest;
}
