// Markers, by which the ledger accepts each payment id of a payer only once (docs/design/payments.md).
//
// A marker is stored among the unspent outputs, as rows of value 0 at outpoints that no transaction may spend. So the
// state root, snapshots, pruning and backups cover markers without knowing them. Only this module knows their layout:
//
//   row      txid of its outpoint       its 20 address bytes
//   marker   16 zeros ‖ key             key of the next marker that ends in the same second ‖ position (2) ‖ is named (1)
//   head     as its marker              the first 20 bytes of the txid; only for a named payment
//   tail     as its marker              the other 12 bytes of the txid ‖ order hash (8); only for a named payment
//   second   24 zeros ‖ Unix second     key of the first marker that ends in this second
//   summary  32 zeros                   number of markers (8) ‖ first second that may have markers (8)
//
// Numbers are big-endian. The markers of one second form a linked list, because the ledger reads by outpoint only.

import { concatBytes, isZero, uint64BigEndian } from "../codec/bytes.ts";
import { MARKER_INDEX } from "../codec/out-point.ts";
import { isNamed } from "../crypto/payment-id.ts";
import type { Height, OutPoint, PaymentTerms, UnixMs } from "../types/chain.ts";
import { invariant } from "../types/errors.ts";
import type { Utxo } from "../types/ledger.ts";
import { MAX_BLOCK_TXS, NAMED_MARKER_MS, UNNAMED_MARKER_MS } from "../types/limits.ts";
import type { UtxoView } from "./utxo-view.ts";

const HEAD_INDEX = MARKER_INDEX + 1;
const TAIL_INDEX = MARKER_INDEX + 2;
const SECOND_INDEX = MARKER_INDEX + 3;
const SUMMARY: OutPoint = { txid: new Uint8Array(32), index: MARKER_INDEX + 4 };

const secondAt = (second: number): OutPoint => ({
  txid: concatBytes(new Uint8Array(24), uint64BigEndian(second)),
  index: SECOND_INDEX,
});

const KEY_BYTES = 16;
const ROW_BYTES = 20;
const POSITION_AT = KEY_BYTES;
const IS_NAMED_AT = KEY_BYTES + 2;
const NO_KEY = new Uint8Array(KEY_BYTES);

/**
 * A block deletes at most this many markers, and each second that it passes counts as one. That is more than a block
 * can add, together with the 3,600 seconds of the longest interval between blocks. So the deletion always catches up.
 */
export const MAX_DELETION_STEPS = 2 * MAX_BLOCK_TXS;

/** What the ledger remembers of a payment. */
export interface Marker {
  /** The block that has the payment; 0 if an earlier chain has it. */
  readonly height: Height;
  /** Among the transactions of that block. */
  readonly position: number;
  /** Only for a named payment. They identify it even if its block is pruned. */
  readonly named?: NamedPayment | undefined;
}

export interface NamedPayment {
  readonly txid: Uint8Array;
  readonly orderHash: Uint8Array;
}

/** The time from which a block may delete the marker of this payment. */
export const markerEndOf = (terms: Pick<PaymentTerms, "expiresAtMs" | "orderHash">): UnixMs =>
  terms.expiresAtMs + (isNamed(terms) ? NAMED_MARKER_MS : UNNAMED_MARKER_MS);

/** The marker at an outpoint from markerOutPointOf. */
export function findMarker(view: UtxoView, at: OutPoint): Marker | undefined {
  const row = view.utxo(at);
  if (row === undefined) return undefined;
  const { height, address } = row;
  const position = numbersIn(row).getUint16(POSITION_AT);
  if (address[IS_NAMED_AT] === 0) return { height, position };
  const details = concatBytes(...detailRowsOf(view, at).map((one) => one.address));
  return { height, position, named: { txid: details.slice(0, 32), orderHash: details.slice(32) } };
}

/**
 * The markers in the list that the row at this outpoint begins, if that list ends after `timeMs`. A state may still hold
 * ended markers, because a block deletes a limited number. Any other row gives none.
 */
export function* lastingMarkersFrom(
  view: UtxoView,
  row: OutPoint,
  timeMs: UnixMs,
): Generator<OutPoint> {
  if (row.index !== SECOND_INDEX) return;
  const second = new DataView(row.txid.buffer, row.txid.byteOffset).getBigUint64(24);
  if (Number(second) * 1_000 <= timeMs) return;
  for (let key = keyIn(view.utxo(row)); !isZero(key);) {
    const at = { txid: concatBytes(NO_KEY, key), index: MARKER_INDEX };
    yield at;
    key = keyIn(view.utxo(at));
  }
}

/** How many markers the state holds. */
export const countMarkers = (view: UtxoView): number => readSummary(view)?.count ?? 0;

/** The state of a block that is being applied. */
export interface MarkerRows extends UtxoView {
  put(row: Utxo): void;
  delete(row: Utxo): void;
}

/** The changes of one block to the markers: any number of add(), then one finish(). */
export class BlockMarkers {
  readonly #rows: MarkerRows;
  readonly #height: Height;
  /** The first key of each list that this block has added to. */
  readonly #firstKeys = new Map<number, Uint8Array>();
  #added = 0;

  constructor(rows: MarkerRows, height: Height) {
    this.#rows = rows;
    this.#height = height;
  }

  /** No marker may exist at this outpoint, and `endMs` must be later than the block. */
  add(at: OutPoint, { height, position, named }: Marker, endMs: UnixMs): void {
    const second = Math.ceil(endMs / 1_000);
    const address = new Uint8Array(ROW_BYTES);
    address.set(this.#firstKeys.get(second) ?? keyIn(this.#rows.utxo(secondAt(second))));
    address[POSITION_AT] = position >> 8;
    address[POSITION_AT + 1] = position & 0xff;
    address[IS_NAMED_AT] = named === undefined ? 0 : 1;
    this.#rows.put({ outPoint: at, value: 0n, address, height });
    this.#firstKeys.set(second, at.txid.subarray(-KEY_BYTES));
    this.#added++;
    if (named === undefined) return;
    const details = concatBytes(named.txid, named.orderHash);
    this.#write({ txid: at.txid, index: HEAD_INDEX }, details.subarray(0, ROW_BYTES));
    this.#write({ txid: at.txid, index: TAIL_INDEX }, details.subarray(ROW_BYTES));
  }

  /** Deletes ended markers: the earliest second first, and within a second the newest marker first. */
  finish(timestampMs: UnixMs): void {
    for (const [second, key] of this.#firstKeys) this.#write(secondAt(second), key);
    const now = Math.floor(timestampMs / 1_000);
    const before = readSummary(this.#rows);
    let { count, second } = before ?? { count: 0, second: 0 };
    let steps = MAX_DELETION_STEPS;
    while (count > 0 && second <= now && steps > 0) {
      const deleted = this.#deleteList(second, steps);
      count -= deleted;
      steps -= deleted;
      if (steps === 0) break;
      second++;
      steps--;
    }
    if (count === 0) second = now + 1;
    count += this.#added;
    if (count === 0) this.#write(SUMMARY, undefined);
    else if (count !== before?.count || second !== before.second)
      this.#write(SUMMARY, concatBytes(uint64BigEndian(count), uint64BigEndian(second)));
  }

  /** Deletes up to `most` markers of one second, and returns their number. */
  #deleteList(second: number, most: number): number {
    const list = secondAt(second);
    let key = keyIn(this.#rows.utxo(list));
    let deleted = 0;
    for (; deleted < most && !isZero(key); deleted++) {
      const at = { txid: concatBytes(NO_KEY, key), index: MARKER_INDEX };
      const row = this.#rows.utxo(at);
      invariant(row !== undefined, "a list names only markers that exist");
      if (row.address[IS_NAMED_AT] === 1)
        for (const detail of detailRowsOf(this.#rows, at)) this.#rows.delete(detail);
      this.#rows.delete(row);
      key = keyIn(row);
    }
    if (deleted > 0) this.#write(list, isZero(key) ? undefined : key);
    return deleted;
  }

  /** Replaces the row at this outpoint, or deletes it. */
  #write(outPoint: OutPoint, bytes: Uint8Array | undefined): void {
    const old = this.#rows.utxo(outPoint);
    if (old !== undefined) this.#rows.delete(old);
    if (bytes === undefined) return;
    const address = new Uint8Array(ROW_BYTES);
    address.set(bytes);
    this.#rows.put({ outPoint, value: 0n, address, height: this.#height });
  }
}

const keyIn = (row: Utxo | undefined): Uint8Array => row?.address.subarray(0, KEY_BYTES) ?? NO_KEY;

const numbersIn = ({ address }: Utxo): DataView =>
  new DataView(address.buffer, address.byteOffset, ROW_BYTES);

function detailRowsOf(view: UtxoView, { txid }: OutPoint): Utxo[] {
  return [HEAD_INDEX, TAIL_INDEX].map((index) => {
    const row = view.utxo({ txid, index });
    invariant(row !== undefined, "the marker of a named payment has three rows");
    return row;
  });
}

function readSummary(view: UtxoView): { count: number; second: number } | undefined {
  const row = view.utxo(SUMMARY);
  if (row === undefined) return undefined;
  const numbers = numbersIn(row);
  return { count: Number(numbers.getBigUint64(0)), second: Number(numbers.getBigUint64(8)) };
}
