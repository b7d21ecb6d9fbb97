// The contract of the consensus core: step(state, input) -> { state, effects }. The core never verifies a signature,
// reads a clock or waits. Before it gets an input, the driver has checked its size, decoded it, verified every
// signature against the validator set of its height and, for a proposal, validated the block.
//
// Persist before sign: the driver makes an input durable in the write-ahead log before it performs an effect that
// signs, and makes a signature durable in the sign state before it leaves the signer.

import type {
  Block,
  Certificate,
  CertifiedBlock,
  Height,
  Round,
  UnixMs,
  ValidatorSet,
  VoteType,
} from "@timecoin/protocol/types/chain";
import type { ProposalMessage, RoundCertificate, Vote } from "@timecoin/protocol/types/consensus";

export type Step = "newHeight" | "propose" | "prevote" | "precommit" | "rebroadcast";

/** Timeouts are local settings. The bounds on block time come from the genesis. */
export interface ConsensusParams {
  /** The timeout of round 0, unless the height's context has measured ones. */
  readonly timeoutProposeMs: number;
  readonly timeoutVoteMs: number;
  /** Factor per round, e.g. 1.2. */
  readonly timeoutGrowth: number;
  readonly maxTimeoutMs: number;
  /** Proposer-based time: precision of clocks, and the message delay allowed at round 0. */
  readonly precisionMs: number;
  readonly messageDelayMs: number;
}

/**
 * More failed rounds than one silent leader explains. Rounds can keep failing before T_rebroadcast: in a ring of
 * four, each node sees a quorum of votes, but no two see the same.
 */
export const STALLED_ROUNDS = 2;

/** How long round 0 of a height waits, as measured by this node; liveness only, so nodes may differ. */
export interface HeightTimeouts {
  readonly proposeMs: number;
  /** T_prevote = T_precommit. */
  readonly voteMs: number;
}

/** The parameters of one height. All are known once the previous height is committed. */
export interface HeightContext {
  readonly height: Height;
  readonly validators: ValidatorSet;
  /** Validator indices in leader order: leader(h, r) = leaderOrder[(h + r) mod length]. */
  readonly leaderOrder: readonly number[];
  /** Own index in the set, or undefined for a node without a vote. */
  readonly self: number | undefined;
  readonly parentTimestampMs: UnixMs;
  /** Defaults to those of ConsensusParams. Only timers depend on them, so a replay may use different ones. */
  readonly timeouts?: HeightTimeouts;
}

export type Input =
  /** Begin `context.height`; startRound 0 follows when the driver fires the newHeight timeout. */
  | { readonly type: "enterHeight"; readonly context: HeightContext; readonly startInMs: number }
  /**
   * A proposal of the current height; `valid` is the ledger's result for its block. The driver drops a proposal whose
   * block does not hash to proposal.blockHash, or whose body does not match its header. The leader's signature does
   * not cover those bytes, so they are the sender's fault and must not cost the leader a vote.
   */
  | {
      readonly type: "proposal";
      readonly message: ProposalMessage;
      readonly valid: boolean;
    }
  | { readonly type: "vote"; readonly vote: Vote }
  /** A verified certificate of the current height: PoLC, nil polka, or commit certificate. */
  | { readonly type: "certificate"; readonly certificate: Certificate }
  /** A verified round certificate of the current height. */
  | { readonly type: "roundCertificate"; readonly certificate: RoundCertificate }
  /** A block with its verified commit certificate, from sync or from a response to fetchBlock. */
  | {
      readonly type: "certifiedBlock";
      readonly certified: CertifiedBlock;
      readonly blockHash: Uint8Array;
    }
  /** The response to buildBlock: the driver's new block for this round. */
  | {
      readonly type: "blockBuilt";
      readonly round: Round;
      readonly block: Block;
      readonly blockHash: Uint8Array;
    }
  | {
      readonly type: "timeout";
      readonly height: Height;
      readonly round: Round;
      readonly step: Step;
    };

/** Every input carries the local wall clock at which the driver took it. */
export interface TimedInput {
  readonly nowMs: UnixMs;
  readonly input: Input;
}

/** Messages of one round that other validators signed. */
export interface HeldMessages {
  readonly proposal: ProposalMessage | undefined;
  readonly votes: readonly Vote[];
}

export type Effect =
  /** Requests a new block, which the driver feeds back as blockBuilt. */
  | { readonly type: "buildBlock"; readonly height: Height; readonly round: Round }
  /** Sign and broadcast a proposal, then feed it back as an input. */
  | {
      readonly type: "signProposal";
      readonly height: Height;
      readonly round: Round;
      readonly validRound: number;
      readonly block: Block;
      readonly blockHash: Uint8Array;
      readonly polc: Certificate | undefined;
    }
  /** Sign and broadcast a vote, then feed it back as an input. Nil if blockHash is undefined. */
  | {
      readonly type: "signVote";
      readonly voteType: VoteType;
      readonly height: Height;
      readonly round: Round;
      readonly blockHash: Uint8Array | undefined;
    }
  | {
      readonly type: "startTimeout";
      readonly height: Height;
      readonly round: Round;
      readonly step: Step;
      readonly delayMs: number;
    }
  /** Send to every peer. */
  | { readonly type: "broadcastCertificate"; readonly certificate: Certificate }
  /** Send to every peer. */
  | { readonly type: "broadcastRoundCertificate"; readonly certificate: RoundCertificate }
  /**
   * Sent again on a rebroadcast timeout: this node's last messages of the height, and the certificate or round
   * certificate that justifies the round.
   */
  | {
      readonly type: "rebroadcast";
      readonly proposal: ProposalMessage | undefined;
      readonly votes: readonly Vote[];
      readonly certificate: Certificate | undefined;
      readonly roundCertificate: RoundCertificate | undefined;
      /** Other validators' messages of this round, for peers that cannot hear them. */
      readonly held: HeldMessages;
    }
  /**
   * STALLED_ROUNDS rounds have failed and another has begun, so some validators may not hear each other. A rebroadcast
   * implies the same.
   */
  | { readonly type: "standsStill"; readonly height: Height; readonly round: Round }
  /** A commit certificate is held but not its block. */
  | { readonly type: "fetchBlock"; readonly height: Height; readonly blockHash: Uint8Array }
  /**
   * A polka of `round` is known, but its block is not held: ask validators that signed it for a proposal of the
   * block. The response comes back as a proposal.
   */
  | {
      readonly type: "fetchProposal";
      readonly height: Height;
      readonly round: Round;
      readonly blockHash: Uint8Array;
    }
  /** Final: persist, apply, then enterHeight(height + 1). */
  | { readonly type: "decide"; readonly certified: CertifiedBlock; readonly blockHash: Uint8Array }
  | {
      readonly type: "evidence";
      readonly validatorIndex: number;
      readonly kind: "doubleProposal" | "doublePrevote" | "doublePrecommit";
      readonly first: Vote | ProposalMessage;
      readonly second: Vote | ProposalMessage;
    }
  /** For logs and metrics only. */
  | {
      readonly type: "note";
      readonly name: "newRound" | "lock" | "polka" | "unjustifiedProposal" | "invalidProposal";
      readonly height: Height;
      readonly round: Round;
      readonly reason: string;
    };
