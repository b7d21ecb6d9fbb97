// Byte-array equality, order, concatenation and numbers as bytes.

/** Not constant time: for public data only. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Lexicographic order, as a sort comparator. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let i = 0; i < shared; i++) {
    const difference = (a[i] ?? 0) - (b[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  let sizeBytes = 0;
  for (const part of parts) sizeBytes += part.length;
  const joined = new Uint8Array(sizeBytes);
  let offset = 0;
  for (const part of parts) {
    joined.set(part, offset);
    offset += part.length;
  }
  return joined;
}

export const isZero = (bytes: Uint8Array): boolean => bytes.every((byte) => byte === 0);

/** 32 zero bytes: the nil value of a vote, and the absent certificate's hash. */
export const ZERO_HASH: Uint8Array = new Uint8Array(32);

/** 8 bytes, big-endian, so that byte order is numeric order in the store's keys. */
export function uint64BigEndian(value: number | bigint): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, BigInt(value));
  return bytes;
}

/** An unsigned number as SSZ encodes it. */
export function littleEndian(value: number | bigint, sizeBytes: 2 | 4 | 8): Uint8Array {
  const bytes = new Uint8Array(sizeBytes);
  let rest = BigInt(value);
  for (let at = 0; at < sizeBytes; at++, rest >>= 8n) bytes[at] = Number(rest & 0xffn);
  return bytes;
}
