// The validator requests that a transaction can carry: register, ready, exit and rotate
// (docs/design/ledger.md#membership, docs/reference/protocol.md#membership), approve and report
// (docs/design/ledger.md#rule-changes), memberVote and withdraw (docs/design/ledger.md#votes-on-members).

import type { BlockHeader, Round } from "./chain.ts";
import type { MemberChange } from "./member-votes.ts";
import type { RuleChange } from "./rules.ts";
import type { Tier } from "./tiers.ts";

/** Locks the tier's bond and proves possession of both keys. The validator votes only after a ready request. */
export interface RegisterRequest {
  readonly kind: "register";
  /** 32 bytes: the key that will sign votes. */
  readonly publicKey: Uint8Array;
  /** 32 bytes: the key of its node. */
  readonly nodeKey: Uint8Array;
  /** 20 bytes: the address that gets the bond back. */
  readonly owner: Uint8Array;
  readonly tier: Tier;
  /** 64 bytes each over registerSignBytes. */
  readonly signature: Uint8Array;
  readonly nodeSignature: Uint8Array;
  /** 64 bytes by the genesis's admission key over admissionSignBytes; zeros if there is no such key. */
  readonly admission: Uint8Array;
}

/** Shows that a registered validator's node is running and has caught up. */
export interface ReadyRequest {
  readonly kind: "ready";
  readonly publicKey: Uint8Array;
  /** 32 bytes: the hash of a recent block. */
  readonly blockHash: Uint8Array;
  /** 64 bytes over readySignBytes. */
  readonly signature: Uint8Array;
}

export interface ExitRequest {
  readonly kind: "exit";
  readonly publicKey: Uint8Array;
  /** 64 bytes over exitSignBytes. */
  readonly signature: Uint8Array;
}

/** Replaces a validator's key two heights later. It keeps its node, its bond and its membership. */
export interface RotateRequest {
  readonly kind: "rotate";
  /** 32 bytes: the current key. */
  readonly publicKey: Uint8Array;
  /** 32 bytes. */
  readonly newKey: Uint8Array;
  /** 64 bytes each over rotateSignBytes. */
  readonly signature: Uint8Array;
  readonly newSignature: Uint8Array;
}

/** Votes for a change of the rules. The first approval of a change proposes it. */
export interface ApproveRequest {
  readonly kind: "approve";
  readonly publicKey: Uint8Array;
  readonly change: RuleChange;
  /** 64 bytes over approveSignBytes. */
  readonly signature: Uint8Array;
}

/** Shows that a validator precommitted a header that cannot be the chain's. Anybody may send it. */
export interface ReportRequest {
  readonly kind: "report";
  /** 32 bytes: the key that signed. */
  readonly publicKey: Uint8Array;
  readonly header: BlockHeader;
  readonly round: Round;
  /** 64 bytes: the precommit. */
  readonly signature: Uint8Array;
}

/** Approves the admission or the removal of a validator, or revokes that approval. */
export interface MemberVoteRequest {
  readonly kind: "memberVote";
  /** 32 bytes: the key of the validator that votes. */
  readonly publicKey: Uint8Array;
  readonly change: MemberChange;
  /** False revokes. */
  readonly approves: boolean;
  /** 64 bytes over memberVoteSignBytes. */
  readonly signature: Uint8Array;
}

/** An exit that the owner of the bond signs, for a validator whose key is lost or stolen. */
export interface WithdrawRequest {
  readonly kind: "withdraw";
  /** 32 bytes: the key of the owner's address. */
  readonly publicKey: Uint8Array;
  /** 32 bytes: names the validator, because a thief can rotate the validator's key. */
  readonly nodeKey: Uint8Array;
  /** 64 bytes over withdrawSignBytes. */
  readonly signature: Uint8Array;
}

export type MemberRequest =
  | RegisterRequest
  | ReadyRequest
  | ExitRequest
  | RotateRequest
  | ApproveRequest
  | ReportRequest
  | MemberVoteRequest
  | WithdrawRequest;
