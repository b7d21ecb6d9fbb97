/**
 * The open admissions and removals, in the order in which this network gives them its validators' slots, and why it
 * cannot or will not approve some of them now.
 */

import { fromHex } from "@timecoin/protocol/codec/hex";
import { isTorsionFree } from "@timecoin/protocol/crypto/pure-keys";
import { MEMBER_VOTES_RULES, SAFE_REMOVAL_RULES } from "@timecoin/protocol/types/member-votes";
import { counted } from "../../api/wording.ts";
import type { Facts } from "../facts.ts";
import { quorumOf } from "../health/quorum.ts";
import { rulesToSet } from "../rules/parameters.ts";
import type { Situation } from "../situation.ts";
import { type ChainProposal, proposalsOn, quorumOn, votersOf } from "./voters.ts";
import { chainMemberOf, isSameChange, labelConflict, wantedChanges } from "./wanted.ts";

export interface OpenVote extends ChainProposal {
  readonly isWanted: boolean;
  /** Why this network gives it no further approval. */
  readonly hold?: string | undefined;
  /** It is a removal that would halt a chain of rules version 3 now, so this network also revokes its approvals. */
  readonly isUnsafe?: boolean;
}

/** The wanted changes first. */
export function listOpenVotes(situation: Situation): readonly OpenVote[] {
  const { facts } = situation;
  const proposals = proposalsOn(facts);
  const wanted = wantedChanges(facts).map((change) => ({
    approvers: [],
    ...proposals.find((each) => isSameChange(each, change)),
    ...change,
    isWanted: true,
  }));
  const others = proposals
    .filter((each) => !wanted.some((one) => isSameChange(one, each)))
    .map((each) => ({ ...each, isWanted: false }))
    .toSorted((a, b) => b.approvers.length - a.approvers.length);
  const all = [...sortByPriority(facts, wanted), ...others];
  const unsafe = findUnsafeRemovals(situation, all);
  const ledgerWaits = (facts.chain?.rules?.active.version ?? 0) >= SAFE_REMOVAL_RULES;
  return all.map((each) => {
    if (!each.isWanted) return each;
    // The ledger counts a validator as signing for 20 blocks after it has stopped. So new approvals always wait.
    const danger = !ledgerWaits || lacksOwnApproval(facts, each) ? unsafe.get(each) : undefined;
    const isUnsafe = !ledgerWaits && danger !== undefined;
    return { ...each, hold: whyImpossible(facts, each) ?? danger, isUnsafe };
  });
}

/** The change lacks a quorum, and one of the network's validators has yet to approve. */
export const lacksOwnApproval = (facts: Facts, { approvers }: ChainProposal): boolean =>
  approvers.length < quorumOn(facts) &&
  votersOf(facts).some(({ publicKey }) => !approvers.includes(publicKey));

/**
 * A validator can approve only 16 changes at a time, so all parties must choose the same ones. Removals come first, so
 * that absent candidates cannot keep them out, then the network's own newcomers. Within each kind, a change that
 * another party approves comes before one that only this party may want. The node id decides the rest.
 */
function sortByPriority(facts: Facts, wanted: readonly OpenVote[]): readonly OpenVote[] {
  const { chain, genesis } = facts;
  const roster = genesis.state === "Present" ? genesis.genesis.roster.validators : [];
  const ofOthers = (chain?.validators ?? []).filter(({ member }) => member === undefined);
  const otherKeys = new Set(ofOthers.map(({ publicKey }) => publicKey));
  const rankOf = ({ kind, nodeId, publicKey = "", approvers }: OpenVote): string => {
    const isOwn = roster.some(({ nodeID }) => nodeID === nodeId);
    const isAlone = !approvers.some((key) => otherKeys.has(key));
    return `${kind === "Remove" ? 0 : isOwn ? 1 : 2}${Number(isAlone)}${nodeId}${publicKey}`;
  };
  return wanted
    .map((vote) => ({ vote, rank: rankOf(vote) }))
    .toSorted((a, b) => (a.rank < b.rank ? -1 : 1))
    .map(({ vote }) => vote);
}

/** Why the chain would refuse an approval, or the entry is a mistake. */
function whyImpossible(facts: Facts, vote: OpenVote): string | undefined {
  const { kind, nodeId, nodeKey, publicKey = "" } = vote;
  const { rules, members = [], retiredKeys = [] } = facts.chain ?? {};
  const version = MEMBER_VOTES_RULES;
  if (kind === "Remove")
    return (rules?.active.version ?? 0) >= version
      ? labelConflict(facts, nodeId)
      : `a removal needs rules version ${version}. Next step: ${rulesToSet(facts, { version })}`;
  if (rules?.active.admitsByVote !== true)
    return `the chain does not admit by vote. To change that, ${rulesToSet(facts, { version, admitByVote: true })}`;
  const registered = chainMemberOf(facts, nodeId);
  if (registered?.publicKey === publicKey) return undefined;
  // The check is slow, so it ends with the first approval.
  if (vote.approvers.length === 0 && nodeKey !== undefined && !canRegister(publicKey, nodeKey))
    return "a candidate needs two different, valid public keys. Correct spec.votes.admit";
  const used = members.flatMap((each) => [each.publicKey, each.formerKey, each.nodeKey]);
  return [...used, ...retiredKeys].some((key) => key === publicKey || key === nodeKey)
    ? "the chain has seen one of these keys before, and takes each key only once. Correct spec.votes.admit"
    : undefined;
}

const canRegister = (publicKey: string, nodeKey: string): boolean =>
  publicKey !== nodeKey && [publicKey, nodeKey].every((key) => isTorsionFree(fromHex(key)));

/**
 * The removals that would leave too few signing validators, after those before them. Removing a validator that does not
 * sign never does. A validator cannot protect itself by stopping others, because the quorum that removes it still signs.
 */
function findUnsafeRemovals(
  { facts, health, rolloutPermits, taskPermit }: Situation,
  votes: readonly OpenVote[],
): ReadonlyMap<OpenVote, string> {
  const stopping = [...rolloutPermits.map(({ member }) => member), ...(taskPermit?.held ?? [])];
  const staying = (facts.chain?.validators ?? []).filter(
    ({ nodeId }) => chainMemberOf(facts, nodeId)?.state === "Voting",
  );
  const signers = staying.filter(({ member, isSigning }) =>
    member === undefined ? isSigning : health.signing.has(member) && !stopping.includes(member),
  );
  const removals = votes.filter(
    ({ kind, nodeId }) => kind === "Remove" && signers.some((each) => each.nodeId === nodeId),
  );
  const isDecided = ({ approvers }: OpenVote) => approvers.length >= quorumOn(facts);
  let gone = removals.filter((each) => isDecided(each) && !each.isWanted).length;
  const unsafe = new Map<OpenVote, string>();
  // Every party sees the same order, so they all keep the same removals, and none pays to change sides again.
  const wanted = removals
    .filter(({ isWanted }) => isWanted)
    .toSorted((a, b) => b.approvers.length - a.approvers.length || (a.nodeId < b.nodeId ? -1 : 1));
  for (const vote of wanted) {
    const [total, signing] = [staying.length - gone - 1, signers.length - gone - 1];
    if (signing >= quorumOf(total)) gone++;
    else
      unsafe.set(
        vote,
        `this network holds back its approval: afterwards ${signing} of ${counted(total, "validator")} would sign, and a block needs ${quorumOf(total)}. First bring back or remove the validators that do not sign`,
      );
  }
  return unsafe;
}
