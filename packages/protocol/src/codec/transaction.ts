// Parses a transaction by hand, so that it keeps its encoding: it is hashed once, and written again by copying
// (docs/design/performance.md#transactions). The parser accepts exactly what TransactionSchema accepts;
// transaction.test.ts compares the two.
//
//   transaction  offset of the body (8) ‖ offset of the witnesses ‖ body ‖ witnesses
//   body         version ‖ offset of the inputs (14) ‖ offset of the outputs ‖ offset of the payload ‖ those three
//
// Numbers are little-endian. An offset has 4 bytes, and counts from the start of the transaction or of the body.

import type {
  OutPoint,
  Transaction,
  TransactionBody,
  TransactionIds,
  TxOutput,
  Witness,
} from "../types/chain.ts";
import { MAX_TX_INPUTS, MAX_TX_OUTPUTS, MAX_TX_PAYLOAD_BYTES } from "../types/limits.ts";

/** The body follows the transaction's two offsets. */
const BODY_BEGIN = 8;
/** The version and the body's three offsets. */
const BODY_FIXED_BYTES = 14;
const INPUT_BYTES = 36;
const OUTPUT_BYTES = 28;
const WITNESS_BYTES = 96;
const NO_PAYLOAD = new Uint8Array(0);

/**
 * A transaction with the bytes that it was parsed from. The bytes and the ids are private, so a copy made by spreading
 * or cloning is a plain Transaction without them. Hashes, keys and signatures are views of the bytes.
 * It must not be changed in place: the bytes and the ids would not follow.
 */
export class ParsedTransaction implements Transaction {
  readonly body: TransactionBody;
  readonly witnesses: readonly Witness[];
  readonly #bytes: Uint8Array;
  #ids: TransactionIds | undefined;

  /**
   * Parses `source` from `start` to `end`. Nothing may write to `source` afterwards.
   * @throws RangeError if that is not the encoding of a transaction.
   */
  constructor(source: DataView, start = 0, end: number = source.byteLength) {
    const bodyAt = start + BODY_BEGIN;
    const inputsAt = bodyAt + BODY_FIXED_BYTES;
    if (end < inputsAt) throw new RangeError(`${end - start} bytes are too few for a transaction`);
    const isFixedPartExact =
      source.getUint32(start, true) === BODY_BEGIN &&
      source.getUint32(bodyAt + 2, true) === BODY_FIXED_BYTES;
    if (!isFixedPartExact) throw new RangeError("a first offset is not the end of the fixed part");
    const outputsAt = bodyAt + source.getUint32(bodyAt + 6, true);
    const payloadAt = bodyAt + source.getUint32(bodyAt + 10, true);
    const witnessesAt = start + source.getUint32(start + 4, true);
    const isAscending =
      inputsAt <= outputsAt &&
      outputsAt <= payloadAt &&
      payloadAt <= witnessesAt &&
      witnessesAt <= end;
    if (!isAscending) throw new RangeError("an offset is out of order or out of bounds");
    this.body = {
      version: source.getUint16(bodyAt, true),
      inputs: readList(INPUTS, source, inputsAt, outputsAt),
      outputs: readList(OUTPUTS, source, outputsAt, payloadAt),
      payload: readPayload(source, payloadAt, witnessesAt),
    };
    this.witnesses = readList(WITNESSES, source, witnessesAt, end);
    this.#bytes = viewOf(source, start, end - start);
  }

  /** The encoding, not a copy of it. */
  get bytes(): Uint8Array {
    return this.#bytes;
  }

  /** The ids, computed at the first call. The caller supplies the hashing, which the codec may not import. */
  ids(compute: (tx: Transaction, bytes: Uint8Array) => TransactionIds): TransactionIds {
    this.#ids ??= compute(this, this.#bytes);
    return this.#ids;
  }

  /** The same transaction in memory of its own. */
  detached(): ParsedTransaction {
    if (this.#bytes.length === this.#bytes.buffer.byteLength) return this;
    const copy = new ParsedTransaction(new DataView(this.#bytes.slice().buffer));
    copy.#ids = this.#ids;
    return copy;
  }
}

/** For keeping a transaction: one from a block would otherwise keep all of that block's transactions in memory. */
export const detached = (tx: Transaction): Transaction =>
  tx instanceof ParsedTransaction ? tx.detached() : tx;

/** The encoded body inside an encoded transaction, without a copy. */
export function bodyWithin(transaction: Uint8Array): Uint8Array {
  let witnessesAt = 0;
  for (let at = BODY_BEGIN - 1; at >= 4; at--)
    witnessesAt = 256 * witnessesAt + (transaction[at] ?? 0);
  return transaction.subarray(BODY_BEGIN, witnessesAt);
}

/** A list whose items all have the same size. */
interface ListLayout<T> {
  readonly name: string;
  readonly itemBytes: number;
  readonly maxItems: number;
  readonly read: (source: DataView, at: number) => T;
}

const INPUTS: ListLayout<OutPoint> = {
  name: "inputs",
  itemBytes: INPUT_BYTES,
  maxItems: MAX_TX_INPUTS,
  read: (source, at) => ({ txid: viewOf(source, at, 32), index: source.getUint32(at + 32, true) }),
};

const OUTPUTS: ListLayout<TxOutput> = {
  name: "outputs",
  itemBytes: OUTPUT_BYTES,
  maxItems: MAX_TX_OUTPUTS,
  // The address is a copy, because an unspent output outlives its block.
  read: (source, at) => ({
    value: source.getBigUint64(at, true),
    address: copyOf(source, at + 8, 20),
  }),
};

const WITNESSES: ListLayout<Witness> = {
  name: "witnesses",
  itemBytes: WITNESS_BYTES,
  maxItems: MAX_TX_INPUTS,
  read: (source, at) => ({
    publicKey: viewOf(source, at, 32),
    signature: viewOf(source, at + 32, 64),
  }),
};

function readList<T>(layout: ListLayout<T>, source: DataView, start: number, end: number): T[] {
  const { name, itemBytes, maxItems, read } = layout;
  const count = (end - start) / itemBytes;
  if (!Number.isInteger(count)) throw new RangeError(`${end - start} bytes are no whole ${name}`);
  if (count > maxItems) throw new RangeError(`${count} ${name}, at most ${maxItems} allowed`);
  const items: T[] = Array(count);
  for (let i = 0; i < count; i++) items[i] = read(source, start + i * itemBytes);
  return items;
}

function readPayload(source: DataView, start: number, end: number): Uint8Array {
  const sizeBytes = end - start;
  if (sizeBytes > MAX_TX_PAYLOAD_BYTES)
    throw new RangeError(`${sizeBytes} bytes of payload, at most ${MAX_TX_PAYLOAD_BYTES} allowed`);
  return sizeBytes === 0 ? NO_PAYLOAD : copyOf(source, start, sizeBytes);
}

const viewOf = (source: DataView, at: number, sizeBytes: number): Uint8Array =>
  new Uint8Array(source.buffer, source.byteOffset + at, sizeBytes);

function copyOf(source: DataView, at: number, sizeBytes: number): Uint8Array {
  const copy = new Uint8Array(sizeBytes);
  for (let i = 0; i < sizeBytes; i++) copy[i] = source.getUint8(at + i);
  return copy;
}
