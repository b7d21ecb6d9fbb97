// The guard around every SSZ decoder. It checks the size before allocating, turns library errors into CODEC_MALFORMED,
// and rejects 64-bit numbers that a double would round.

import { CodedError, reasonOf } from "../types/errors.ts";

/** Every SSZ type of the library implements this. */
interface Decoder<T> {
  deserialize(bytes: Uint8Array): T;
}

/**
 * Decodes `bytes` as `what`.
 * @throws CodedError CODEC_TOO_LARGE above `maxBytes`, CODEC_MALFORMED otherwise.
 */
export function decodeSsz<T>(
  decoder: Decoder<T>,
  bytes: Uint8Array,
  what: string,
  maxBytes: number,
): T {
  if (bytes.length > maxBytes) {
    throw new CodedError(
      "CODEC_TOO_LARGE",
      `${what}: ${bytes.length} bytes, at most ${maxBytes} allowed`,
    );
  }
  try {
    return decoder.deserialize(bytes);
  } catch (cause) {
    throw new CodedError("CODEC_MALFORMED", `${what}: ${reasonOf(cause)}`, { cause });
  }
}

/** Returns `value` if a double holds it exactly. Real heights and times never come near the limit. */
export function safeInteger(value: number, what: string): number {
  if (!Number.isSafeInteger(value)) {
    throw new CodedError("CODEC_MALFORMED", `${what}: above 2^53 - 1`);
  }
  return value;
}
