// What the three phases of joining from a snapshot share: choosing it, proving its block and downloading its chunks.

import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import type { ChainHead, StoredBlock, Utxo } from "@timecoin/protocol/types/ledger";
import type { Clock, Log, Metrics } from "../../../ports.ts";
import type { Refusal } from "../../chain/verify-message.ts";
import type { Penalize } from "../../peers/penalties.ts";
import type { JoinedPeer, JoinedPeers, PeerRequest } from "./joined-peers.ts";
import type { TrustedBlock } from "./trusted-links.ts";

/** Stores what has been proven. Calls are made in order, and may complete later. */
export interface SnapshotSink {
  /** Drops all that came before. */
  reset(done: (error?: Error) => void): void;
  block(block: StoredBlock, done: (error?: Error) => void): void;
  outputs(utxos: readonly Utxo[], done: (error?: Error) => void): void;
  finish(head: ChainHead, done: (error?: Error) => void): void;
  /** False if further outputs could fill the disk. */
  hasSpace(): boolean;
}

/** "none": no peer has a snapshot that serves, and one has given block 1. */
export type StateSyncOutcome = "restored" | "none";

export interface JoinTools {
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly trust: TrustedBlock;
  /** Why this is not the first block of the chain, certified by the validators of the genesis; undefined: it is. */
  readonly refuseFirst: (certified: CertifiedBlock) => Refusal;
  /**
   * Why this is not the trusted block's commit, given the proven head after that block; undefined: it is.
   * @throws CodedError TRUST_OLD.
   */
  readonly refuseTrusted: (certified: CertifiedBlock, head: ChainHead) => Refusal;
  /** How many blocks up to the snapshot's are fetched with it. */
  readonly keepBlocks: number;
  /** The join fails with TRUST_OLD once no peer has been able to serve it for this long. Default: it waits. */
  readonly maxWaitMs?: number | undefined;
  /** A longer limit, which applies while some known addresses are untried. */
  readonly maxSearchMs?: number | undefined;
  readonly sink: SnapshotSink;
  readonly peers: JoinedPeers;
  readonly penalize: Penalize;
  /** One step of the search for other peers. False once every address has been tried. */
  readonly search: () => boolean;
  /** Writes that are under way. */
  readonly writes: () => number;
  readonly write: (write: (done: (error?: Error) => void) => void) => void;
  readonly enter: (phase: Phase) => void;
  /** Drops everything and chooses again. */
  readonly restart: (why: string) => void;
  readonly finish: (head: ChainHead) => void;
  readonly end: (outcome: StateSyncOutcome) => void;
}

export type ChunkPeerRequest = Extract<PeerRequest, { readonly kind: "chunk" }>;

export interface Phase {
  /** What it is doing or waiting for, for logs and status. */
  readonly state: string;
  /** Snapshots above it are of no use. */
  readonly maxHeight: Height;
  /** Sends the next requests, or moves to the next phase. Runs after every input. */
  advance(): void;
  onBlocks?(
    from: JoinedPeer,
    asked: Extract<PeerRequest, { readonly kind: "blocks" }>,
    blocks: readonly CertifiedBlock[],
  ): void;
  onChunk?(from: JoinedPeer, asked: ChunkPeerRequest, records: Uint8Array): void;
  /** A chunk that was asked for will not come. */
  onChunkLost?(asked: ChunkPeerRequest): void;
}

/** No further request is asked while this many writes are under way. */
export const MAX_WRITES = 4;
