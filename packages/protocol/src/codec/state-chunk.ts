// A chunk of an inherited state, as a file holds it: the SSZ list of its transactions.

import { ListCompositeType, type ValueOf } from "@chainsafe/ssz";
import type { Transaction } from "../types/chain.ts";
import { MARKER_CHUNK_TXS, MAX_BLOCK_BYTES } from "../types/limits.ts";
import { decodeSsz } from "./decode.ts";
import { TransactionSchema } from "./transaction-schemas.ts";

/** The longest is a chunk of markers, which ends with its audit path. */
const ChunkSchema = new ListCompositeType(TransactionSchema, MARKER_CHUNK_TXS + 1);

export const encodeStateChunk = (chunk: readonly Transaction[]): Uint8Array =>
  ChunkSchema.serialize(chunk as ValueOf<typeof ChunkSchema>);

/** @throws CodedError CODEC_MALFORMED, CODEC_TOO_LARGE. */
export const decodeStateChunk = (bytes: Uint8Array): readonly Transaction[] =>
  decodeSsz(ChunkSchema, bytes, "chunk of a state", MAX_BLOCK_BYTES);
