// The votes on members (docs/design/ledger.md#votes-on-members, docs/reference/protocol.md#votes-on-members). An
// approval stays in the state until its change has happened. A change happens only while a quorum of the current
// validators approves it, so no decision is stored, and none can outlive its quorum. block-members.ts makes the changes.

import { compareBytes, equalBytes } from "../codec/bytes.ts";
import { toHex } from "../codec/hex.ts";
import { encodeMemberChange } from "../codec/member-votes.ts";
import { quorumPower, totalPowerOf } from "../crypto/certificate.ts";
import type { HashHex, UnixMs } from "../types/chain.ts";
import { MAX_MEMBER_APPROVALS } from "../types/limits.ts";
import type { MemberVoteRequest } from "../types/member-request.ts";
import type { MemberApproval, MemberChange } from "../types/member-votes.ts";
import { oncePer } from "../types/once-per.ts";
import type { RuleState } from "../types/rules.ts";
import { type Member, NEVER, type ValidatorState } from "../types/validator-state.ts";
import { APPROVAL_MS } from "./rule-changes.ts";

type VotingState = Pick<ValidatorState, "rules" | "nextValidators">;

const bytesOf = oncePer(encodeMemberChange);

export const isSameMemberChange = (a: MemberChange, b: MemberChange): boolean =>
  equalBytes(bytesOf(a), bytesOf(b));

/** A change with the current validators that approve it. */
export interface MemberProposal {
  readonly change: MemberChange;
  readonly approvals: readonly MemberApproval[];
  readonly power: number;
  readonly hasQuorum: boolean;
}

/** The proposals that the block after `state` judges by: admissions first, each kind ascending by node key. */
export function memberProposalsOf({
  rules,
  nextValidators,
}: VotingState): readonly MemberProposal[] {
  const approvals = rules?.memberApprovals;
  return approvals === undefined ? [] : proposalsIn(approvals)(nextValidators);
}

/** Every block and every pending request asks, and the result changes rarely. */
const proposalsIn = oncePer((all: readonly MemberApproval[]) =>
  oncePer((voters: VotingState["nextValidators"]): readonly MemberProposal[] => {
    const powers = new Map(voters.map(({ publicKey, power }) => [toHex(publicKey), power]));
    const quorum = quorumPower(totalPowerOf(voters));
    const byChange = new Map<HashHex, MemberProposal>();
    for (const approval of all) {
      const own = powers.get(toHex(approval.publicKey));
      if (own === undefined) continue;
      const { change } = approval;
      const id = toHex(bytesOf(change));
      const { approvals = [], power: others = 0 } = byChange.get(id) ?? {};
      const power = others + own;
      const hasQuorum = power >= quorum;
      byChange.set(id, {
        change,
        approvals: [...approvals, approval],
        power,
        hasQuorum,
      });
    }
    return [...byChange.values()];
  }),
);

/** Why the block after `state` cannot make this change; undefined if a quorum approves it. */
export function whyNotApproved(change: MemberChange, state: VotingState): string | undefined {
  const proposal = memberProposalsOf(state).find((one) => isSameMemberChange(one.change, change));
  if (proposal?.hasQuorum === true) return undefined;
  const quorum = quorumPower(totalPowerOf(state.nextValidators));
  return `this chain admits by vote, and these keys have ${proposal?.power ?? 0} of the ${quorum} approvals that they need`;
}

/** Why this vote does not fit its validator's other approvals. The caller checks the change itself. */
export function refuseMemberVote(
  { publicKey, change, approves }: Omit<MemberVoteRequest, "signature">,
  { rules, nextValidators }: VotingState,
): string | undefined {
  const isOfKey = (one: { readonly publicKey: Uint8Array }) => equalBytes(one.publicKey, publicKey);
  if (!nextValidators.some(isOfKey)) return "its key is not that of a current validator";
  const own = rules?.memberApprovals?.filter(isOfKey) ?? [];
  const hasApproved = own.some((one) => isSameMemberChange(one.change, change));
  if (!approves) return hasApproved ? undefined : "its key does not approve this change";
  if (hasApproved) return "its key has approved this change already";
  return own.length < MAX_MEMBER_APPROVALS
    ? undefined
    : `its key approves ${MAX_MEMBER_APPROVALS} changes of the members, the most that it may: revoke one first`;
}

/** Whether the change has happened, or can never happen. `member` is the one with the change's node key. */
export function isSettled(change: MemberChange, member: Member | undefined): boolean {
  if (change.kind === "remove") return member?.until !== NEVER;
  if (member === undefined) return false;
  const { validator, from, until } = member;
  return from !== NEVER || until !== NEVER || !equalBytes(validator.publicKey, change.publicKey);
}

export interface MemberVotingBlock {
  /** The state before the block. */
  readonly state: VotingState;
  readonly timestampMs: UnixMs;
  /** The members after the block. */
  readonly members: readonly Member[];
  /** At most one for each key. */
  readonly votes: readonly MemberVoteRequest[];
}

/** Counts a block's votes on members, and ends the approvals that no longer matter. */
export function withMemberVotes(
  rules: RuleState | undefined,
  { state, timestampMs, members, votes }: MemberVotingBlock,
): RuleState | undefined {
  if (rules === undefined) return undefined;
  const { memberApprovals: before = [], ...others } = rules;
  if (before.length + votes.length === 0) return rules;
  const voters = new Set(state.nextValidators.map(({ publicKey }) => toHex(publicKey)));
  const byNodeKey = new Map(members.map((member) => [toHex(member.validator.nodeKey), member]));
  const isRevoked = ({ publicKey, change }: MemberApproval): boolean =>
    votes.some(
      (vote) =>
        !vote.approves &&
        equalBytes(vote.publicKey, publicKey) &&
        isSameMemberChange(vote.change, change),
    );
  const added = votes
    .filter(({ approves }) => approves)
    .map(({ publicKey, change }) => ({
      publicKey,
      change,
      expiresAtMs: timestampMs + APPROVAL_MS,
    }));
  const approvals = [...before, ...added].filter(
    (approval) =>
      approval.expiresAtMs > timestampMs &&
      voters.has(toHex(approval.publicKey)) &&
      !isRevoked(approval) &&
      !isSettled(approval.change, byNodeKey.get(toHex(approval.change.nodeKey))),
  );
  if (added.length === 0 && approvals.length === before.length) return rules;
  return approvals.length === 0 ? others : { ...others, memberApprovals: approvals.sort(inOrder) };
}

const inOrder = (a: MemberApproval, b: MemberApproval): number =>
  compareBytes(bytesOf(a.change), bytesOf(b.change)) || compareBytes(a.publicKey, b.publicKey);
