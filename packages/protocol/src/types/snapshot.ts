// A snapshot: the state after one block, in chunks that can be verified independently
// (docs/design/storage.md#snapshots).

import type { OutPoint } from "./chain.ts";
import type { ChainHead } from "./ledger.ts";

/** The unspent outputs from `first` up to the start of the next chunk. */
export interface SnapshotChunk {
  readonly first: OutPoint;
  /** 2,048 bytes: the LtHash of its outputs. */
  readonly accumulator: Uint8Array;
}

/** All chunks that follow a list, summed as if they were one. The next part lists them. */
export interface SnapshotRest extends SnapshotChunk {
  /** Its chunks, those of later parts included. */
  readonly count: number;
  /** SHA-256 of the encoded next part. So peers that offer the same manifest have the same parts. */
  readonly partHash: Uint8Array;
}

/** The chunks of a manifest, or of one of its parts. */
export interface ChunkList {
  /** In the order of outpoints (txid, then index). */
  readonly chunks: readonly SnapshotChunk[];
  readonly rest?: SnapshotRest | undefined;
}

/**
 * The state that a header's state root covers, and how the unspent outputs are split into chunks. The state can be
 * verified against the header before any chunk arrives. The split is verified chunk by chunk.
 */
export interface SnapshotManifest
  extends Pick<ChainHead, "height" | "blockHash" | "feePot" | "supply" | "validatorState">,
    ChunkList {}

/** The outputs from `first` up to before `end`, or up to the last. */
export interface ChunkRange {
  readonly first: OutPoint;
  readonly end: OutPoint | undefined;
}

/** What a node holds in memory to serve a snapshot. */
export interface Snapshot {
  readonly manifest: SnapshotManifest;
  /** By the index of a request: the range of a chunk, or an encoded part. A part precedes the chunks that it lists. */
  readonly pieces: readonly (ChunkRange | Uint8Array)[];
  /** The number of outputs in each chunk but the last. */
  readonly chunkOutputs: number;
}

/** The chunks of a list and of all parts after it. */
export const chunkCountOf = ({ chunks, rest }: ChunkList): number =>
  chunks.length + (rest?.count ?? 0);
