// Native hash functions: SHA-256 for all ids, SHAKE128 for the state accumulator. Callers prepend their domain. Parts
// are concatenated without a separator, so every part but the last must have a fixed length.

import { hash } from "node:crypto";

const SHA256_BYTES = 32;

/** SHA-256 (FIPS 180-4) of the concatenated parts: 32 bytes. */
export const sha256 = (...parts: readonly Uint8Array[]): Uint8Array =>
  digestOf(sha256Text(Buffer.concat(parts)));

/**
 * SHA-256 as 32 characters, one for each byte. This form takes 1.0 µs; a Hash object and a Buffer both allocate outside
 * the heap, and take 4.6 µs (docs/adr/0036). For a digest that is not kept, it takes half the time of sha256.
 */
export const sha256Text = (input: Uint8Array): string => hash("sha256", input, "binary");

/** The bytes of what sha256Text returned. */
export function digestOf(text: string): Uint8Array {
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
