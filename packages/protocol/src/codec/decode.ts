// The guard around every SSZ decoder. It checks the size before allocating, and turns library errors into
// CODEC_MALFORMED.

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
