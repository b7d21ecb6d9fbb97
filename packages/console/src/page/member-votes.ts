// The open votes on members as the chain lists them. The chain knows owners and no parties, so a validator that no
// party lists counts for its owner's address.

import type { Methods } from "@timecoin/sdk";
import type { MemberVote, Share } from "../api.ts";
import type { Listed, Parties } from "./parties.ts";

type Rules = Pick<Methods["getrules"]["result"], "memberProposals" | "quorum">;
type Member = Listed & { readonly rewardsTo: string };

/** The chain learns a candidate's owner only from its registration. */
const UNKNOWN_OWNER = "the candidate's owner";

/** @param holders the party of each validator. */
const sharesOf = (holders: readonly string[]): readonly Share[] =>
  [...Map.groupBy(holders, (party) => party)].map(([party, { length }]) => ({
    party,
    validators: length,
    percent: Math.round((100 * length) / holders.length),
  }));

export function memberVotesOf(
  { memberProposals = [], quorum }: Rules,
  members: readonly Member[],
  parties: Parties,
): readonly MemberVote[] {
  // As for the operator, a validator that is not listed belongs to the party that has another one of its owner.
  const byOwner = new Map(
    members.flatMap(({ nodeId, rewardsTo }) => {
      const { kind, party } = parties.ofNode(nodeId) ?? {};
      return kind === "Partner" ? [[rewardsTo, party] as const] : [];
    }),
  );
  const holderOf = ({ nodeId, rewardsTo }: Member): string =>
    parties.ofNode(nodeId)?.party ?? byOwner.get(rewardsTo) ?? rewardsTo;
  // Approvals count in the set of the height after the next.
  const voters = members.filter(({ state }) => state === "active" || state === "joining");
  return memberProposals.map(({ kind, nodeId, publicKey, power, approvals, delayedBy }) => {
    const subject = members.find((member) => member.nodeId === nodeId);
    const party = subject ? holderOf(subject) : parties.ofNode(nodeId)?.party;
    const approved = new Set(approvals.map((approval) => approval.publicKey));
    const undecided =
      power < quorum ? voters.filter((voter) => !approved.has(voter.publicKey)) : [];
    const others = voters.filter((voter) => voter !== subject).map(holderOf);
    return {
      kind: kind === "admit" ? "Admit" : "Remove",
      name: parties.memberWithNode(nodeId),
      party,
      nodeId,
      publicKey: publicKey ?? subject?.publicKey,
      approvals: power,
      missing: Math.max(0, quorum - power),
      missingFrom: [...new Set(undecided.map(holderOf))],
      shares: sharesOf(kind === "admit" ? [...others, party ?? UNKNOWN_OWNER] : others),
      waiting: delayedBy,
    };
  });
}
