// The bytes of the write-ahead log.
//
//   header  "TIMEWAL" ‖ version ‖ genesis hash (32) ‖ height (8) ‖ CRC (4)
//   record  length (4) ‖ durable (4) ‖ CRC (4) ‖ payload
//   mark    a record whose length has its highest bit set; its payload is a height (8)
//
// The header gives the height of the first records. A mark starts the log of its height, and makes
// everything before it obsolete.
//
// Integers are big-endian, and each CRC covers the rest of its header or record. `durable` is the
// file's synced length when the record was written. It distinguishes a torn tail from damage: bytes
// below any later record's durable length were once on disk, so if they are unreadable the disk
// lost them; bytes above it never had to survive. The CRC is zlib's native CRC-32 (4.0 GB/s), which
// detects the same errors as CRC-32C in JavaScript (0.3 GB/s, 3 ms per block).

import { crc32 } from "node:zlib";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";

export const WAL_VERSION = 1;
export const WAL_HEADER_BYTES = 52;
export const WAL_RECORD_HEAD_BYTES = 12;
const MARK_BIT = 0x8000_0000;

const MAGIC = new TextEncoder().encode("TIMEWAL");
const HASH_AT = 8;
const HEIGHT_AT = 40;
const HEADER_CRC_AT = 48;

export interface WalHeader {
  /** 32 bytes. */
  readonly genesisHash: Uint8Array;
  readonly height: number;
}

export interface WalContents {
  /** With the height of the last log in the file. */
  readonly header: WalHeader;
  /** The records of that height, as views of the input. */
  readonly records: readonly Uint8Array[];
  /** Where the last whole record ends; what follows is a torn tail. */
  readonly endBytes: number;
}

const viewOf = (bytes: Uint8Array): DataView =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);

/** Two views of the same memory. */
export interface WalBuffer {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

export function newWalBuffer(sizeBytes: number): WalBuffer {
  const bytes = new Uint8Array(sizeBytes);
  return { bytes, view: viewOf(bytes) };
}

/** Writes the header to the buffer's first WAL_HEADER_BYTES. */
export function writeWalHeader(
  { bytes, view }: WalBuffer,
  { genesisHash, height }: WalHeader,
): void {
  bytes.set(MAGIC);
  bytes[MAGIC.length] = WAL_VERSION;
  bytes.set(genesisHash, HASH_AT);
  view.setBigUint64(HEIGHT_AT, BigInt(height));
  view.setUint32(HEADER_CRC_AT, crc32(bytes.subarray(0, HEADER_CRC_AT)));
}

interface WalRecord {
  readonly payload: Uint8Array;
  /** The synced length of the file as the record is appended. */
  readonly durableBytes: number;
  readonly isMark?: boolean;
}

/** Writes a record at `at`, and returns its end offset. */
export function writeWalRecord(
  { bytes, view }: WalBuffer,
  at: number,
  { payload, durableBytes, isMark = false }: WalRecord,
): number {
  const length = payload.length + (isMark ? MARK_BIT : 0);
  const endBytes = at + sizeOfWalRecord(payload);
  bytes.set(payload, at + WAL_RECORD_HEAD_BYTES);
  // Briefly make the checksummed bytes contiguous, so that one native call covers them.
  view.setUint32(at + 4, length);
  view.setUint32(at + 8, durableBytes);
  const crc = crc32(bytes.subarray(at + 4, endBytes));
  view.setUint32(at, length);
  view.setUint32(at + 4, durableBytes);
  view.setUint32(at + 8, crc);
  return endBytes;
}

export const sizeOfWalRecord = (payload: Uint8Array): number =>
  WAL_RECORD_HEAD_BYTES + payload.length;

/** The payload of the mark that starts the log of `height`. */
export function heightMark(height: number): Uint8Array {
  const payload = new Uint8Array(8);
  viewOf(payload).setBigUint64(0, BigInt(height));
  return payload;
}

const recordCrc = (record: Uint8Array): number =>
  crc32(record.subarray(WAL_RECORD_HEAD_BYTES), crc32(record.subarray(0, 8)));

/** Decodes the whole log. A torn tail is dropped; earlier damage is WAL_CORRUPT with its offset. */
export function decodeWal(bytes: Uint8Array): Result<WalContents, "WAL_CORRUPT" | "WAL_VERSION"> {
  const header = decodeHeader(bytes);
  if (!header.ok) return header;
  let { height } = header.value;
  let records: Uint8Array[] = [];
  let offset = WAL_HEADER_BYTES;
  for (;;) {
    const record = recordAt(bytes, offset);
    if (record === undefined) break;
    const { payload, isMark, endBytes } = record;
    if (isMark) {
      height = Number(viewOf(payload).getBigUint64(0));
      records = [];
    } else records.push(payload);
    offset = endBytes;
  }
  const durableBytes = durableBytesBeyond(bytes, offset);
  if (durableBytes > offset) {
    return fail(
      "WAL_CORRUPT",
      `the record at byte ${offset} does not read back, and bytes up to ${durableBytes} were durable`,
    );
  }
  return ok({ header: { ...header.value, height }, records, endBytes: offset });
}

function decodeHeader(bytes: Uint8Array): Result<WalHeader, "WAL_CORRUPT" | "WAL_VERSION"> {
  if (bytes.length < WAL_HEADER_BYTES) {
    return fail("WAL_CORRUPT", `the file has ${bytes.length} bytes, less than its header`);
  }
  if (!MAGIC.every((byte, i) => bytes[i] === byte)) {
    return fail("WAL_CORRUPT", "byte 0: the file does not start as a write-ahead log");
  }
  const version = bytes[MAGIC.length] ?? 0;
  if (version !== WAL_VERSION) {
    return fail("WAL_VERSION", `the file has format ${version}, this binary writes ${WAL_VERSION}`);
  }
  const view = viewOf(bytes);
  if (view.getUint32(HEADER_CRC_AT) !== crc32(bytes.subarray(0, HEADER_CRC_AT))) {
    return fail("WAL_CORRUPT", "the header's checksum does not match");
  }
  const height = Number(view.getBigUint64(HEIGHT_AT));
  return ok({ genesisHash: bytes.slice(HASH_AT, HEIGHT_AT), height });
}

interface RecordAt extends Required<WalRecord> {
  readonly endBytes: number;
}

function recordAt(bytes: Uint8Array, offset: number): RecordAt | undefined {
  if (offset + WAL_RECORD_HEAD_BYTES > bytes.length) return undefined;
  const view = viewOf(bytes);
  const length = view.getUint32(offset);
  const isMark = length >= MARK_BIT;
  const endBytes = offset + WAL_RECORD_HEAD_BYTES + length - (isMark ? MARK_BIT : 0);
  const durableBytes = view.getUint32(offset + 4);
  // A record never claims that bytes beyond its own start were durable.
  if (endBytes > bytes.length || durableBytes > offset) return undefined;
  const record = bytes.subarray(offset, endBytes);
  if (view.getUint32(offset + 8) !== recordCrc(record)) return undefined;
  return { payload: record.subarray(WAL_RECORD_HEAD_BYTES), durableBytes, isMark, endBytes };
}

/** The largest durable length in any intact record after `offset`; 0 if there is none. */
function durableBytesBeyond(bytes: Uint8Array, offset: number): number {
  let durableBytes = 0;
  for (let at = offset + 1; at + WAL_RECORD_HEAD_BYTES <= bytes.length; at++) {
    const record = recordAt(bytes, at);
    if (record === undefined) continue;
    durableBytes = Math.max(durableBytes, record.durableBytes);
    at = record.endBytes - 1;
  }
  return durableBytes;
}
