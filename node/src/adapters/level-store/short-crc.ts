// The CRC-32 of zlib, for a few dozen bytes. A record takes 0.1 µs here, and 0.2 µs in zlib, which is built for long
// input (docs/design/performance.md#fast-paths).

/** The remainder of `byte`, followed by `zeros` bytes of zero. */
function remainderOf(byte: number, zeros: number): number {
  let crc = byte;
  for (let bit = 0; bit < 8 * (1 + zeros); bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb8_8320 : 0);
  return crc;
}

const TABLE = Int32Array.from({ length: 4 * 256 }, (_, at) => remainderOf(at & 0xff, at >> 8));

const entry = (zeros: number, byte: number): number => TABLE[(zeros << 8) | (byte & 0xff)] ?? 0;

export function shortCrc(bytes: DataView, sizeBytes: number): number {
  let crc = -1;
  let at = 0;
  for (; at + 4 <= sizeBytes; at += 4) {
    crc ^= bytes.getInt32(at, true);
    crc = entry(3, crc) ^ entry(2, crc >> 8) ^ entry(1, crc >> 16) ^ entry(0, crc >> 24);
  }
  for (; at < sizeBytes; at++) crc = (crc >>> 8) ^ entry(0, crc ^ bytes.getInt8(at));
  return ~crc >>> 0;
}
