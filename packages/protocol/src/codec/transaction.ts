// Parses a transaction by hand, so that it keeps its encoding: it is hashed once, and written again by copying
// (docs/design/performance.md#transactions). The parser accepts exactly what TransactionSchema accepts;
// transaction.test.ts compares the two.
//
//   transaction  offset of the body (8) ‖ offset of the witnesses ‖ body ‖ witnesses
//   body         version ‖ offset of the inputs (14) ‖ offset of the outputs ‖ offset of the payload ‖ those three
//   with terms   version ‖ offset of the inputs (78) ‖ offset of the outputs ‖ offset of the payload ‖ offset of the
//                references ‖ payer ‖ payment id ‖ expiry ‖ fee ‖ order hash ‖ those four; each witness begins with its kind
//
// Numbers are little-endian. An offset has 4 bytes, and counts from the start of the transaction or of the body.

import type {
  OutPoint,
  OutputReference,
  PaymentTerms,
  Transaction,
  TransactionBody,
  TransactionIds,
  TxOutput,
  Witness,
} from "../types/chain.ts";
import {
  MAX_TX_INPUTS,
  MAX_TX_OUTPUTS,
  MAX_TX_PAYLOAD_BYTES,
  ORDER_HASH_BYTES,
  PAYMENT_ID_BYTES,
  REFERENCE_BYTES,
} from "../types/limits.ts";

/** The body follows the transaction's two offsets. */
const BODY_BEGIN = 8;
/** The version and the body's three offsets. */
const BODY_FIXED_BYTES = 14;
/** The terms follow the version and four offsets. */
const PAYER_AT = BODY_BEGIN + 18;
const PAYMENT_ID_AT = PAYER_AT + 20;
const EXPIRY_AT = PAYMENT_ID_AT + PAYMENT_ID_BYTES;
const FEE_AT = EXPIRY_AT + 8;
const ORDER_HASH_AT = FEE_AT + 8;
const BODY_FIXED_BYTES_WITH_TERMS = ORDER_HASH_AT + ORDER_HASH_BYTES - BODY_BEGIN;
const INPUT_BYTES = 36;
const OUTPUT_BYTES = 28;
const WITNESS_BYTES = 96;
const NO_PAYLOAD = new Uint8Array(0);

/** The only kind of witness so far: a public key and its signature. */
export const ED25519_WITNESS = 1;

/** A larger transaction always keeps its parts, so that no loop builds them again and again. */
const MAX_PACKED_BYTES = 1024;

/**
 * "kept": `body` and `witnesses` are ordinary fields. "packed": they are built at each read, so a waiting payment is one
 * object instead of 24. Collecting those objects was a tenth of a validator's CPU time.
 */
export type Parts = "kept" | "packed";

export type TransactionCounts = Readonly<Record<"outputs" | "payloadBytes" | "witnesses", number>>;

/** Returns `build` with a memory of its last call, because rules read one transaction several times in a row. */
function rememberingLast<T>(build: (tx: ParsedTransaction) => T): (this: ParsedTransaction) => T {
  let lastTx: ParsedTransaction | undefined;
  let last: T | undefined;
  return function (): T {
    if (lastTx !== this || last === undefined) last = build(this);
    // oxlint-disable-next-line no-this-alias -- The getter's receiver is the key of the memory.
    lastTx = this;
    return last;
  };
}

/**
 * A transaction with the bytes that it was parsed from. The bytes and the ids are private, so a copy made by spreading
 * or cloning is a plain Transaction without them. Hashes, addresses, keys and signatures are views of the bytes.
 * It must not be changed in place: the bytes and the ids would not follow.
 */
export class ParsedTransaction implements Transaction {
  // These are the object's own enumerable properties, not the prototype's, so that a copy gets them.
  static readonly #BODY = { enumerable: true, get: rememberingLast((tx) => tx.#body()) };
  static readonly #WITNESSES = { enumerable: true, get: rememberingLast((tx) => tx.#witnesses()) };

  declare readonly body: TransactionBody;
  declare readonly witnesses: readonly Witness[];
  readonly #source: DataView;
  readonly #start: number;
  readonly #end: number;
  readonly #parts: Parts;
  #ids: TransactionIds | undefined;

  /**
   * Parses `source` from `start` to `end`. Nothing may write to `source` afterwards.
   * @throws RangeError if that is not the encoding of a transaction.
   */
  constructor(source: DataView, start = 0, end: number = source.byteLength, parts: Parts = "kept") {
    checkLayout(source, start, end);
    this.#source = source;
    this.#start = start;
    this.#end = end;
    this.#parts = parts;
    if (parts === "packed" && end - start <= MAX_PACKED_BYTES) {
      Object.defineProperty(this, "body", ParsedTransaction.#BODY);
      Object.defineProperty(this, "witnesses", ParsedTransaction.#WITNESSES);
    } else {
      this.body = this.#body();
      this.witnesses = this.#witnesses();
    }
  }

  /** The encoding, not a copy of it. */
  get bytes(): Uint8Array {
    return viewOf(this.#source, this.#start, this.sizeBytes);
  }

  get sizeBytes(): number {
    return this.#end - this.#start;
  }

  /** The inputs, without the rest of the body. */
  get inputs(): readonly OutPoint[] {
    const source = this.#source;
    return readList(
      INPUTS,
      source,
      inputsAtIn(source, this.#start),
      outputsAtIn(source, this.#start),
    );
  }

  /** The terms, without the rest of the body. */
  get terms(): PaymentTerms | undefined {
    const source = this.#source;
    const start = this.#start;
    if (!hasTermsAt(source, start, this.#end)) return undefined;
    const referencesAt = payloadEndIn(source, start, this.#end);
    return {
      payer: viewOf(source, start + PAYER_AT, 20),
      paymentId: viewOf(source, start + PAYMENT_ID_AT, PAYMENT_ID_BYTES),
      expiresAtMs: expiryIn(source, start),
      fee: source.getBigUint64(start + FEE_AT, true),
      orderHash: viewOf(source, start + ORDER_HASH_AT, ORDER_HASH_BYTES),
      references: readList(REFERENCES, source, referencesAt, witnessesAtIn(source, start)),
    };
  }

  get counts(): TransactionCounts {
    const source = this.#source;
    const outputsAt = outputsAtIn(source, this.#start);
    const payloadAt = payloadAtIn(source, this.#start);
    const witnessesAt = witnessesAtIn(source, this.#start);
    return {
      outputs: (payloadAt - outputsAt) / OUTPUT_BYTES,
      payloadBytes: payloadEndIn(source, this.#start, this.#end) - payloadAt,
      witnesses:
        (this.#end - witnessesAt) / witnessLayoutIn(source, this.#start, this.#end).itemBytes,
    };
  }

  /** The ids, computed at the first call. The caller supplies the hashing, which the codec may not import. */
  ids(compute: (tx: Transaction, bytes: Uint8Array) => TransactionIds): TransactionIds {
    this.#ids ??= compute(this, this.bytes);
    return this.#ids;
  }

  /** The same transaction, packed in memory of its own. */
  detached(): ParsedTransaction {
    const isAlone = this.sizeBytes === this.#source.buffer.byteLength;
    if (isAlone && this.#parts === "packed") return this;
    const source = isAlone ? this.#source : new DataView(this.bytes.slice().buffer);
    const copy = new ParsedTransaction(source, 0, this.sizeBytes, "packed");
    copy.#ids = this.#ids;
    return copy;
  }

  #body(): TransactionBody {
    const source = this.#source;
    const start = this.#start;
    const outputsAt = outputsAtIn(source, start);
    const payloadAt = payloadAtIn(source, start);
    const payloadBytes = payloadEndIn(source, start, this.#end) - payloadAt;
    const version = source.getUint16(start + BODY_BEGIN, true);
    const outputs = readList(OUTPUTS, source, outputsAt, payloadAt);
    // The payload is a copy, because the keys of a validator's request outlive their block.
    const payload =
      payloadBytes === 0 ? NO_PAYLOAD : viewOf(source, payloadAt, payloadBytes).slice();
    const { inputs, terms } = this;
    return terms === undefined
      ? { version, inputs, outputs, payload }
      : { version, inputs, outputs, payload, terms };
  }

  #witnesses(): readonly Witness[] {
    const layout = witnessLayoutIn(this.#source, this.#start, this.#end);
    return readList(layout, this.#source, witnessesAtIn(this.#source, this.#start), this.#end);
  }
}

const inputsAtIn = (source: DataView, start: number): number =>
  start + BODY_BEGIN + source.getUint32(start + BODY_BEGIN + 2, true);
const outputsAtIn = (source: DataView, start: number): number =>
  start + BODY_BEGIN + source.getUint32(start + BODY_BEGIN + 6, true);
const payloadAtIn = (source: DataView, start: number): number =>
  start + BODY_BEGIN + source.getUint32(start + BODY_BEGIN + 10, true);
const witnessesAtIn = (source: DataView, start: number): number =>
  start + source.getUint32(start + 4, true);
const payloadEndIn = (source: DataView, start: number, end: number): number =>
  hasTermsAt(source, start, end)
    ? start + BODY_BEGIN + source.getUint32(start + BODY_BEGIN + 14, true)
    : witnessesAtIn(source, start);
const witnessLayoutIn = (source: DataView, start: number, end: number): ListLayout<Witness> =>
  hasTermsAt(source, start, end) ? WITNESSES_WITH_KIND : WITNESSES;
const expiryIn = (source: DataView, start: number): number =>
  source.getUint32(start + EXPIRY_AT, true) +
  2 ** 32 * source.getUint32(start + EXPIRY_AT + 4, true);

/** Whether the encoded transaction has the layout with terms. */
export const hasTermsAt = (source: DataView, start: number, end: number): boolean =>
  end - start >= BODY_BEGIN + BODY_FIXED_BYTES_WITH_TERMS &&
  source.getUint32(start + BODY_BEGIN + 2, true) === BODY_FIXED_BYTES_WITH_TERMS;

/** @throws RangeError if these bytes are not the encoding of a transaction. Afterwards no read of them can fail. */
function checkLayout(source: DataView, start: number, end: number): void {
  if (end < start + BODY_BEGIN + BODY_FIXED_BYTES)
    throw new RangeError(`${end - start} bytes are too few for a transaction`);
  if (end > source.byteLength) throw new RangeError("the transaction ends after its bytes");
  const hasTerms = hasTermsAt(source, start, end);
  const inputsAt = inputsAtIn(source, start);
  const isFixedPartExact =
    source.getUint32(start, true) === BODY_BEGIN &&
    (hasTerms || inputsAt === start + BODY_BEGIN + BODY_FIXED_BYTES);
  if (!isFixedPartExact) throw new RangeError("a first offset is not the end of the fixed part");
  const outputsAt = outputsAtIn(source, start);
  const payloadAt = payloadAtIn(source, start);
  const witnessesAt = witnessesAtIn(source, start);
  const payloadEnd = payloadEndIn(source, start, end);
  const isAscending =
    inputsAt <= outputsAt &&
    outputsAt <= payloadAt &&
    payloadAt <= payloadEnd &&
    payloadEnd <= witnessesAt &&
    witnessesAt <= end;
  if (!isAscending) throw new RangeError("an offset is out of order or out of bounds");
  checkList(INPUTS, outputsAt - inputsAt);
  checkList(OUTPUTS, payloadAt - outputsAt);
  const payloadBytes = payloadEnd - payloadAt;
  if (payloadBytes > MAX_TX_PAYLOAD_BYTES)
    throw new RangeError(
      `${payloadBytes} bytes of payload, at most ${MAX_TX_PAYLOAD_BYTES} allowed`,
    );
  checkList(witnessLayoutIn(source, start, end), end - witnessesAt);
  if (!hasTerms) return;
  checkList(REFERENCES, witnessesAt - payloadEnd);
  if (!Number.isSafeInteger(expiryIn(source, start)))
    throw new RangeError("the expiry is above 2^53 - 1");
  for (let at = witnessesAt; at < end; at += WITNESSES_WITH_KIND.itemBytes) {
    const kind = source.getUint8(at);
    if (kind !== ED25519_WITNESS) throw new RangeError(`a witness of kind ${kind}`);
  }
}

/** For a loop over a block's transactions: it builds none of their parts. */
export function countsOf(tx: Transaction): TransactionCounts {
  if (tx instanceof ParsedTransaction) return tx.counts;
  const { outputs, payload } = tx.body;
  return { outputs: outputs.length, payloadBytes: payload.length, witnesses: tx.witnesses.length };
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
  read: (source, at) => ({
    value: source.getBigUint64(at, true),
    address: viewOf(source, at + 8, 20),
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

const WITNESSES_WITH_KIND: ListLayout<Witness> = {
  name: "witnesses",
  itemBytes: 1 + WITNESS_BYTES,
  maxItems: MAX_TX_INPUTS + 1,
  read: (source, at) => WITNESSES.read(source, at + 1),
};

const REFERENCES: ListLayout<OutputReference> = {
  name: "references",
  itemBytes: 2 + REFERENCE_BYTES,
  maxItems: MAX_TX_OUTPUTS,
  read: (source, at) => ({
    index: source.getUint16(at, true),
    reference: viewOf(source, at + 2, REFERENCE_BYTES),
  }),
};

function checkList({ name, itemBytes, maxItems }: ListLayout<unknown>, sizeBytes: number): void {
  const count = sizeBytes / itemBytes;
  if (!Number.isInteger(count)) throw new RangeError(`${sizeBytes} bytes are no whole ${name}`);
  if (count > maxItems) throw new RangeError(`${count} ${name}, at most ${maxItems} allowed`);
}

function readList<T>(layout: ListLayout<T>, source: DataView, start: number, end: number): T[] {
  const { itemBytes, read } = layout;
  const items: T[] = Array((end - start) / itemBytes);
  for (let i = 0; i < items.length; i++) items[i] = read(source, start + i * itemBytes);
  return items;
}

const viewOf = (source: DataView, at: number, sizeBytes: number): Uint8Array =>
  new Uint8Array(source.buffer, source.byteOffset + at, sizeBytes);
