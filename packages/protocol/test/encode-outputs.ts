// Writes what codec/output-records.ts reads. The node itself takes these bytes from its store.

import type { Utxo } from "../src/types/ledger.ts";
import { OUTPUT_RECORD_BYTES } from "../src/types/limits.ts";

/** The records of outputs, in their order. */
export function encodeOutputs(utxos: readonly Utxo[]): Uint8Array {
  const bytes = new Uint8Array(utxos.length * OUTPUT_RECORD_BYTES);
  const numbers = new DataView(bytes.buffer);
  for (const [i, { outPoint, value, address, height }] of utxos.entries()) {
    const at = i * OUTPUT_RECORD_BYTES;
    bytes.set(outPoint.txid, at);
    numbers.setUint32(at + 32, outPoint.index);
    numbers.setBigUint64(at + 36, value, true);
    bytes.set(address, at + 44);
    numbers.setBigUint64(at + 64, BigInt(height), true);
  }
  return bytes;
}
