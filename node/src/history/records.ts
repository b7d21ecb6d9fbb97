// The keys and values of the history's database. Numbers are big-endian, and heights have 6 bytes. Values carry the
// checksum of the chain database's records.
//
// | key                | payload                                                                   |
// |--------------------|---------------------------------------------------------------------------|
// | "a" address height | the address's positions in that block, 2 bytes each                       |
// | "e" height group   | the block's time, then GROUP_ENTRIES entries or the last ones             |
// | "h" number         | format version, first complete height, and the last indexed block's head  |
// | "n" marker's key   | height and position (2) of the newest named payment with that payer and id |
// | "o" reference address height | as "a", of the payments that pay this reference of the address  |
// | "p" txid index     | a payout as the chain stores an output, for executing the block that spends it |
//
//   entry   kind (1) ‖ txid ‖ fee (8) ‖ number of inputs (2) ‖ of outputs (2) ‖ address and value (8) of each ‖ extras
//   extras  payer ‖ marker's key (16) and order hash (8) ‖ number of references (2), and index (2) and reference of each
//
// Each of the three extras is present only if the kind has its bit. Format 1 has none, nor the keys "n" and "o".

import { crc32 } from "node:zlib";
import {
  encodeValidatorState,
  validatorStateFromWire,
} from "@timecoin/protocol/codec/validator-state";
import type {
  Height,
  OutPoint,
  OutputReference,
  Satoshi,
  TxOutput,
  UnixMs,
} from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { ORDER_HASH_BYTES, REFERENCE_BYTES } from "@timecoin/protocol/types/limits";
import { PAYMENT_ID_RULES, rulesVersionOf } from "@timecoin/protocol/types/rules";
import { CRC_BYTES, EncodedHeadRecord, HeadRecord } from "../adapters/level-store/records.ts";
import { addressName, type ChainPosition, PAYMENT_KINDS, type PaymentKind } from "./api.ts";

/** Whether the next block may have transactions of version 2, and so markers. */
export const hasPaymentIds = ({ validatorState }: ChainHead): boolean =>
  rulesVersionOf(validatorState) >= PAYMENT_ID_RULES;

/**
 * An index of any other version is rebuilt, which loses the payments of pruned blocks. Earlier rules need nothing of
 * format 2, so a node can go back to a release that reads only format 1.
 */
const formatVersionAt = (head: ChainHead): number => (hasPaymentIds(head) ? 2 : 1);
/** Fewer records are cheaper to write, and smaller ones to read. */
export const GROUP_ENTRIES = 16;

const NUMBER_BYTES = 6;
const ADDRESS_BYTES = 20;
const ADDRESS_KEY_BYTES = 1 + ADDRESS_BYTES + NUMBER_BYTES;
/** A record has two bytes for a position. */
export const MAX_POSITION = 2 ** 16;
const COIN_BYTES = ADDRESS_BYTES + 8;
const ENTRY_BYTES = 45;
const MARKER_KEY_BYTES = 16;
const NAMED_BYTES = MARKER_KEY_BYTES + ORDER_HASH_BYTES;
const OUTPUT_REFERENCE_BYTES = 2 + REFERENCE_BYTES;

/** Bits of an entry's first byte. */
const [KIND_BITS, HAS_PAYER, HAS_NAME, HAS_REFERENCES] = [0x1f, 0x20, 0x40, 0x80];

/** What the history needs of a transaction's terms. */
export interface Extras {
  /** Only if it owns no input. */
  readonly payer: Uint8Array | undefined;
  readonly named: { readonly key: Uint8Array; readonly orderHash: Uint8Array } | undefined;
  readonly references: readonly OutputReference[];
}

/** The part of a marker's outpoint that is a hash of the payer and the payment id. */
export const markerKeyOf = ({ txid }: OutPoint): Uint8Array => txid.subarray(-MARKER_KEY_BYTES);

export interface Entry {
  readonly kind: PaymentKind;
  readonly txid: Uint8Array;
  readonly fee: Satoshi;
  /** The coins that it spends. For a payout, the earlier reward that it replaces. */
  readonly inputs: readonly TxOutput[];
  readonly outputs: readonly TxOutput[];
  readonly extras?: Extras | undefined;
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
  reference: (reference: Uint8Array, address: Uint8Array, height: Height): Uint8Array =>
    keyOf(`o${addressName(reference)}${addressName(address)}`, height),
  named: (key: Uint8Array): Uint8Array => Buffer.from(`n${addressName(key)}`, "latin1"),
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

/** Also of the key of a reference. */
export const heightOfAddressKey = (key: Uint8Array): Height =>
  bufferOf(key).readUIntBE(key.length - NUMBER_BYTES, NUMBER_BYTES);

export const addressOfReferenceKey = (key: Uint8Array): Uint8Array =>
  Uint8Array.from(key.subarray(1 + REFERENCE_BYTES, -NUMBER_BYTES));

export function encodeChainPosition({ height, position }: ChainPosition): Uint8Array {
  const bytes = keyOf("", height, 2);
  bytes.writeUInt16BE(position, NUMBER_BYTES);
  return bytes;
}

export const decodeChainPosition = (payload: Uint8Array): ChainPosition => ({
  height: bufferOf(payload).readUIntBE(0, NUMBER_BYTES),
  position: bufferOf(payload).readUInt16BE(NUMBER_BYTES),
});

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

const uint16 = (value: number): Uint8Array => Uint8Array.of(value >> 8, value);

export const encodePositions = (positions: readonly number[]): Uint8Array =>
  Buffer.concat(positions.map(uint16));

export function decodePositions(payload: Uint8Array): number[] {
  const bytes = bufferOf(payload);
  return Array.from({ length: bytes.length / 2 }, (_, index) => bytes.readUInt16BE(2 * index));
}

const flagsOf = ({ payer, named, references }: Extras): number =>
  (payer ? HAS_PAYER : 0) | (named ? HAS_NAME : 0) | (references.length > 0 ? HAS_REFERENCES : 0);

const extrasBytes = (flags: number, references: number): number =>
  (flags & HAS_PAYER ? ADDRESS_BYTES : 0) +
  (flags & HAS_NAME ? NAMED_BYTES : 0) +
  (flags & HAS_REFERENCES ? 2 + OUTPUT_REFERENCE_BYTES * references : 0);

const entryBytes = ({ inputs, outputs, extras }: Entry): number =>
  ENTRY_BYTES +
  COIN_BYTES * (inputs.length + outputs.length) +
  (extras === undefined ? 0 : extrasBytes(flagsOf(extras), extras.references.length));

const partsOfExtras = ({ payer, named, references }: Extras): Uint8Array[] => [
  ...(payer ? [payer] : []),
  ...(named ? [named.key, named.orderHash] : []),
  ...(references.length > 0 ? [uint16(references.length)] : []),
  ...references.flatMap(({ index, reference }) => [uint16(index), reference]),
];

export function encodeGroup(timeMs: UnixMs, entries: readonly Entry[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(entries.reduce((sum, entry) => sum + entryBytes(entry), 8));
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  view.setBigUint64(0, BigInt(timeMs));
  let at = 8;
  const writeCoin = ({ address, value }: TxOutput): void => {
    bytes.set(address, at);
    view.setBigUint64(at + ADDRESS_BYTES, value);
    at += COIN_BYTES;
  };
  for (const { kind, txid, fee, inputs, outputs, extras } of entries) {
    bytes[at] = PAYMENT_KINDS.indexOf(kind) | (extras === undefined ? 0 : flagsOf(extras));
    bytes.set(txid, at + 1);
    view.setBigUint64(at + 33, fee);
    view.setUint16(at + 41, inputs.length);
    view.setUint16(at + 43, outputs.length);
    at += ENTRY_BYTES;
    inputs.forEach(writeCoin);
    outputs.forEach(writeCoin);
    if (extras === undefined) continue;
    for (const part of partsOfExtras(extras)) {
      bytes.set(part, at);
      at += part.length;
    }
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

const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, length);

const coinsAt = (group: DataView, entry: number): number =>
  group.getUint16(entry + 41) + group.getUint16(entry + 43);

/** The offset of the entry after the one at this offset. */
function entryAfter(group: DataView, entry: number): number {
  const flags = group.getUint8(entry);
  const end = entry + ENTRY_BYTES + COIN_BYTES * coinsAt(group, entry);
  if (flags <= KIND_BITS) return end;
  const countAt = end + extrasBytes(flags & ~HAS_REFERENCES, 0);
  return end + extrasBytes(flags, flags & HAS_REFERENCES ? group.getUint16(countAt) : 0);
}

/** Visits the address of each input and output, in their order. */
export function forEachAddress(
  { payload, position: first }: Group,
  visit: (name: string, position: number) => void,
): void {
  const view = viewOf(payload);
  for (let at = 8, position = first; at < payload.length; at = entryAfter(view, at), position++) {
    const coins = coinsAt(view, at);
    for (let coin = 0; coin < coins; coin++)
      visit(nameAt(payload, at + ENTRY_BYTES + COIN_BYTES * coin), position);
  }
}

/** Visits the entries that have extras, and decodes no other. */
export function forEachWithExtras(
  { payload, position: first }: Group,
  visit: (entry: Entry, position: number) => void,
): void {
  const view = viewOf(payload);
  for (let at = 8, position = first; at < payload.length; at = entryAfter(view, at), position++) {
    const entry = view.getUint8(at) > KIND_BITS ? entryAt(payload, at) : undefined;
    if (entry !== undefined) visit(entry, position);
  }
}

export interface StoredEntry extends Entry {
  readonly timeMs: UnixMs;
}

/** Entry `index` of a group; undefined if the group has fewer. */
export function entryIn(group: Uint8Array, index: number): StoredEntry | undefined {
  const view = viewOf(group);
  let at = 8;
  for (let skipped = 0; skipped < index && at < group.length; skipped++) at = entryAfter(view, at);
  return at < group.length ? entryAt(group, at) : undefined;
}

function entryAt(group: Uint8Array, start: number): StoredEntry | undefined {
  const view = viewOf(group);
  const flags = view.getUint8(start);
  const kind = PAYMENT_KINDS[flags & KIND_BITS];
  if (kind === undefined) return undefined;
  let at = start + 1;
  const skip = (sizeBytes: number): number => (at += sizeBytes) - sizeBytes;
  const bytes = (sizeBytes: number): Uint8Array => group.slice(skip(sizeBytes), at);
  const count = (): number => view.getUint16(skip(2));
  const satoshi = (): Satoshi => view.getBigUint64(skip(8));
  const coins = (length: number): TxOutput[] =>
    Array.from({ length }, () => ({ address: bytes(ADDRESS_BYTES), value: satoshi() }));
  const [txid, fee, spent, made] = [bytes(32), satoshi(), count(), count()];
  const timeMs = Number(view.getBigUint64(0));
  const entry = { kind, txid, fee, inputs: coins(spent), outputs: coins(made), timeMs };
  if (flags <= KIND_BITS) return entry;
  const payer = flags & HAS_PAYER ? bytes(ADDRESS_BYTES) : undefined;
  const named =
    flags & HAS_NAME
      ? { key: bytes(MARKER_KEY_BYTES), orderHash: bytes(ORDER_HASH_BYTES) }
      : undefined;
  const references = Array.from({ length: flags & HAS_REFERENCES ? count() : 0 }, () => ({
    index: count(),
    reference: bytes(REFERENCE_BYTES),
  }));
  return { ...entry, extras: { payer, named, references } };
}

/** The outputs that carry a reference. */
export const referencedOutputsOf = ({
  outputs,
  extras,
}: Entry): (TxOutput & { readonly reference: Uint8Array })[] =>
  (extras?.references ?? []).flatMap(({ index, reference }) => {
    const output = outputs[index];
    return output === undefined ? [] : [{ ...output, reference }];
  });

/** The history is complete from `from` to the head, on top of which the next block is executed. */
export interface Checkpoint {
  readonly from: Height;
  readonly head: ChainHead;
}

export function encodeCheckpoint({ from, head }: Checkpoint): Uint8Array {
  const numbers = Buffer.allocUnsafe(2 + NUMBER_BYTES);
  numbers.writeUInt16BE(formatVersionAt(head));
  numbers.writeUIntBE(from, 2, NUMBER_BYTES);
  const validatorState = encodeValidatorState(head.validatorState);
  const record = EncodedHeadRecord.serialize({ ...head, validatorState, utxoCount: 0 });
  return Buffer.concat([numbers, record]);
}

/** Undefined for another version of the format. */
export function decodeCheckpoint(payload: Uint8Array): Checkpoint | undefined {
  const numbers = bufferOf(payload);
  if (![1, 2].includes(numbers.readUInt16BE())) return undefined;
  const { utxoCount: _count, ...head } = HeadRecord.deserialize(payload.subarray(2 + NUMBER_BYTES));
  const validatorState = validatorStateFromWire(head.validatorState, head.height);
  return { from: numbers.readUIntBE(2, NUMBER_BYTES), head: { ...head, validatorState } };
}
