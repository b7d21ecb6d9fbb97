// Hash functions: SHA-256 for all ids, SHAKE128 for the state accumulator. Callers prepend their domain. Parts are
// concatenated without a separator, so every part but the last must have a fixed length. Node computes them natively.
// A browser has no synchronous SHA-256, so it takes the one of @noble/hashes.

import { sha256 as sha256Pure } from "@noble/hashes/sha2.js";
import { fromHex, toHex } from "../codec/hex.ts";
import { invariant } from "../types/errors.ts";
import { pooledConcat } from "./pooled-bytes.ts";

const SHA256_BYTES = 32;

const nativeHash = globalThis.process?.getBuiltinModule?.("node:crypto").hash;

/** SHA-256 (FIPS 180-4) of the concatenated parts: 32 bytes. */
export const sha256 = (...parts: readonly Uint8Array[]): Uint8Array =>
  digestOf(sha256Text(pooledConcat(...parts)));

/**
 * SHA-256 as 32 characters, one for each byte. This form takes 1.0 µs; a Hash object and a Buffer both allocate outside
 * the heap, and take 4.6 µs (docs/design/performance.md#fast-paths). For a digest that is not kept, it takes half the
 * time of sha256.
 */
export const sha256Text = (input: Uint8Array): string =>
  nativeHash === undefined
    ? String.fromCharCode(...sha256Pure(input))
    : nativeHash("sha256", input, "binary");

/** The bytes of what sha256Text returned. */
export function digestOf(text: string): Uint8Array {
  const digest = new Uint8Array(SHA256_BYTES);
  for (let i = 0; i < SHA256_BYTES; i++) digest[i] = text.charCodeAt(i);
  return digest;
}

/** SHA-256 in lowercase hex. */
export const sha256Hex = (input: Uint8Array): string =>
  nativeHash === undefined ? toHex(sha256Pure(input)) : nativeHash("sha256", input, "hex");

/** The digests that share a buffer. A digest that is kept keeps the others in memory too. */
const SHARED_BYTES = 32 * SHA256_BYTES;
let shared: Buffer | undefined;
let sharedAt = 0;

/** The bytes of what sha256Hex returned, as a view: one object for the collector, where an array of its own is three. */
export function sharedDigestOf(hex: string): Uint8Array {
  if (nativeHash === undefined) return fromHex(hex);
  if (shared === undefined || sharedAt === SHARED_BYTES)
    [shared, sharedAt] = [Buffer.alloc(SHARED_BYTES), 0];
  const digest = new Uint8Array(shared.buffer, sharedAt, SHA256_BYTES);
  sharedAt += shared.write(hex, sharedAt, SHA256_BYTES, "hex");
  return digest;
}

/** Fills `output` with SHAKE128 (FIPS 202) of `input`. */
export function shake128(output: Buffer, input: Uint8Array): Buffer {
  invariant(nativeHash !== undefined, "the state accumulator runs in Node");
  const options = { outputLength: output.length, outputEncoding: "binary" } as const;
  output.write(nativeHash("shake128", input, options), "binary");
  return output;
}
