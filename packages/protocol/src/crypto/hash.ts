// Native hash functions: SHA-256 for all ids, SHAKE128 for the state accumulator. Callers prepend their domain. Parts
// are concatenated without a separator, so every part but the last must have a fixed length.

import { hash } from "node:crypto";

const SHA256_BYTES = 32;

/** SHA-256 (FIPS 180-4) of the concatenated parts: 32 bytes. */
export function sha256(...parts: readonly Uint8Array[]): Uint8Array {
  // A digest as a binary string takes 1.0 µs. A Hash object and a Buffer both allocate outside the heap, and take 4.6
  // µs (docs/adr/0036).
  const text = hash("sha256", Buffer.concat(parts), "binary");
  const digest = new Uint8Array(SHA256_BYTES);
  for (let i = 0; i < SHA256_BYTES; i++) digest[i] = text.charCodeAt(i);
  return digest;
}

/** Fills `output` with SHAKE128 (FIPS 202) of `input`. */
export function shake128(output: Buffer, input: Uint8Array): Buffer {
  const options = { outputLength: output.length, outputEncoding: "binary" } as const;
  output.write(hash("shake128", input, options), "binary");
  return output;
}
