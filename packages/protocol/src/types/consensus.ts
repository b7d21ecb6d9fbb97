// The consensus messages. Signatures cover only the bytes that codec/sign-bytes.ts builds from them.

import type { Block, Certificate, Height, Round, VoteType } from "./chain.ts";

export interface Vote {
  readonly type: VoteType;
  readonly height: Height;
  readonly round: Round;
  /** 32 bytes; all zero = nil. */
  readonly blockHash: Uint8Array;
  /** Index in the validator set of the height. */
  readonly validatorIndex: number;
  /** 64 bytes over voteSignBytes. */
  readonly signature: Uint8Array;
}

export interface Proposal {
  readonly height: Height;
  readonly round: Round;
  /** The round of the PoLC that comes with a re-proposal, or -1. */
  readonly validRound: number;
  readonly blockHash: Uint8Array;
  readonly proposerIndex: number;
  /** 64 bytes over proposalSignBytes. */
  readonly signature: Uint8Array;
}

/** A proposal as it is sent: with its block, and with the PoLC if validRound >= 0. */
export interface ProposalMessage {
  readonly proposal: Proposal;
  readonly block: Block;
  readonly polc: Certificate | undefined;
}

/** Why a round may be entered, other than a quorum for one value. */
export type RoundReason =
  /** A quorum precommitted in the previous round, for any values. */
  | "precommits"
  /** Given the previous round's prevotes, no value can reach a quorum. */
  | "noQuorum"
  /** More than f power has voted in this round or above it. */
  | "higherVotes";

/** Votes of one type, round and value. Signatures are in the order of the set bits. */
export type VoteGroup = Omit<Certificate, "height">;

/**
 * The votes that justify entering `round`, above 0 (docs/reference/protocol.md#round-certificates). Groups ascend by
 * type, round and value, and a validator is in at most one, so the encoding is canonical.
 */
export interface RoundCertificate {
  readonly kind: RoundReason;
  readonly height: Height;
  readonly round: Round;
  readonly groups: readonly VoteGroup[];
}

/** A validator's height, signed with its node key, for validators that have no link to it. */
export interface HeightReport {
  readonly nodeKey: Uint8Array;
  /** The height of its last block. */
  readonly height: Height;
  /** Its wall clock, in Unix milliseconds. Used only to order its reports. */
  readonly timeMs: number;
  /** A nonce chosen at startup, if it requests reports from all other validators; otherwise 0. */
  readonly requestNonce: bigint;
  /** The nonces of the requests that this report responds to. */
  readonly responseNonces: bigint[];
  readonly signature: Uint8Array;
}
