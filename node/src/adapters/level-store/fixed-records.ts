// Encodes the records that every payment changes, without allocating. records.ts defines their
// format, and the tests compare the two. There is one record of each kind, and the next call
// overwrites it: LevelDB and the cache copy what they are given.

import { crc32 } from "node:zlib";
import type { Height, OutPoint, Satoshi } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { CRC_BYTES } from "./records.ts";

const viewOf = (bytes: Uint8Array): DataView =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

export const WORD_BYTES = 4;

/** After its letter, a key consists of whole words, and so does a payload. */
export class FixedRecord {
  /** The key, then the payload. */
  readonly bytes: Uint8Array;
  /** The same without the letter. */
  readonly words: Int32Array;
  /** The length of a typed array is a call in all but the highest tier of V8. */
  readonly wordCount: number;
  readonly keyWords: number;
  readonly key: Uint8Array;
  readonly keyView: DataView;
  readonly payload: Uint8Array;
  readonly payloadView: DataView;
  readonly #value: Uint8Array;
  readonly #valueView: DataView;

  constructor(letter: string, keyBytes: number, payloadBytes: number) {
    const buffer = new ArrayBuffer(WORD_BYTES - 1 + keyBytes + payloadBytes);
    this.bytes = new Uint8Array(buffer, WORD_BYTES - 1).fill(letter.charCodeAt(0), 0, 1);
    this.words = new Int32Array(buffer, WORD_BYTES);
    this.wordCount = this.words.length;
    this.keyWords = (keyBytes - 1) / WORD_BYTES;
    this.key = this.bytes.subarray(0, keyBytes);
    this.keyView = viewOf(this.key);
    this.payload = this.bytes.subarray(keyBytes);
    this.payloadView = viewOf(this.payload);
    this.#value = new Uint8Array(CRC_BYTES + payloadBytes);
    this.#valueView = viewOf(this.#value);
  }

  /** For so few words, a loop is faster than a view and set(). */
  copyFrom(from: Int32Array, fromAt: number): this {
    const { words, wordCount } = this;
    for (let at = 0; at < wordCount; at++) words[at] = from[fromAt + at] ?? 0;
    return this;
  }

  copyTo(to: Int32Array, toAt: number): void {
    to.set(this.words, toAt);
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
export const OUTPUT_ADDRESS = OUTPUT.payload.subarray(8, 28);
export const ADDRESS_WORDS = OUTPUT_ADDRESS.length / WORD_BYTES;
const LISTED_OUTPUT = new FixedRecord("a", 65, 36);
export const BALANCE = new FixedRecord("s", 21, 16);
export const LOCATION = new FixedRecord("t", 33, 12);

function setUint64(view: DataView, at: number, value: number): void {
  view.setUint32(at, value >>> 0, true);
  view.setUint32(at + 4, Math.floor(value / 2 ** 32), true);
}

const getUint64 = (view: DataView, at: number): number =>
  view.getUint32(at, true) + view.getUint32(at + 4, true) * 2 ** 32;

export function outputKey({ txid, index }: OutPoint): FixedRecord {
  OUTPUT.key.set(txid, 1);
  OUTPUT.keyView.setUint32(33, index);
  return OUTPUT;
}

export function outputRecord({ outPoint, value, address, height }: Utxo): FixedRecord {
  OUTPUT.payloadView.setBigUint64(0, value, true);
  OUTPUT_ADDRESS.set(address);
  setUint64(OUTPUT.payloadView, 28, height);
  return outputKey(outPoint);
}

/** The output that OUTPUT holds. */
export const outputAt = (outPoint: OutPoint): Utxo => ({
  outPoint,
  value: OUTPUT.payloadView.getBigUint64(0, true),
  address: OUTPUT_ADDRESS.slice(),
  height: getUint64(OUTPUT.payloadView, 28),
});

/** The record in the index by address of the output that OUTPUT holds. */
export function listedRecord(): FixedRecord {
  const { key, keyView, words } = LISTED_OUTPUT;
  key.set(OUTPUT_ADDRESS, 1);
  // Inverted in halves, because inverting a bigint allocates.
  keyView.setUint32(21, ~OUTPUT.payloadView.getUint32(4, true));
  keyView.setUint32(25, ~OUTPUT.payloadView.getUint32(0, true));
  // The rest is the outpoint and the payload.
  words.set(OUTPUT.words, ADDRESS_WORDS + 2);
  return LISTED_OUTPUT;
}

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
