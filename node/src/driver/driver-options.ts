// What a driver is given: its ports, the chain, and what the configuration and genesis say. Made by
// daemon/consensus-node.ts.

import type { Message } from "@timecoin/protocol/codec/frames";
import type { AppliedBlock } from "@timecoin/protocol/ledger/apply-block";
import type { BlockHeader, CertifiedBlock } from "@timecoin/protocol/types/chain";
import type { Divergence } from "@timecoin/protocol/types/divergence";
import type { ForkFound } from "@timecoin/protocol/types/fork";
import type { ConsensusParams } from "../consensus/api.ts";
import type { EvidencePool } from "../mempool/evidence-pool.ts";
import type {
  Clock,
  LastingSigner,
  Log,
  Metrics,
  NodeSigner,
  Snapshots,
  Store,
  Transport,
  Wal,
} from "../ports.ts";
import type { ChainState } from "./chain/chain-state.ts";
import type { VoteRelayMode } from "./gossip/vote-relay.ts";
import type { SignHold } from "./safety/sign-hold.ts";
import type { SyncOptions } from "./sync/plan/planner.ts";
import type { PacingParams } from "./timing/pacing.ts";
import type { DriverPool } from "./transactions/tx-relay.ts";

export interface DriverOptions {
  readonly clock: Clock;
  readonly wal: Wal;
  readonly store: Store;
  readonly transport: Transport;
  /** What nodes that join are offered; undefined: nothing. */
  readonly snapshots?: Snapshots | undefined;
  /** Undefined for a node without a vote. */
  readonly signer: LastingSigner | undefined;
  readonly identity: NodeSigner;
  /** 64 random bits, new at each start and never 0. They tell an answer from a replay (driver/safety/height-reports.ts). */
  readonly startNonce: bigint;
  readonly metrics: Metrics;
  readonly log: Log;
  readonly chain: ChainState;
  /** Reads what peers send; by default decodeFrame. For nodes that share a process and each frame. */
  readonly decode?: ((frame: Uint8Array) => Message) | undefined;
  readonly pool: DriverPool;
  readonly evidence: EvidencePool;
  readonly hold: SignHold;
  readonly consensus: ConsensusParams;
  /** Whether timeouts follow the links' delay; those of `consensus` are then the least. */
  readonly adaptive: boolean;
  /** Proposals with so many bytes of transactions are sent compact. */
  readonly compactFromBytes: number;
  /** Whether votes go to all or by way of the leader. */
  readonly voteRelay: VoteRelayMode;
  readonly pacing: PacingParams;
  readonly sync: SyncOptions;
  /** The process cannot go on; called once. */
  readonly onFatal: (error: unknown) => void;
  /** Two certified blocks at one height: makes it durable; onFatal follows with CHAIN_FORKED. */
  readonly onFork: (found: ForkFound) => void;
  /** The ledger here refuses a certified block: makes it durable; onFatal follows with STATE_DIVERGED. */
  readonly onDivergence: (found: Divergence) => void;
  /** A decided block is about to be written. What this throws ends the node, and nothing is written. */
  readonly beforeCommit: (header: BlockHeader) => void;
  /** A block is durable. Of several that were written together, each in turn, with what it changed. */
  readonly onCommit: (certified: CertifiedBlock, applied: AppliedBlock) => void;
}
