// Encodes the records that every payment changes, without allocating. records.ts defines their
// format, and the tests compare the two. There is one record of each kind, and the next call
// overwrites it: LevelDB and the cache copy what they are given.

import { crc32 } from "node:zlib";
import type { Height, OutPoint, Satoshi } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { CRC_BYTES } from "./records.ts";

const viewOf = (bytes: Uint8Array): DataView =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

export class FixedRecord {
  /** The key, then the payload. */
  readonly bytes: Uint8Array;
  readonly key: Uint8Array;
  readonly keyView: DataView;
  readonly payload: Uint8Array;
  readonly payloadView: DataView;
  readonly #value: Uint8Array;
  readonly #valueView: DataView;

  constructor(letter: string, keyBytes: number, payloadBytes: number) {
    this.bytes = new Uint8Array(keyBytes + payloadBytes).fill(letter.charCodeAt(0), 0, 1);
    this.key = this.bytes.subarray(0, keyBytes);
    this.keyView = viewOf(this.key);
    this.payload = this.bytes.subarray(keyBytes);
    this.payloadView = viewOf(this.payload);
    this.#value = new Uint8Array(CRC_BYTES + payloadBytes);
    this.#valueView = viewOf(this.#value);
  }

  /** The value to store: the checksum, then the payload. */
  sealed(): Uint8Array {
    this.#valueView.setUint32(0, crc32(this.bytes), true);
    this.#value.set(this.payload, CRC_BYTES);
    return this.#value;
  }
}

export interface Balance {
  readonly balance: Satoshi;
  /** The number of unspent outputs. */
  readonly count: number;
}

export const OUTPUT = new FixedRecord("u", 37, 36);
const LISTED_OUTPUT = new FixedRecord("a", 65, 36);
export const BALANCE = new FixedRecord("s", 21, 16);
const LOCATION = new FixedRecord("t", 33, 12);

function setUint64(view: DataView, at: number, value: number): void {
  view.setUint32(at, value >>> 0, true);
  view.setUint32(at + 4, Math.floor(value / 2 ** 32), true);
}

const getUint64 = (view: DataView, at: number): number =>
  view.getUint32(at, true) + view.getUint32(at + 4, true) * 2 ** 32;

function withOutputPayload(record: FixedRecord, { value, address, height }: Utxo): FixedRecord {
  record.payloadView.setBigUint64(0, value, true);
  record.payload.set(address, 8);
  setUint64(record.payloadView, 28, height);
  return record;
}

export function outputKey({ txid, index }: OutPoint): FixedRecord {
  OUTPUT.key.set(txid, 1);
  OUTPUT.keyView.setUint32(33, index);
  return OUTPUT;
}

export const outputRecord = (utxo: Utxo): FixedRecord =>
  withOutputPayload(outputKey(utxo.outPoint), utxo);

export const outputIn = ({ payload, payloadView }: FixedRecord, outPoint: OutPoint): Utxo => ({
  outPoint,
  value: payloadView.getBigUint64(0, true),
  address: payload.slice(8, 28),
  height: getUint64(payloadView, 28),
});

/** The key of an output in the index by address. */
export function listedKey({ address, value, outPoint }: Utxo): FixedRecord {
  const { key, keyView } = LISTED_OUTPUT;
  key.set(address, 1);
  // Inverted in halves, because inverting a bigint allocates.
  keyView.setBigUint64(21, value);
  keyView.setInt32(21, ~keyView.getInt32(21));
  keyView.setInt32(25, ~keyView.getInt32(25));
  key.set(outPoint.txid, 29);
  keyView.setUint32(61, outPoint.index);
  return LISTED_OUTPUT;
}

export const listedRecord = (utxo: Utxo): FixedRecord => withOutputPayload(listedKey(utxo), utxo);

export function balanceKey(address: Uint8Array): FixedRecord {
  BALANCE.key.set(address, 1);
  return BALANCE;
}

export function balanceRecord(address: Uint8Array, { balance, count }: Balance): FixedRecord {
  BALANCE.payloadView.setBigUint64(0, balance, true);
  setUint64(BALANCE.payloadView, 8, count);
  return balanceKey(address);
}

export const balanceIn = ({ payloadView }: FixedRecord): Balance => ({
  balance: payloadView.getBigUint64(0, true),
  count: getUint64(payloadView, 8),
});

export function locationRecord(txid: Uint8Array, height: Height, index: number): FixedRecord {
  LOCATION.key.set(txid, 1);
  setUint64(LOCATION.payloadView, 0, height);
  LOCATION.payloadView.setUint32(8, index, true);
  return LOCATION;
}
