// The ports: everything outside the process that the driver may touch. Each has a real adapter and an in-memory one
// (node/test/memory), on which the simulator runs the production driver.
//
// Reads are synchronous, and writes report back through `done`. So the driver has no await: it drains one input
// queue, and a run is a pure function of its inputs (docs/design/consensus.md#pure-core).

import type { accumulate } from "@timecoin/protocol/ledger/state-root";
import type {
  BlockHeader,
  Certificate,
  CertifiedBlock,
  Height,
  OutPoint,
  Satoshi,
  Transaction,
  UnixMs,
} from "@timecoin/protocol/types/chain";
import type { Result } from "@timecoin/protocol/types/errors";
import type { SignerFailure } from "@timecoin/protocol/types/errors/signer-errors";
import type {
  BlockCommit,
  ChainHead,
  StoredBlock,
  TxLocation,
  Utxo,
} from "@timecoin/protocol/types/ledger";
import type {
  CounterName,
  GaugeName,
  HistogramName,
  LabelsOf,
} from "@timecoin/protocol/types/metrics";
import type { Snapshot, SnapshotManifest } from "@timecoin/protocol/types/snapshot";

export interface Timer {
  cancel(): void;
}

export interface Clock {
  /** Wall clock, for block times. May jump. */
  nowMs(): UnixMs;
  /** Never goes back; for durations and timeouts. */
  monotonicMs(): number;
  startTimer(delayMs: number, fire: () => void): Timer;
}

export interface Random {
  bytes(sizeBytes: number): Uint8Array;
}

/** Verifies signatures and hashes outputs, on other cores if it can (docs/design/performance.md#threads). */
export interface Verifier {
  /** A hint that these signatures will be verified soon. It returns at once and changes no result. */
  readonly verifyAhead: (
    transactions: readonly { readonly tx: Transaction; readonly txid: Uint8Array }[],
  ) => void;
  /** The same result as the node's verify rule, with or without a hint. It never waits for another thread. */
  readonly verify: (signature: Uint8Array, message: Uint8Array, publicKey: Uint8Array) => boolean;
  /** The same result as the ledger's own function. It never waits for another thread. */
  readonly accumulate?: typeof accumulate;
}

/** Receives every unspent output of a state in order, and builds the snapshot's manifest from them. */
export interface SnapshotSums {
  add(utxo: Utxo): void;
  /** The snapshot, or why there is none. */
  finish(): Result<Snapshot>;
}

/** The state after some recent blocks, for nodes that join (docs/design/storage.md#snapshots). */
export interface Snapshots {
  /** The newest at or below `maxHeight`. */
  newest(maxHeight: Height): SnapshotManifest | undefined;
  /**
   * The encoded output records of one chunk of the snapshot at `height`, or one encoded part of its manifest.
   * Undefined if it is not stored, or if too many chunks are being read.
   */
  chunk(height: Height, index: number, done: (records: Uint8Array | undefined) => void): void;
}

/** What evidence and light clients need of a block. */
export interface CertifiedHeader {
  readonly header: BlockHeader;
  readonly certificate: Certificate;
}

export interface Store {
  /** Undefined before initialise(). */
  head(): ChainHead | undefined;
  genesisHash(): Uint8Array | undefined;
  /** Writes genesis once: its hash, the allocations and head 0. */
  initialise(
    genesisHash: Uint8Array,
    allocations: readonly Utxo[],
    head: ChainHead,
    done: (error?: Error) => void,
  ): void;
  /** The lowest height whose block is kept; 1 if none was dropped. */
  base(): Height;
  /** Undefined above the head, below the base, and if the block cannot be read: a hole. */
  block(height: Height): CertifiedBlock | undefined;
  /** The lowest height whose header and certificate are kept. At most base(). */
  headerBase(): Height;
  /** As block(), from headerBase() on. */
  header(height: Height): CertifiedHeader | undefined;
  /** The encoding of block(height), for a peer. */
  encodedBlock(height: Height): Uint8Array | undefined;
  /** Undefined for a block that is not in the chain, and if the index is damaged. */
  heightOf(blockHash: Uint8Array): Height | undefined;
  utxo(outPoint: OutPoint): Utxo | undefined;
  /**
   * At most `limit` outputs as of one committed block: the largest first, ties in outpoint order (txid, then index).
   * With "smallest" the order is reversed.
   * For RPC only: it walks an index on disk, so the result is asynchronous (docs/design/storage.md#the-store).
   */
  utxosOf(
    address: Uint8Array,
    limit: number,
    done: (error: Error | undefined, utxos: readonly Utxo[]) => void,
    order?: "largest" | "smallest",
  ): void;
  /** Sum of all unspent outputs of the address. */
  balanceOf(address: Uint8Array): Satoshi;
  transaction(txid: Uint8Array): TxLocation | undefined;
  /** Appends consecutive blocks to the head, in one atomic, synced batch. */
  commit(blocks: readonly BlockCommit[], done: (error?: Error) => void): void;
  /** Heights from the base to the head whose blocks are known to be lost. */
  holes(): ReadonlySet<Height>;
  /**
   * Reads the block of `height` and the index records that lead to it. A block that cannot be read
   * becomes a hole. One whose index is wrong is returned, for restore().
   */
  audit(height: Height): StoredBlock | undefined;
  /** Rewrites a block of the chain and its index records. Other writes may be in flight. */
  restore(block: StoredBlock, done: (error?: Error) => void): void;
  close(done: (error?: Error) => void): void;
}

/**
 * The write-ahead log of consensus inputs of the current height. Append order is replay order. After sync() returns,
 * all that was appended survives a crash; a torn tail is dropped on open.
 */
export interface Wal {
  /** The height that it logs; 0 for a new log. */
  readonly height: Height;
  append(record: Uint8Array): void;
  sync(): void;
  /** Records of `height` in order; empty if the log is of another height. */
  replay(height: Height): readonly Uint8Array[];
  /** Drops everything and starts the log of `height`. Durable before the next sync() returns. */
  reset(height: Height): void;
  close(): void;
}

/** 1 proposal, 2 prevote, 3 precommit: the order of signing within a round. */
export type SignStep = 1 | 2 | 3;

/** A position in the signing order: by height, then round, then step. */
export interface SignPosition {
  readonly height: Height;
  readonly round: number;
  readonly step: SignStep;
}

/** Negative if `a` is signed before `b`. */
export const comparePositions = (a: SignPosition, b: SignPosition): number =>
  a.height - b.height || a.round - b.round || a.step - b.step;

export const positionText = ({ height, round, step }: SignPosition): string =>
  `height ${height}, round ${round}, step ${step}`;

export interface SignRequest extends SignPosition {
  readonly signBytes: Uint8Array;
  /** The signature, if it comes from RemoteKeys. It is guarded and stored like a local one. */
  readonly signature?: Uint8Array;
}

export type SignRefusal = "SIGN_REGRESSION" | "SIGN_CONFLICT";

export type SignResult =
  | { readonly ok: true; readonly signature: Uint8Array }
  | { readonly ok: false; readonly code: SignRefusal; readonly reason: string };

/**
 * Holds the validator key behind the double-sign guard. A signature is returned only after its position and bytes are
 * durable. The same bytes get the stored signature again. Other bytes at the same position, or an earlier position,
 * are refused. A disk error throws, and nothing may be signed after it.
 */
export interface Signer {
  readonly publicKey: Uint8Array;
  sign(request: SignRequest): SignResult;
}

/** A signer whose sign state survives a restart. */
export interface DurableSigner extends Signer {
  /** The last position signed under this genesis, as far as this disk knows. */
  readonly last: SignPosition | undefined;
  /** The key's earlier signatures are unknown, because an earlier sign state may have been lost. */
  readonly isLost: boolean;
  /** Nothing is signed at or below this height. */
  readonly minHeight: Height;
  /**
   * Records that the key signed `height` without this sign state knowing. The state counts as lost from now on, also
   * after a restart, and nothing is signed at or below that height. Durable on return. A disk error throws.
   */
  forget(height: Height): void;
  /** Turns a lost sign state into a new one, for a key that is known to have signed nothing. Durable on return. */
  beginAsNew(): void;
}

/**
 * The highest height at which a signature of the key does not contradict its sign state. After
 * `timed init --signed-up-to 100`, that is 101: the key may have voted there before the chain halted.
 */
export function accountedHeight(
  state: Pick<DurableSigner, "last" | "isLost" | "minHeight">,
): Height {
  const { last, isLost, minHeight } = state;
  if (last !== undefined) return Math.max(last.height, minHeight);
  return isLost || minHeight === 0 ? minHeight : minHeight + 1;
}

export interface RemoteRequest extends SignRequest {
  readonly publicKey: Uint8Array;
  /** The last signature in the node's sign state. */
  readonly after: SignPosition | undefined;
}

export type RemoteResult = Result<Uint8Array, SignRefusal | SignerFailure>;

/** The validator keys that `timed signer` holds for this node (docs/design/signing.md#signers). */
export interface RemoteKeys {
  holds(publicKey: Uint8Array): boolean;
  /** Calls `done` once, later and within a time limit. A signature is valid. After a failure, it may still have been made. */
  request(request: RemoteRequest, done: (result: RemoteResult) => void): void;
}

/** The node key. It signs no vote, so it has no guard. */
export interface NodeSigner {
  /** 32 bytes. */
  readonly nodeKey: Uint8Array;
  sign(message: Uint8Array): Uint8Array;
}

export type PeerRole = "validator" | "full";

export interface Peer {
  /** Hex of the first 20 bytes of SHA-256(node key). */
  readonly id: string;
  readonly nodeKey: Uint8Array;
  readonly role: PeerRole;
  /** The address that was dialled, or the one that it claims to listen on. */
  readonly address: string;
  /** The remote IP address, to which address bans apply; undefined if there is none. */
  readonly linkIp?: string | undefined;
  readonly outbound: boolean;
  readonly connectedAtMs: UnixMs;
}

/** Points against a peer. 100 points ban it. */
export interface ScoredPenalty {
  /**
   * "load": an honest peer that is busy or slow can cause it.
   * "misbehavior": no honest peer keeps doing it. It weighs more if nearby addresses misbehaved recently.
   */
  readonly severity: "load" | "misbehavior";
  readonly points: number;
  /** A label value of p2p_penalties_total. */
  readonly reason: string;
}

/** What the transport reports; the driver treats each as one input. */
export interface TransportEvents {
  connected(peer: Peer): void;
  disconnected(peer: Peer, reason: string): void;
  /** One authenticated frame, not yet decoded, at most MAX_FRAME_BYTES. */
  frame(peer: Peer, frame: Uint8Array): void;
}

export interface Transport {
  /** A second call hands the links over: each open link is reported to `events` as connected. */
  start(events: TransportEvents): void;
  /** False if the peer is gone or its send buffer is full (the frame is then dropped). */
  send(peerId: string, frame: Uint8Array): boolean;
  peers(): readonly Peer[];
  /** Closes the link; `banMs` > 0 also refuses the peer for that long. */
  disconnect(peerId: string, reason: string, banMs: number): void;
  /** Bytes that wait to be sent to the peer; 0 if it is gone. */
  queuedBytes(peerId: string): number;
  /**
   * How long work for an untrusted peer must wait. Such peers share a part of this node's time
   * (docs/design/peers.md#work-budget).
   */
  workWaitMs(peerId: string): number;
  /** Charges work to an untrusted peer. The transport itself measures only the delivery of frames. */
  worked(peerId: string, ms: number): void;
  /** Adds points to the peer's score, which may close its link (docs/design/peers.md#slots-and-bans). */
  penalize(peerId: string, penalty: ScoredPenalty): void;
  /** Addresses that a peer sent, as "nodeId@host:port". */
  learn(addresses: readonly string[], fromPeerId: string): void;
  known(): readonly string[];
  /**
   * Dials a few more known addresses, because no linked peer has what this node needs. A later call replaces those
   * links by the next ones, unless they are in use. Returns false once every address has been tried.
   * A transport that links to all known addresses does not have this method.
   */
  searchPeers?(isInUse: (peerId: string) => boolean): boolean;
  stop(done: () => void): void;
}

/** Counters, gauges and histograms of the table (types/metrics.ts), each with all of its labels. */
export interface Metrics {
  count<N extends CounterName>(name: N, labels?: LabelsOf<N>, by?: number): void;
  gauge<N extends GaugeName>(name: N, value: number, labels?: LabelsOf<N>): void;
  observe<N extends HistogramName>(name: N, value: number, labels?: LabelsOf<N>): void;
}

/** Fields of a log line. `level`, `time` and `message` are written by the log itself, so no caller may give them. */
export interface LogFields {
  readonly [name: string]: unknown;
  readonly level?: never;
  readonly time?: never;
  readonly message?: never;
}

/** Structured log; fields never hold a secret. */
export interface Log {
  debug(fields: LogFields, message: string): void;
  info(fields: LogFields, message: string): void;
  warn(fields: LogFields, message: string): void;
  error(fields: LogFields, message: string): void;
}
