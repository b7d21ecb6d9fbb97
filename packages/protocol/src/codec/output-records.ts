// The unspent outputs of a snapshot chunk, 72 bytes each: txid ‖ index (big-endian, so that byte order is outpoint
// order) ‖ value ‖ address ‖ height (little-endian, as in SSZ). The store uses the same layout, so it can serve a chunk
// without decoding it.

import { CodedError } from "../types/errors.ts";
import type { Utxo } from "../types/ledger.ts";
import { MAX_CHUNK_OUTPUTS, OUTPUT_RECORD_BYTES } from "../types/limits.ts";

/** @throws CodedError CODEC_MALFORMED if a record is incomplete, or there are too many. */
export function decodeOutputs(bytes: Uint8Array): readonly Utxo[] {
  const count = bytes.length / OUTPUT_RECORD_BYTES;
  if (!Number.isInteger(count) || count > MAX_CHUNK_OUTPUTS) {
    throw new CodedError("CODEC_MALFORMED", `outputs: ${bytes.length} bytes are no whole records`);
  }
  const numbers = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  return Array.from({ length: count }, (_, i): Utxo => {
    const at = i * OUTPUT_RECORD_BYTES;
    const height = Number(numbers.getBigUint64(at + 64, true));
    if (!Number.isSafeInteger(height))
      throw new CodedError("CODEC_MALFORMED", "height of an output: above 2^53 - 1");
    return {
      outPoint: { txid: bytes.slice(at, at + 32), index: numbers.getUint32(at + 32) },
      value: numbers.getBigUint64(at + 36, true),
      address: bytes.slice(at + 44, at + 64),
      height,
    };
  });
}
