// The requests and responses of joining by snapshot (docs/reference/protocol.md#snapshots).

import {
  ByteListType,
  ByteVectorType,
  ContainerType,
  ListCompositeType,
  type ValueOf,
} from "@chainsafe/ssz";
import {
  MAX_CHUNK_OUTPUTS,
  MAX_PART_CHUNKS,
  MAX_SNAPSHOT_CHUNKS,
  OUTPUT_RECORD_BYTES,
} from "../types/limits.ts";
import type { ChunkList, SnapshotManifest } from "../types/snapshot.ts";
import { bytes32, uint32, uint64, uint64Big } from "./basic-types.ts";
import { decodeSsz } from "./decode.ts";
import { ExtendedContainerType } from "./extended-container.ts";
import { type FrameCodecs, frameCodec, LARGE_BYTES, SMALL_BYTES } from "./frame-codec.ts";
import { ValidatorStateSchema } from "./schemas.ts";
import { OutPointSchema } from "./transaction-schemas.ts";
import { validatorStateFromWire, validatorStateToWire } from "./validator-state.ts";

/** Asks for the manifest of the newest snapshot at or below a height. */
export interface GetSnapshotMessage {
  readonly type: "getSnapshot";
  readonly requestId: number;
  readonly maxHeight: number;
}

interface SnapshotMessage {
  readonly type: "snapshot";
  readonly requestId: number;
  /** Undefined if the sender has no snapshot at or below that height. */
  readonly manifest: SnapshotManifest | undefined;
}

export interface ChunkRequest {
  readonly requestId: number;
  /** The height of the snapshot. */
  readonly height: number;
  /** Of a chunk, or of a part of the manifest. */
  readonly index: number;
}

interface GetSnapshotChunkMessage {
  readonly type: "getSnapshotChunk";
  readonly request: ChunkRequest;
}

interface SnapshotChunkMessage {
  readonly type: "snapshotChunk";
  readonly requestId: number;
  /** A chunk (output-records.ts) or an encoded part. Empty if the sender lacks it or is busy. */
  readonly records: Uint8Array;
}

export type SnapshotFrames =
  GetSnapshotMessage | SnapshotMessage | GetSnapshotChunkMessage | SnapshotChunkMessage;

const GetSnapshotSchema = new ContainerType({ requestId: uint32, maxHeight: uint64 });

/** The size of an LtHash accumulator (crypto/lthash.ts). */
const ACCUMULATOR_BYTES = 2_048;
const CHUNK_FIELDS = { first: OutPointSchema, accumulator: new ByteVectorType(ACCUMULATOR_BYTES) };
const ChunkSumSchema = new ContainerType(CHUNK_FIELDS);
const RestSchema = new ContainerType({ ...CHUNK_FIELDS, count: uint32, partHash: bytes32 });
const ManifestSchema = new ExtendedContainerType(
  {
    height: uint64,
    blockHash: bytes32,
    feePot: uint64Big,
    supply: uint64Big,
    validatorState: ValidatorStateSchema,
    chunks: new ListCompositeType(ChunkSumSchema, MAX_SNAPSHOT_CHUNKS),
  },
  "rest",
  RestSchema,
);
const PartSchema = new ExtendedContainerType(
  { chunks: new ListCompositeType(ChunkSumSchema, MAX_PART_CHUNKS) },
  "rest",
  RestSchema,
);
/** One manifest or none. */
const SnapshotSchema = new ContainerType({
  requestId: uint32,
  manifests: new ListCompositeType(ManifestSchema, 1),
});
const GetChunkSchema = new ContainerType({ requestId: uint32, height: uint64, index: uint32 });
const ChunkSchema = new ContainerType({
  requestId: uint32,
  records: new ByteListType(MAX_CHUNK_OUTPUTS * OUTPUT_RECORD_BYTES),
});

const manifestToWire = (manifest: SnapshotManifest) => ({
  ...manifest,
  validatorState: validatorStateToWire(manifest.validatorState),
  chunks: [...manifest.chunks],
});

function manifestFromWire(wire: ValueOf<typeof ManifestSchema>): SnapshotManifest {
  return { ...wire, validatorState: validatorStateFromWire(wire.validatorState, wire.height) };
}

/** Canonical: the same snapshot gives the same bytes on every node. */
export const encodeManifest = (manifest: SnapshotManifest): Uint8Array =>
  ManifestSchema.serialize(manifestToWire(manifest));

export const encodePart = (part: ChunkList): Uint8Array =>
  PartSchema.serialize({ ...part, chunks: [...part.chunks] });

/** @throws CodedError CODEC_TOO_LARGE or CODEC_MALFORMED. */
export const decodePart = (bytes: Uint8Array): ChunkList =>
  decodeSsz(PartSchema, bytes, "part of a manifest", PartSchema.maxSize);

export const SNAPSHOT_CODECS: FrameCodecs<SnapshotFrames> = {
  getSnapshot: frameCodec(
    { byte: 0x23, name: "snapshot request", maxBytes: SMALL_BYTES },
    GetSnapshotSchema,
    (message) => message,
    ({ requestId, maxHeight }) => ({ type: "getSnapshot", requestId, maxHeight }),
  ),
  snapshot: frameCodec(
    { byte: 0x24, name: "snapshot", maxBytes: LARGE_BYTES },
    SnapshotSchema,
    ({ requestId, manifest }) => ({
      requestId,
      manifests: manifest === undefined ? [] : [manifestToWire(manifest)],
    }),
    ({ requestId, manifests: [found] }) => {
      const manifest = found === undefined ? undefined : manifestFromWire(found);
      return { type: "snapshot", requestId, manifest };
    },
  ),
  getSnapshotChunk: frameCodec(
    { byte: 0x25, name: "chunk request", maxBytes: SMALL_BYTES },
    GetChunkSchema,
    ({ request }) => request,
    (request) => ({ type: "getSnapshotChunk", request }),
  ),
  snapshotChunk: frameCodec(
    { byte: 0x26, name: "snapshot chunk", maxBytes: LARGE_BYTES },
    ChunkSchema,
    (message) => message,
    ({ requestId, records }) => ({ type: "snapshotChunk", requestId, records }),
  ),
};
