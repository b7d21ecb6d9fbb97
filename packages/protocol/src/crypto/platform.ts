// The hashes and buffers that Node has natively. In a build for browsers, the field `browser` of package.json puts
// platform-browser.ts in place of this file, so both export the same names.

import { hash } from "node:crypto";

const SHA256_BYTES = 32;

/**
 * SHA-256 as 32 characters, one for each byte. This form takes 1.0 µs; a Hash object and a Buffer both allocate outside
 * the heap, and take 4.6 µs (docs/design/performance.md#fast-paths). For a digest that is not kept, it takes half the
 * time of sha256.
 */
export const sha256Text = (input: Uint8Array): string => hash("sha256", input, "binary");

/** SHA-256 in lowercase hex. */
export const sha256Hex = (input: Uint8Array): string => hash("sha256", input, "hex");

/** The digests that share a buffer. A digest that is kept keeps the others in memory too. */
const SHARED_BYTES = 32 * SHA256_BYTES;
let shared: Buffer | undefined;
let sharedAt = 0;

/** The bytes of what sha256Hex returned, as a view: one object for the collector, where an array of its own is three. */
export function sharedDigestOf(hex: string): Uint8Array {
  if (shared === undefined || sharedAt === SHARED_BYTES)
    [shared, sharedAt] = [Buffer.alloc(SHARED_BYTES), 0];
  const digest = new Uint8Array(shared.buffer, sharedAt, SHA256_BYTES);
  sharedAt += shared.write(hex, sharedAt, SHA256_BYTES, "hex");
  return digest;
}

/** Fills `output` with SHAKE128 (FIPS 202) of `input`. */
export function shake128(output: Buffer, input: Uint8Array): Buffer {
  const options = { outputLength: output.length, outputEncoding: "binary" } as const;
  output.write(hash("shake128", input, options), "binary");
  return output;
}

/** Zero-filled, from Node's buffer pool. */
export function pooledBytes(sizeBytes: number): Uint8Array {
  const { buffer, byteOffset } = Buffer.allocUnsafe(sizeBytes);
  return new Uint8Array(buffer, byteOffset, sizeBytes).fill(0);
}

/** Like concatBytes, from Node's buffer pool. */
export const pooledConcat = (...parts: readonly Uint8Array[]): Uint8Array => Buffer.concat(parts);
