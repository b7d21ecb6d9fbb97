// A driver's ports, chain and settings.

import type { Message } from "@timecoin/protocol/codec/frames";
import type { AppliedBlock } from "@timecoin/protocol/ledger/apply-block";
import type {
  BlockHeader,
  CertifiedBlock,
  HashHex,
  Height,
  Transaction,
} from "@timecoin/protocol/types/chain";
import type { Divergence } from "@timecoin/protocol/types/divergence";
import type { ForkFound } from "@timecoin/protocol/types/fork";
import type { ConsensusParams } from "../consensus/api.ts";
import type { EvidencePool } from "../mempool/evidence-pool.ts";
import type {
  Clock,
  DurableSigner,
  Log,
  Metrics,
  NodeSigner,
  RemoteKeys,
  Snapshots,
  Store,
  Transport,
  Wal,
} from "../ports.ts";
import type { ChainState } from "./chain/chain-state.ts";
import type { VoteRelayMode } from "./gossip/collectors.ts";
import type { CoreSharing } from "./peers/all-to-all.ts";
import type { SignHold } from "./safety/sign-hold.ts";
import type { SyncOptions } from "./sync/plan/planner.ts";
import type { PacingParams } from "./timing/pacing.ts";
import type { BlockBudget } from "./transactions/block-target.ts";
import type { DriverPool } from "./transactions/waiting-transactions.ts";

export interface DriverOptions extends CoreSharing {
  readonly clock: Clock;
  readonly wal: Wal;
  readonly store: Store;
  readonly transport: Transport;
  /** The snapshots offered to joining nodes; undefined if there are none. */
  readonly snapshots?: Snapshots | undefined;
  /** Undefined for a node without a vote. */
  readonly signer: DurableSigner | undefined;
  /** Undefined if the validator keys are local. */
  readonly remoteKeys?: RemoteKeys | undefined;
  /** The verified chunk of the inherited state for a block, if this node has it. */
  readonly stateChunk?: ((height: Height) => readonly Transaction[] | undefined) | undefined;
  readonly identity: NodeSigner;
  /** 64 random bits, new at each start and never 0. They distinguish a fresh height report from a replayed one. */
  readonly startNonce: bigint;
  readonly metrics: Metrics;
  readonly log: Log;
  readonly chain: ChainState;
  /** Defaults to decodeFrame. Simulated nodes in one process decode each frame once for all of them. */
  readonly decode?: ((frame: Uint8Array) => Message) | undefined;
  readonly pool: DriverPool;
  readonly evidence: EvidencePool;
  readonly hold: SignHold;
  readonly consensus: ConsensusParams;
  /** Whether timeouts follow the measured delay. Those of `consensus` are then the minimum. */
  readonly adaptive: boolean;
  /** Proposals with at least this many bytes of transactions are sent compact. */
  readonly compactFromBytes: number;
  /** Whether votes go to all or by way of the leader. */
  readonly voteRelay: VoteRelayMode;
  /** A block that the key may vote against, although peers have returned its precommit for it. */
  readonly abandonBlock?: HashHex | undefined;
  readonly pacing: PacingParams;
  readonly budget: BlockBudget;
  readonly sync: SyncOptions;
  /** The process cannot go on; called once. */
  readonly onFatal: (error: unknown) => void;
  /** Persists a fork. onFatal follows with CHAIN_FORKED. */
  readonly onFork: (found: ForkFound) => void;
  /** Persists that the local ledger refuses a certified block. onFatal follows with STATE_DIVERGED. */
  readonly onDivergence: (found: Divergence) => void;
  /** A decided block is about to be written. If this throws, the node stops and nothing is written. */
  readonly beforeCommit: (header: BlockHeader) => void;
  /** A block is durable. Called once for each block of a batch, in order. */
  readonly onCommit: (certified: CertifiedBlock, applied: AppliedBlock) => void;
}
