// Short-lived bytes for native code: hashing, signature verification and the database. A separate array costs a malloc
// and garbage collection, and one payment needs dozens (docs/design/performance.md#fast-paths). These come from Node's
// buffer pool, which never hands out a byte twice.
//
// Do not keep them for long: each keeps its whole slab of the pool in memory. A browser has no pool, and gets arrays.

import type { Type } from "@chainsafe/ssz";
import { pooledBytes, pooledConcat } from "./platform.ts";

export { pooledBytes, pooledConcat };

export type Encoder<T> = Pick<Type<T>, "value_serializedSize" | "value_serializeToBytes">;

/** Up to this length, joinedOnce allocates nothing. */
const SCRATCH_BYTES = 512;
const scratch = new Uint8Array(SCRATCH_BYTES);
const scratchViews: (Uint8Array | undefined)[] = Array(SCRATCH_BYTES + 1);

/**
 * Like pooledConcat, for the input of a hash: the next call may overwrite the result. A payment has three such
 * hashes, and this saves 1 µs of them.
 */
export function joinedOnce(first: Uint8Array, second: Uint8Array): Uint8Array {
  const length = first.length + second.length;
  if (length > SCRATCH_BYTES) return pooledConcat(first, second);
  scratch.set(first);
  scratch.set(second, first.length);
  scratchViews[length] ??= scratch.subarray(0, length);
  return scratchViews[length];
}

/** The SSZ encoding of `value`, after `offset` zeros. */
export function pooledEncoding<T>(schema: Encoder<T>, value: T, offset = 0): Uint8Array {
  const uint8Array = pooledBytes(offset + schema.value_serializedSize(value));
  const dataView = new DataView(uint8Array.buffer, uint8Array.byteOffset, uint8Array.length);
  schema.value_serializeToBytes({ uint8Array, dataView }, offset, value);
  return uint8Array;
}
