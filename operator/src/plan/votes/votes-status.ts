/** An open admission or removal as status.votes shows it. */

import { MAX_MEMBER_APPROVALS } from "@timecoin/protocol/types/limits";
import { nodeIdIn } from "../../api/consortium-spec.ts";
import { MAX_PARTIES } from "../../api/consortium-status.ts";
import type { VoteStatus } from "../../api/votes-spec.ts";
import { counted } from "../../api/wording.ts";
import type { Party } from "../consortium/parties.ts";
import type { Facts } from "../facts.ts";
import { rulesToSet } from "../rules/parameters.ts";
import type { OpenVote } from "./open-votes.ts";
import { sharesAfter, tallyOf } from "./tally.ts";
import { quorumOn } from "./voters.ts";
import { chainMemberOf } from "./wanted.ts";

export const NO_SLOT = `each validator of this network approves ${MAX_MEMBER_APPROVALS} other changes, the most that it may. This one follows when one of those has happened, or is removed from spec.votes`;

/** In the shares, the party of a candidate that no partner lists. */
const UNLISTED = "(unlisted)";

export function voteStatusOf(facts: Facts, parties: readonly Party[], vote: OpenVote): VoteStatus {
  const { kind, nodeId, publicKey, nodeKey, isWanted } = vote;
  const { genesis, network } = facts;
  const roster = genesis.state === "Present" ? genesis.genesis.roster.validators : [];
  const own = roster.find(({ nodeID }) => nodeID === nodeId);
  const name = own?.name ?? vote.name;
  const party = own ? network.spec.consortium?.party : partnerOf(facts, parties, nodeId);
  const tally = tallyOf(parties, vote.approvers, quorumOn(facts));
  const sizes = parties.map((each) => ({ name: each.name, validators: each.validators.length }));
  const changesSet = kind === "Admit" || chainMemberOf(facts, nodeId)?.state === "Voting";
  const shares = sharesAfter(sizes, changesSet ? [{ kind, party: party ?? UNLISTED }] : []);
  const waiting = vote.hold ?? chainWait(facts, vote, tally.missing);
  return {
    kind,
    ...(name && { name }),
    ...(party && { party }),
    nodeId,
    ...(publicKey && { publicKey }),
    ...(nodeKey && { nodeKey }),
    isWanted,
    ...tally,
    missingFrom: tally.missingFrom.slice(0, MAX_PARTIES),
    ...(parties.length > 0 && { shares: shares.slice(0, MAX_PARTIES) }),
    ...(waiting && { waiting: waiting.slice(0, 1024) }),
  };
}

function partnerOf(facts: Facts, parties: readonly Party[], nodeId: string): string | undefined {
  const { partners = [] } = facts.network.spec.consortium ?? {};
  const party =
    parties.find(({ validators }) => validators.some((each) => each.nodeId === nodeId)) ??
    partners.find(({ nodes }) => nodes.some((node) => nodeIdIn(node) === nodeId));
  return party?.name;
}

function chainWait(facts: Facts, vote: OpenVote, missing: number): string | undefined {
  const state = chainMemberOf(facts, vote.nodeId)?.state;
  if (vote.kind === "Remove") return removalDelay(facts, vote);
  if (missing > 0) return undefined;
  return `a quorum approves, and the candidate ${state === "Registered" ? "is registered but not ready" : "has not registered"} yet`;
}

/** Why the chain does not carry out a removal, apart from missing approvals. */
export const removalDelay = (facts: Facts, vote: OpenVote): string | undefined =>
  minimumWait(facts, vote) ?? vote.delayedBy;

/** Undefined unless the chain's minValidators would delay this removal. */
function minimumWait(facts: Facts, { kind, nodeId }: OpenVote): string | undefined {
  const { members = [], minValidators = 0 } = facts.chain ?? {};
  const left = members.filter(({ state }) => state === "Voting").length - 1;
  const isVoting = chainMemberOf(facts, nodeId)?.state === "Voting";
  if (kind !== "Remove" || !isVoting || left >= minValidators) return undefined;
  const lower =
    left > 0 ? `, or ${rulesToSet(facts, { parameters: { minValidators: left } })}` : "";
  return `the chain keeps at least ${counted(minValidators, "validator")}. Next step: add another validator${lower}`;
}
