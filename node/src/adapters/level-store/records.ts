// The keys and values of the chain database. LevelDB does not verify what it reads, and may return
// "not found" for a damaged block. So every value carries a CRC-32 over key and payload, and a
// changed or misplaced value is an error, never a result.
//
// | key                          | payload (SSZ, after 4 bytes of CRC-32, little-endian)  |
// |------------------------------|--------------------------------------------------------|
// | "v"                          | format version                                         |
// | "g"                          | genesis hash                                           |
// | "h"                          | head: ChainHead with the validators' state, and the    |
// |                              | number of coins                                        |
// | "m"                          | number of rows of markers; only in format 10           |
// | "p"                          | base: the lowest height whose block is kept; absent: 1 |
// | "b" height                   | block (block-records.ts); below the base, without its  |
// |                              | transactions                                           |
// | "c" slot                     | the certificate of a recent block                      |
// | "n" block hash               | height                                                 |
// | "t" txid                     | height, index in the block                             |
// | "u" txid index               | coin, or row of a marker: value, address, height       |
// | "a" address ~value txid      | a coin again, for lists by address: the                |
// |     index                    | largest comes first, as its value's bits are inverted  |
// | "s" address                  | balance, number of coins; absent if there is none      |
//
// Heights (8 bytes) and indices (4) are big-endian, so that key order is their order.

import { crc32 } from "node:zlib";
import { ByteListType, ByteVectorType, ContainerType } from "@chainsafe/ssz";
import { bytes20, bytes32, uint32, uint64, uint64Big } from "@timecoin/protocol/codec/basic-types";
import { concatBytes, uint64BigEndian } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { isMarkerRow } from "@timecoin/protocol/codec/out-point";
import { ValidatorStateSchema } from "@timecoin/protocol/codec/schemas";
import { LTHASH_BYTES } from "@timecoin/protocol/crypto/lthash";
import type { Encoder } from "@timecoin/protocol/crypto/pooled-bytes";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { ChainHead, Utxo } from "@timecoin/protocol/types/ledger";
import { PAYMENT_ID_RULES, rulesVersionOf } from "@timecoin/protocol/types/rules";

/** That of the rules-0 build, which `timed migrate` converts (format-2.ts). No release has written 1, 3 or 4. */
export const MIGRATED_FORMAT_VERSION = 2;
/** Formats 5 to 9 have the same records. A lower number only means that the database uses fewer kinds of them. */
export const OLDEST_FORMAT_VERSION = 5;
/** What every write leaves up to rules version 3. 0.3.0 reads it too. */
export const FORMAT_VERSION = 9;
/** It has markers and transactions of version 2, which 0.3.0 would take for damage. */
export const NEWEST_FORMAT_VERSION = 10;

export const formatVersionOf = ({ validatorState }: ChainHead): number =>
  rulesVersionOf(validatorState) < PAYMENT_ID_RULES ? FORMAT_VERSION : NEWEST_FORMAT_VERSION;

/** This many of the newest blocks keep the certificate by which this node decided them. */
export const CERTIFICATE_SLOTS = 256;

export const VersionRecord = new ContainerType({ version: uint32 });
export const GenesisRecord = new ContainerType({ genesisHash: bytes32 });
export const HeadRecord = new ContainerType({
  height: uint64,
  blockHash: bytes32,
  timestampMs: uint64,
  stateRoot: bytes32,
  utxoAccumulator: new ByteVectorType(LTHASH_BYTES),
  feePot: uint64Big,
  supply: uint64Big,
  validatorState: ValidatorStateSchema,
  utxoCount: uint64,
});
/** The same bytes as HeadRecord, from a validator state that is encoded already. */
export const EncodedHeadRecord = new ContainerType({
  ...HeadRecord.fields,
  validatorState: new ByteListType(ValidatorStateSchema.maxSize),
});
export const HeightRecord = new ContainerType({ height: uint64 });
export const CountRecord = new ContainerType({ count: uint64 });
export const LocationRecord = new ContainerType({ height: uint64, index: uint32 });
export const UtxoRecord = new ContainerType({ value: uint64Big, address: bytes20, height: uint64 });
export const BalanceRecord = new ContainerType({ balance: uint64Big, count: uint64 });

export interface Schema<T> extends Encoder<T> {
  deserialize(bytes: Uint8Array): T;
}

/** The head as it is stored. */
export interface StoredHead {
  readonly head: ChainHead;
  /** The number of coins. */
  readonly utxoCount: number;
  readonly markerRowCount: number;
}

const MAX_UINT64 = 2n ** 64n - 1n;

const table = (letter: string): Uint8Array => new TextEncoder().encode(letter);
const [BLOCK, HASH, TX, UTXO, ADDRESS, BALANCE] = ["b", "n", "t", "u", "a", "s"].map(table) as [
  Uint8Array,
  Uint8Array,
  Uint8Array,
  Uint8Array,
  Uint8Array,
  Uint8Array,
];

const CERTIFICATE = table("c");

/** The table's letter, `roomBytes` for the caller to fill, then the outpoint. */
function outPointKey(letter: Uint8Array, { txid, index }: OutPoint, prefixBytes = 0): Buffer {
  const key = Buffer.allocUnsafe(1 + prefixBytes + 36);
  key.set(letter);
  key.set(txid, 1 + prefixBytes);
  key.writeUInt32BE(index, key.length - 4);
  return key;
}

function addressKey({ address, value, outPoint }: Utxo): Uint8Array {
  const key = outPointKey(ADDRESS, outPoint, address.length + 8);
  key.set(address, 1);
  key.writeBigUInt64BE(MAX_UINT64 - value, 1 + address.length);
  return key;
}

export const KEYS = {
  version: table("v"),
  genesis: table("g"),
  head: table("h"),
  markerRows: table("m"),
  base: table("p"),
  block: (height: number) => concatBytes(BLOCK, uint64BigEndian(height)),
  certificate: (height: number) => Uint8Array.of(...CERTIFICATE, height % CERTIFICATE_SLOTS),
  hash: (blockHash: Uint8Array) => concatBytes(HASH, blockHash),
  tx: (txid: Uint8Array): Uint8Array => Buffer.concat([TX, txid]),
  utxo: (outPoint: OutPoint): Uint8Array => outPointKey(UTXO, outPoint),
  ofAddress: addressKey,
  balance: (address: Uint8Array): Uint8Array => Buffer.concat([BALANCE, address]),
} as const;

/** First and last possible key of all unspent outputs: coins, and the rows of markers. */
export const UTXO_RANGE = { gte: UTXO, lt: table("v") } as const;
/** The txid of a marker's row begins with this many zeros, so those rows are the first. */
export const MARKER_ZERO_BYTES = 16;
export const MARKER_RANGE = {
  gte: concatBytes(UTXO, new Uint8Array(MARKER_ZERO_BYTES)),
  lt: concatBytes(UTXO, new Uint8Array(MARKER_ZERO_BYTES - 1), Uint8Array.of(1)),
} as const;
/** The keys of the address index, and of the balances. */
export const ADDRESS_RANGE = { gte: ADDRESS, lt: BLOCK } as const;
export const BALANCE_RANGE = { gte: BALANCE, lt: TX } as const;
/** Every key above those of the blocks. */
export const ABOVE_BLOCKS_RANGE = { gte: CERTIFICATE, lt: table("w") } as const;
/** The state, the blocks and their indexes. */
export const LASTING_RANGES = [
  { gte: ADDRESS, lt: CERTIFICATE },
  { gte: HASH, lt: UTXO_RANGE.lt },
] as const;

/** First and last possible key of an address's unspent outputs. */
export function addressRange(address: Uint8Array): { gte: Uint8Array; lte: Uint8Array } {
  const prefix = concatBytes(ADDRESS, address);
  return { gte: prefix, lte: concatBytes(prefix, new Uint8Array(44).fill(0xff)) };
}

/** The 20-byte address in a key of the address index. */
export const addressOfKey = (key: Uint8Array): Uint8Array => Uint8Array.from(key.subarray(1, 21));

/** The outpoint in the last 36 bytes of a key. */
export function outPointOfKey(key: Uint8Array): OutPoint {
  // A key may be a Buffer, whose slice() would share its pool.
  const bytes = Uint8Array.from(key.subarray(-36));
  return { txid: bytes.slice(0, 32), index: new DataView(bytes.buffer).getUint32(32) };
}

/** Whether a key of the unspent outputs is that of a marker's row. */
export const isMarkerKey = (key: Uint8Array): boolean =>
  isMarkerRow({ index: (key.at(-4) ?? 0) * 2 ** 24 });

export const CRC_BYTES = 4;
const checksumOf = (key: Uint8Array, payload: Uint8Array): number => crc32(payload, crc32(key));

/** A payload with its checksum in front, as it is stored under `key`. */
export function seal(key: Uint8Array, payload: Uint8Array): Uint8Array {
  const value = Buffer.allocUnsafe(CRC_BYTES + payload.length);
  value.writeUInt32LE(checksumOf(key, payload));
  value.set(payload, CRC_BYTES);
  return value;
}

/**
 * The payload that seal() stored under `key`, as a view of `value`.
 * @throws CodedError STORE_CORRUPT if the checksum does not match.
 */
export function unseal(key: Uint8Array, value: Uint8Array): Uint8Array {
  // Not a Buffer, or the decoded fields would be Buffers too.
  const { buffer, byteOffset, length } = value;
  const payload = new Uint8Array(buffer, byteOffset, length).subarray(CRC_BYTES);
  const sound =
    length >= CRC_BYTES &&
    new DataView(buffer, byteOffset).getUint32(0, true) === checksumOf(key, payload);
  if (!sound) throw corrupt(`the record ${keyName(key)} is damaged`);
  return payload;
}

export const corrupt = (message: string): CodedError =>
  new CodedError("STORE_CORRUPT", `chain database: ${message}`);

/** A key for messages: its table's letter and the rest in hex. */
export const keyName = (key: Uint8Array): string =>
  `${String.fromCharCode(key[0] ?? 0x3f)}:${toHex(key.subarray(1))}`;
