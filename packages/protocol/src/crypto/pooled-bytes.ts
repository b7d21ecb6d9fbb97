// Bytes on their way to native code: to a hash, a signature check or the database. An array of its own costs a
// malloc and work for the garbage collector, and a payment needed dozens of them (docs/adr/0036). These are cut
// from Node's pool of buffers, which gives no byte out twice.
//
// Do not keep such bytes for long: each keeps its whole piece of the pool in memory.

import type { Type } from "@chainsafe/ssz";

export type Encoder<T> = Pick<Type<T>, "value_serializedSize" | "value_serializeToBytes">;

/** So many zeros. */
function pooledBytes(sizeBytes: number): Uint8Array {
  const { buffer, byteOffset } = Buffer.allocUnsafe(sizeBytes);
  return new Uint8Array(buffer, byteOffset, sizeBytes).fill(0);
}

/** The SSZ encoding of `value`, behind `offset` zeros. */
export function pooledEncoding<T>(schema: Encoder<T>, value: T, offset = 0): Uint8Array {
  const uint8Array = pooledBytes(offset + schema.value_serializedSize(value));
  const dataView = new DataView(uint8Array.buffer, uint8Array.byteOffset, uint8Array.length);
  schema.value_serializeToBytes({ uint8Array, dataView }, offset, value);
  return uint8Array;
}
