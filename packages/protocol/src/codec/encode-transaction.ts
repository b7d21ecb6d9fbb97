// Encodes a transaction without the SSZ library, which is too large for a page that only pays. transaction.ts has the
// layout, and transaction.test.ts compares the result with the library's.

import type { Transaction, TransactionBody } from "../types/chain.ts";
import { concatBytes, littleEndian } from "./bytes.ts";
import { ED25519_WITNESS } from "./transaction.ts";

const OFFSET_BYTES = 4;

/** An SSZ container whose fixed part is `before`, an offset for each of the `variable` fields, and `after`. */
function container(
  before: readonly Uint8Array[],
  variable: readonly Uint8Array[],
  after: readonly Uint8Array[] = [],
): Uint8Array {
  let at = OFFSET_BYTES * variable.length;
  for (const field of [...before, ...after]) at += field.length;
  const offsets = variable.map((field) => {
    const offset = littleEndian(at, OFFSET_BYTES);
    at += field.length;
    return offset;
  });
  return concatBytes(...before, ...offsets, ...after, ...variable);
}

const list = <T>(items: readonly T[], fieldsOf: (item: T) => readonly Uint8Array[]): Uint8Array =>
  concatBytes(...items.flatMap(fieldsOf));

/** What the txid is the hash of. */
export function encodeTransactionBody(body: TransactionBody): Uint8Array {
  const version = [littleEndian(body.version, 2)];
  const lists = [
    list(body.inputs, ({ txid, index }) => [txid, littleEndian(index, 4)]),
    list(body.outputs, ({ value, address }) => [littleEndian(value, 8), address]),
    body.payload,
  ];
  if (body.terms === undefined) return container(version, lists);
  const { references, payer, paymentId, expiresAtMs, fee, orderHash } = body.terms;
  return container(
    version,
    [...lists, list(references, ({ index, reference }) => [littleEndian(index, 2), reference])],
    [payer, paymentId, littleEndian(expiresAtMs, 8), littleEndian(fee, 8), orderHash],
  );
}

/** Encodes the fields, also of a decoded transaction. */
export function encodeTransaction({ body, witnesses }: Transaction): Uint8Array {
  const kind = body.terms === undefined ? [] : [Uint8Array.of(ED25519_WITNESS)];
  const signed = list(witnesses, ({ publicKey, signature }) => [...kind, publicKey, signature]);
  return container([], [encodeTransactionBody(body), signed]);
}
