// Reads two parts of an encoded block without the SSZ library, which is too large for a page that only pays. The other
// parts are not checked, so this is for clients, and never for consensus.
//
//   block        header ‖ offsets of the last commit, the evidence, the transactions, perhaps the late precommits ‖ those
//   light block  header ‖ two offsets ‖ certificate ‖ validators

import type { Transaction } from "../types/chain.ts";
import { MAX_BLOCK_TXS, MAX_FRAME_BYTES } from "../types/limits.ts";
import { decodeSsz } from "./decode.ts";
import { ParsedTransaction } from "./transaction.ts";

const HEADER_BYTES = 278;
const HEIGHT_AT = 2;
const OFFSET_BYTES = 4;

const viewOf = (bytes: Uint8Array): DataView =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

function readHeader(bytes: Uint8Array) {
  if (bytes.length < HEADER_BYTES) throw new RangeError("the header is cut off");
  const height = Number(viewOf(bytes).getBigUint64(HEIGHT_AT, true));
  return { height, encoded: bytes.subarray(0, HEADER_BYTES) };
}

function readTransactions(bytes: Uint8Array): readonly Transaction[] {
  const view = viewOf(bytes);
  const offset = (from: number, index: number): number =>
    view.getUint32(from + OFFSET_BYTES * index, true);
  const hasLatePrecommits = offset(HEADER_BYTES, 0) === HEADER_BYTES + 4 * OFFSET_BYTES;
  const start = offset(HEADER_BYTES, 2);
  const end = hasLatePrecommits ? offset(HEADER_BYTES, 3) : bytes.length;
  const count = start === end ? 0 : offset(start, 0) / OFFSET_BYTES;
  if (!Number.isInteger(count) || count > MAX_BLOCK_TXS)
    throw new RangeError(`a list of ${count} transactions`);
  const startOf = (index: number): number => (index < count ? start + offset(start, index) : end);
  return Array.from(
    { length: count },
    (_, index) => new ParsedTransaction(view, startOf(index), startOf(index + 1)),
  );
}

/** Of a block or a light block. @throws CodedError CODEC_MALFORMED or CODEC_TOO_LARGE. */
export const headerWithin = (
  block: Uint8Array,
): { readonly height: number; readonly encoded: Uint8Array } =>
  decodeSsz({ deserialize: readHeader }, block, "block", MAX_FRAME_BYTES);

/** They are views of `block`. @throws CodedError CODEC_MALFORMED or CODEC_TOO_LARGE. */
export const transactionsWithin = (block: Uint8Array): readonly Transaction[] =>
  decodeSsz({ deserialize: readTransactions }, block, "block", MAX_FRAME_BYTES);
