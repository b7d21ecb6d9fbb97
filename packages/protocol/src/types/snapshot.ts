// A snapshot: the state after one block, in chunks that can be verified independently (docs/adr/0025).

import type { OutPoint } from "./chain.ts";
import type { ChainHead } from "./ledger.ts";

/** The unspent outputs from `first` up to the start of the next chunk. */
export interface SnapshotChunk {
  readonly first: OutPoint;
  /** 2,048 bytes: the LtHash of its outputs. */
  readonly accumulator: Uint8Array;
}

/**
 * The state that a header's state root covers, and how the unspent outputs are split into chunks. The state can be
 * verified against the header before any chunk arrives. The split is verified chunk by chunk.
 */
export interface SnapshotManifest
  extends Pick<ChainHead, "height" | "blockHash" | "feePot" | "supply" | "validatorState"> {
  /** In the order of outpoints (txid, then index). */
  readonly chunks: readonly SnapshotChunk[];
}
