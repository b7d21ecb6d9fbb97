// The votes with which validators admit and remove validators, from rules version 3 on
// (docs/design/ledger.md#votes-on-members, docs/reference/protocol.md#votes-on-members).

import type { UnixMs } from "./chain.ts";

/** The first version of the rules with votes on members, and with the withdrawal of a validator by its owner. */
export const MEMBER_VOTES_RULES = 3;

/** The first version of the rules under which a voted removal waits until the remaining signers are a quorum. */
export const SAFE_REMOVAL_RULES = 4;

/**
 * As the admission key, this value selects admission by vote. It is a valid public key, so releases without version 3
 * count a vote for it. Nobody can sign with it, because it is the SHA-256 of "TIME/admission-by-vote/2", the first
 * such text whose hash is a valid key.
 */
export const ADMISSION_BY_VOTE = "532f4c398d6420148d1ce345bc8d183221f8b60990f57cc08f5915cb365af1ce";

/** Whether a chain with these rules admits by vote. `admissionKey` is hex. */
export const isAdmissionByVote = (
  rulesVersion: number,
  admissionKey: string | undefined,
): boolean => rulesVersion >= MEMBER_VOTES_RULES && admissionKey === ADMISSION_BY_VOTE;

/** What validators vote on. Keys have 32 bytes. A removal names the node key, which no rotation changes. */
export type MemberChange =
  | { readonly kind: "admit"; readonly nodeKey: Uint8Array; readonly publicKey: Uint8Array }
  | { readonly kind: "remove"; readonly nodeKey: Uint8Array };

/** A validator's vote for a change of the members. */
export interface MemberApproval {
  /** 32 bytes: the key of the validator that approves. */
  readonly publicKey: Uint8Array;
  readonly change: MemberChange;
  /** In block time. */
  readonly expiresAtMs: UnixMs;
}
