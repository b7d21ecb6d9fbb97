// The keys and values of the history's database. Numbers are big-endian, and heights have 6 bytes. Values carry the
// checksum of the chain database's records.
//
// | key                | payload                                                                   |
// |--------------------|---------------------------------------------------------------------------|
// | "a" address height | the address's positions in that block, 2 bytes each                       |
// | "e" height group   | the block's time, then GROUP_ENTRIES entries or the last ones             |
// | "h" number         | format version, first complete height, and the last indexed block's head  |
// | "p" txid index     | a payout as the chain stores an output, for executing the block that spends it |
//
//   entry  kind (1) ‖ txid ‖ fee (8) ‖ number of inputs (2) ‖ of outputs (2) ‖ address and value (8) of each

import { crc32 } from "node:zlib";
import {
  encodeValidatorState,
  validatorStateFromWire,
} from "@timecoin/protocol/codec/validator-state";
import type { Height, OutPoint, Satoshi, TxOutput, UnixMs } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { CRC_BYTES, EncodedHeadRecord, HeadRecord } from "../adapters/level-store/records.ts";
import { addressName, type ChainPosition, PAYMENT_KINDS, type PaymentKind } from "./api.ts";

/** An index of any other version is rebuilt. */
const HISTORY_FORMAT_VERSION = 1;
/** Fewer records are cheaper to write, and smaller ones to read. */
export const GROUP_ENTRIES = 16;

const NUMBER_BYTES = 6;
const ADDRESS_BYTES = 20;
const ADDRESS_KEY_BYTES = 1 + ADDRESS_BYTES + NUMBER_BYTES;
/** A record has two bytes for a position. */
export const MAX_POSITION = 2 ** 16;
const COIN_BYTES = ADDRESS_BYTES + 8;
const ENTRY_BYTES = 45;

export interface Entry {
  readonly kind: PaymentKind;
  readonly txid: Uint8Array;
  readonly fee: Satoshi;
  /** The coins that it spends. For a payout, the earlier reward that it replaces. */
  readonly inputs: readonly TxOutput[];
  readonly outputs: readonly TxOutput[];
}

/** Consecutive entries of a block, encoded. The position is that of the first. */
export interface Group extends ChainPosition {
  readonly payload: Uint8Array;
}

function keyOf(prefix: string, number: number, moreBytes = 0): Buffer {
  const key = Buffer.allocUnsafe(prefix.length + NUMBER_BYTES + moreBytes);
  for (let at = 0; at < prefix.length; at++) key[at] = prefix.charCodeAt(at);
  key.writeUIntBE(number, prefix.length, NUMBER_BYTES);
  return key;
}

const bufferOf = ({ buffer, byteOffset, length }: Uint8Array): Buffer =>
  Buffer.from(buffer, byteOffset, length);

export const KEYS = {
  address: (name: string, height: Height): Uint8Array => keyOf(`a${name}`, height),
  group(height: Height, position: number): Uint8Array {
    const key = keyOf("e", height, 2);
    key.writeUInt16BE(Math.floor(position / GROUP_ENTRIES), 1 + NUMBER_BYTES);
    return key;
  },
  checkpoint: (number: number): Uint8Array => keyOf("h", number),
  payout: ({ txid, index }: OutPoint): Uint8Array => keyOf(`p${addressName(txid)}`, index),
} as const;

export const CHECKPOINT_RANGE = { gte: Buffer.from("h"), lt: Buffer.from("i") } as const;
export const PAYOUT_RANGE = { gte: Buffer.from("p"), lt: Buffer.from("q") } as const;
/** All keys but those of the groups. */
export const UNORDERED_RANGES = [
  { gte: Buffer.from("a"), lt: Buffer.from("b") },
  { gte: CHECKPOINT_RANGE.gte, lt: PAYOUT_RANGE.lt },
] as const;

export const outPointOfPayoutKey = (key: Uint8Array): OutPoint => ({
  txid: Uint8Array.from(key.subarray(1, -NUMBER_BYTES)),
  index: bufferOf(key).readUIntBE(key.length - NUMBER_BYTES, NUMBER_BYTES),
});

/** The height in the key of a group, or the number in that of a checkpoint. */
export const numberOfKey = (key: Uint8Array): number => bufferOf(key).readUIntBE(1, NUMBER_BYTES);

export const groupIn = (key: Uint8Array, payload: Uint8Array): Group => ({
  height: numberOfKey(key),
  position: GROUP_ENTRIES * bufferOf(key).readUInt16BE(1 + NUMBER_BYTES),
  payload,
});

export const heightOfAddressKey = (key: Uint8Array): Height =>
  bufferOf(key).readUIntBE(1 + ADDRESS_BYTES, NUMBER_BYTES);

/** The key of an address and then its positions, as the checksum covers them. */
const CHECKED = new DataView(new ArrayBuffer(ADDRESS_KEY_BYTES + 2 * MAX_POSITION));
const CHECKED_KEY = new Uint8Array(CHECKED.buffer, 0, ADDRESS_KEY_BYTES).fill("a".charCodeAt(0));
const SEALED = Buffer.alloc(CRC_BYTES + 2 * MAX_POSITION);

/**
 * Equals KEYS.address() and seal() of the positions, until the next call overwrites both. A payment has up to three such
 * records. Reusing the buffers and the batch saves 0.7 µs for each.
 */
export function addressRecord(
  name: string,
  height: Height,
  positions: readonly number[],
): { readonly key: Uint8Array; readonly value: Uint8Array } {
  for (let at = 0; at < ADDRESS_BYTES; at++) CHECKED_KEY[1 + at] = name.charCodeAt(at);
  CHECKED.setUint16(1 + ADDRESS_BYTES, Math.floor(height / 2 ** 32));
  CHECKED.setUint32(3 + ADDRESS_BYTES, height >>> 0);
  let sizeBytes = 0;
  for (const position of positions) {
    SEALED.writeUInt16BE(position, CRC_BYTES + sizeBytes);
    CHECKED.setUint16(ADDRESS_KEY_BYTES + sizeBytes, position);
    sizeBytes += 2;
  }
  SEALED.writeUInt32LE(crc32(new Uint8Array(CHECKED.buffer, 0, ADDRESS_KEY_BYTES + sizeBytes)));
  return { key: CHECKED_KEY, value: SEALED.subarray(0, CRC_BYTES + sizeBytes) };
}

export function decodePositions(payload: Uint8Array): number[] {
  const bytes = bufferOf(payload);
  return Array.from({ length: bytes.length / 2 }, (_, index) => bytes.readUInt16BE(2 * index));
}

export function encodeGroup(timeMs: UnixMs, entries: readonly Entry[]): Uint8Array {
  const coins = entries.reduce((sum, one) => sum + one.inputs.length + one.outputs.length, 0);
  const bytes = Buffer.allocUnsafe(8 + ENTRY_BYTES * entries.length + COIN_BYTES * coins);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  view.setBigUint64(0, BigInt(timeMs));
  let at = 8;
  const writeCoin = ({ address, value }: TxOutput): void => {
    bytes.set(address, at);
    view.setBigUint64(at + ADDRESS_BYTES, value);
    at += COIN_BYTES;
  };
  for (const { kind, txid, fee, inputs, outputs } of entries) {
    bytes[at] = PAYMENT_KINDS.indexOf(kind);
    bytes.set(txid, at + 1);
    view.setBigUint64(at + 33, fee);
    view.setUint16(at + 41, inputs.length);
    view.setUint16(at + 43, outputs.length);
    at += ENTRY_BYTES;
    inputs.forEach(writeCoin);
    outputs.forEach(writeCoin);
  }
  return bytes;
}

/** Takes the entries of a block one by one, so that no more than a group of them is alive. */
export function groupsOf(height: Height, timeMs: UnixMs, all: Iterable<Entry>): Group[] {
  const groups: Group[] = [];
  const entries: Entry[] = [];
  const endGroup = (): void => {
    const payload = encodeGroup(timeMs, entries.splice(0));
    groups.push({ height, position: GROUP_ENTRIES * groups.length, payload });
  };
  for (const entry of all) if (entries.push(entry) === GROUP_ENTRIES) endGroup();
  if (entries.length > 0) endGroup();
  return groups;
}

const NAME_CODES = Array.from({ length: ADDRESS_BYTES }, () => 0);

/** Equals addressName() of those bytes, which takes 0.3 µs because it converts a typed array. */
function nameAt(bytes: Uint8Array, start: number): string {
  for (let at = 0; at < ADDRESS_BYTES; at++) NAME_CODES[at] = bytes[start + at] ?? 0;
  return String.fromCharCode(...NAME_CODES);
}

/** Visits the address of each input and output, in their order. */
export function forEachAddress(
  { payload, position: first }: Group,
  visit: (name: string, position: number) => void,
): void {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  for (let at = 8, position = first; at < payload.length; position++) {
    const coins = view.getUint16(at + 41) + view.getUint16(at + 43);
    at += ENTRY_BYTES;
    for (let coin = 0; coin < coins; coin++, at += COIN_BYTES) visit(nameAt(payload, at), position);
  }
}

export interface StoredEntry extends Entry {
  readonly timeMs: UnixMs;
}

/** Entry `index` of a group; undefined if the group has fewer. */
export function entryIn(group: Uint8Array, index: number): StoredEntry | undefined {
  const view = new DataView(group.buffer, group.byteOffset, group.length);
  let at = 8;
  for (let skipped = 0; skipped < index && at < group.length; skipped++)
    at += ENTRY_BYTES + COIN_BYTES * (view.getUint16(at + 41) + view.getUint16(at + 43));
  const kind = PAYMENT_KINDS[group[at] ?? -1];
  if (kind === undefined) return undefined;
  const coins = (first: number, length: number): TxOutput[] =>
    Array.from({ length }, (_, number) => {
      const start = at + ENTRY_BYTES + COIN_BYTES * (first + number);
      const end = start + ADDRESS_BYTES;
      return { address: group.slice(start, end), value: view.getBigUint64(end) };
    });
  const inputs = coins(0, view.getUint16(at + 41));
  return {
    kind,
    txid: group.slice(at + 1, at + 33),
    fee: view.getBigUint64(at + 33),
    inputs,
    outputs: coins(inputs.length, view.getUint16(at + 43)),
    timeMs: Number(view.getBigUint64(0)),
  };
}

/** The history is complete from `from` to the head, on top of which the next block is executed. */
export interface Checkpoint {
  readonly from: Height;
  readonly head: ChainHead;
}

export function encodeCheckpoint({ from, head }: Checkpoint): Uint8Array {
  const numbers = Buffer.allocUnsafe(2 + NUMBER_BYTES);
  numbers.writeUInt16BE(HISTORY_FORMAT_VERSION);
  numbers.writeUIntBE(from, 2, NUMBER_BYTES);
  const validatorState = encodeValidatorState(head.validatorState);
  const record = EncodedHeadRecord.serialize({ ...head, validatorState, utxoCount: 0 });
  return Buffer.concat([numbers, record]);
}

/** Undefined for another version of the format. */
export function decodeCheckpoint(payload: Uint8Array): Checkpoint | undefined {
  const numbers = bufferOf(payload);
  if (numbers.readUInt16BE() !== HISTORY_FORMAT_VERSION) return undefined;
  const { utxoCount: _count, ...head } = HeadRecord.deserialize(payload.subarray(2 + NUMBER_BYTES));
  const validatorState = validatorStateFromWire(head.validatorState, head.height);
  return { from: numbers.readUIntBE(2, NUMBER_BYTES), head: { ...head, validatorState } };
}
