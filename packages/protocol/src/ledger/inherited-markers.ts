// How the first blocks of a chain carry the markers of another chain's named payments
// (docs/reference/protocol.md#inherited-state). They are the payloads of transactions without inputs and outputs:
//
//   payload  0, which is no kind of request ‖ up to 18 records
//   record   the marker's key (16) ‖ txid ‖ order hash (8)
//
// A list of all these chunks would not fit into a genesis. So the genesis names their Merkle root, and the payload of
// one more such transaction ends each chunk with its audit path.

import { concatBytes } from "../codec/bytes.ts";
import { MARKER_INDEX } from "../codec/out-point.ts";
import type { Height, OutPoint, Transaction } from "../types/chain.ts";
import { MARKER_CHUNK_TXS, MAX_TX_PAYLOAD_BYTES, ORDER_HASH_BYTES } from "../types/limits.ts";
import type { NamedPayment } from "./markers.ts";
import { TX_VERSION } from "./params.ts";

const KIND = 0;
const KEY_BYTES = 16;
const ORDER_HASH_AT = KEY_BYTES + 32;
const RECORD_BYTES = ORDER_HASH_AT + ORDER_HASH_BYTES;
const MARKERS_PER_TX = Math.floor((MAX_TX_PAYLOAD_BYTES - 1) / RECORD_BYTES);

export const MARKERS_PER_CHUNK = MARKERS_PER_TX * MARKER_CHUNK_TXS;

/** The blocks that pay out a state: those with coins, and then those with markers. */
export const countStateBlocks = (
  state: { readonly chunks: readonly unknown[]; readonly markers?: number | undefined } | undefined,
): Height => (state?.chunks.length ?? 0) + Math.ceil((state?.markers ?? 0) / MARKERS_PER_CHUNK);

export interface InheritedMarker {
  /** From markerOutPointOf. */
  readonly at: OutPoint;
  readonly named: NamedPayment;
}

const carrierOf = (payload: Uint8Array): Transaction => ({
  body: { version: TX_VERSION, inputs: [], outputs: [], payload },
  witnesses: [],
});

/** The last transaction of a chunk of markers. */
export const pathTransactionOf = (path: readonly Uint8Array[]): Transaction =>
  carrierOf(concatBytes(...path));

/** The whole hashes in the payload of such a transaction. */
export const pathIn = ({ body: { payload } }: Transaction): Uint8Array[] =>
  Array.from({ length: Math.floor(payload.length / 32) }, (_, i) =>
    payload.subarray(32 * i, 32 * (i + 1)),
  );

/** The chunk that carries these markers, which are at most MARKERS_PER_CHUNK. It still lacks its audit path. */
export function markerChunkOf(markers: readonly InheritedMarker[]): Transaction[] {
  return Array.from({ length: Math.ceil(markers.length / MARKERS_PER_TX) }, (_, i) => {
    const records = markers
      .slice(i * MARKERS_PER_TX, (i + 1) * MARKERS_PER_TX)
      .flatMap(({ at, named }) => [at.txid.subarray(-KEY_BYTES), named.txid, named.orderHash]);
    return carrierOf(concatBytes(Uint8Array.of(KIND), ...records));
  });
}

/** Every other transaction of a valid block has an input. */
export const carriesMarkers = ({ body }: Transaction): boolean => body.inputs.length === 0;

/** The markers of a transaction that carries some. Undefined if it is malformed. */
export function decodeMarkers({ body }: Transaction): InheritedMarker[] | undefined {
  const { inputs, outputs, payload, terms } = body;
  const length = (payload.length - 1) / RECORD_BYTES;
  const isPlain = inputs.length === 0 && outputs.length === 0 && terms === undefined;
  if (!isPlain || payload[0] !== KIND || !Number.isInteger(length)) return undefined;
  return Array.from({ length }, (_, i) => {
    const record = payload.subarray(1 + i * RECORD_BYTES, 1 + (i + 1) * RECORD_BYTES);
    const txid = concatBytes(new Uint8Array(32 - KEY_BYTES), record.subarray(0, KEY_BYTES));
    const named = {
      txid: record.subarray(KEY_BYTES, ORDER_HASH_AT),
      orderHash: record.subarray(ORDER_HASH_AT),
    };
    return { at: { txid, index: MARKER_INDEX }, named };
  });
}
