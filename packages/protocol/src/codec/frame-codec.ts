// Describes the frame of one message type: type byte, size limit and SSZ schema. frames.ts collects these codecs.

import type { Type } from "@chainsafe/ssz";
import { MAX_FRAME_BYTES } from "../types/limits.ts";
import { decodeSsz } from "./decode.ts";

/** How one message type is written and read, without the type byte. */
export interface FrameCodec<M> {
  readonly byte: number;
  encode(message: M): Uint8Array;
  /** @throws CodedError CODEC_TOO_LARGE (before decoding) or CODEC_MALFORMED. */
  decode(bytes: Uint8Array): M;
}

export type FrameCodecs<M extends { readonly type: string }> = {
  readonly [T in M["type"]]: FrameCodec<Extract<M, { type: T }>>;
};

interface Frame {
  readonly byte: number;
  /** The name used in error messages. */
  readonly name: string;
  readonly maxBytes: number;
}

export const SMALL_BYTES = 256;
export const LARGE_BYTES = MAX_FRAME_BYTES - 1;

export function frameCodec<M, Wire>(
  { byte, name, maxBytes }: Frame,
  schema: Type<Wire>,
  toWire: (message: M) => Wire,
  fromWire: (wire: Wire) => M,
): FrameCodec<M> {
  return {
    byte,
    encode: (message) => schema.serialize(toWire(message)),
    decode: (bytes) => fromWire(decodeSsz(schema, bytes, name, maxBytes)),
  };
}
