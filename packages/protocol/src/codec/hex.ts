// Converts between bytes and hex, in Node and in browsers. Hashes are shown, logged and used as map keys in lowercase.

import { CodedError } from "../types/errors.ts";

/** The characters 0 to f. */
const DIGITS = Array.from("0123456789abcdef", (digit) => digit.charCodeAt(0));
/** The stack limits the number of arguments of a call. */
const CHUNK_BYTES = 4_096;

/** Reused, because the array is six times as large as the text of a hash. */
const HASH_BYTES = 32;
const hashCodes: number[] = Array(2 * HASH_BYTES).fill(0);

/**
 * Lowercase hex of `bytes`, as a flat string. V8 keeps a string built with `+=` as a tree of its pieces until it is
 * read. That takes ten times the memory (6 MB in a daemon at height 800) and three times as long.
 */
export function toHex(bytes: Uint8Array): string {
  if (bytes.length <= CHUNK_BYTES) return digitsOf(bytes);
  const chunks: string[] = [];
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES)
    chunks.push(digitsOf(bytes.subarray(at, at + CHUNK_BYTES)));
  return chunks.join("");
}

function digitsOf(bytes: Uint8Array): string {
  const codes: number[] = bytes.length === HASH_BYTES ? hashCodes : Array(2 * bytes.length);
  for (let i = 0; i < bytes.length; i++) {
    const byte = bytes[i] ?? 0;
    codes[2 * i] = DIGITS[byte >> 4] ?? 0;
    codes[2 * i + 1] = DIGITS[byte & 15] ?? 0;
  }
  return String.fromCharCode(...codes);
}

/** Accepts both cases. @throws CodedError CODEC_MALFORMED if the text is not hex or not `sizeBytes` long. */
export function fromHex(text: string, sizeBytes?: number): Uint8Array {
  if (text.length % 2 !== 0 || !/^[0-9a-fA-F]*$/.test(text)) {
    throw new CodedError("CODEC_MALFORMED", "not a hex string");
  }
  if (sizeBytes !== undefined && text.length !== sizeBytes * 2) {
    throw new CodedError(
      "CODEC_MALFORMED",
      `expected ${sizeBytes} bytes of hex, got ${text.length / 2}`,
    );
  }
  const bytes = new Uint8Array(text.length / 2);
  for (let i = 0; i < bytes.length; i++)
    bytes[i] = 16 * digitAt(text, 2 * i) + digitAt(text, 2 * i + 1);
  return bytes;
}

/**
 * The value of a digit. 0 to 9 are 48 to 57; A to F are 65 to 70 and a to f 97 to 102, low bits 1 to 6. It has no
 * branch, because the processor cannot predict the digits of a hash.
 */
function digitAt(text: string, at: number): number {
  const code = text.charCodeAt(at);
  return (code & 15) + 9 * (code >> 6);
}
