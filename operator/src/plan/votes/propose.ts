/**
 * Brings the approvals of the network's validators in line with the admissions and removals that it wants, one request
 * at a time. The request follows from the spec and the chain alone. So an approval that has expired, or has ended with
 * a rotated key, is simply missing again.
 */

import { MAX_MEMBER_APPROVALS } from "@timecoin/protocol/types/limits";
import { MAX_VOTES } from "../../api/votes-spec.ts";
import type { VoteStep } from "../actions.ts";
import { partiesOf } from "../consortium/parties.ts";
import type { Proposal } from "../decision.ts";
import type { Facts } from "../facts.ts";
import { VOTING_MS } from "../rules/propose.ts";
import type { Situation } from "../situation.ts";
import type { OpenVote } from "./open-votes.ts";
import { lacksOwnApproval, listOpenVotes } from "./open-votes.ts";
import { type Voter, votersOf } from "./voters.ts";
import { NO_SLOT, removalDelay, voteStatusOf } from "./votes-status.ts";
import { type Change, chainMemberOf } from "./wanted.ts";

export function proposeVotes(situation: Situation): Proposal {
  const { facts } = situation;
  if (facts.chain === undefined) {
    const known = facts.genesis.state === "Present" ? facts.network.status.votes : undefined;
    return { state: { votes: known ?? [] } };
  }
  const voters = votersOf(facts);
  const open = listOpenVotes(situation);
  const requests = new Map(
    open
      .filter((vote) => needsApproval(situation, vote))
      .map((vote) => [vote, chooseRequestFor(vote, open, voters)]),
  );

  // Under rules version 3, the chain carries out an approved removal as soon as its limits allow, and a halted chain can
  // revoke nothing. So the revocation of an unsafe removal comes first, and is an action of its own that fewer rows block.
  const unsafe = open.filter(({ isUnsafe }) => isUnsafe);
  const unwanted = open.filter(({ isWanted }) => !isWanted);
  const urgent = findRevocation(unsafe, voters);
  const next = findRevocation(unwanted, voters) ?? [...requests.values()].find(Boolean);
  const action = urgent === undefined ? "voteOnMember" : "revokeUnsafeVote";
  const sent = situation.whyBlocked(action) === undefined ? (urgent ?? next) : undefined;

  const wait = situation.whyBlocked("voteOnMember");
  const hold = wait && `this network's approval waits: ${wait.message}`;
  const shown = open.map((vote) =>
    requests.has(vote) ? { ...vote, hold: requests.get(vote) ? hold : NO_SLOT } : vote,
  );
  const parties = partiesOf(facts);
  return {
    actions: { [action]: urgent ?? next },
    state: { votes: shown.slice(0, MAX_VOTES).map((vote) => voteStatusOf(facts, parties, vote)) },
    findings: {
      memberVote: sent && { status: "True", reason: "Voting", message: describeVoteStep(sent) },
      votesNote: describeFirstProblem(facts, shown),
    },
    requeueAfterMs: sent && VOTING_MS,
  };
}

const hasApproved = ({ publicKey }: Voter, { approvers }: OpenVote): boolean =>
  approvers.includes(publicKey);

function needsApproval({ facts, removedMember }: Situation, vote: OpenVote): boolean {
  if (!vote.isWanted || vote.hold !== undefined) return false;
  if (removedMember !== undefined && vote.name === removedMember) return false;
  return lacksOwnApproval(facts, vote);
}

/** Undefined if the chain does not report the node key, which the request must name. */
function buildRequest(voter: Voter, vote: OpenVote, approves: boolean): VoteStep | undefined {
  const { kind, name, nodeId, nodeKey, publicKey } = vote;
  if (nodeKey === undefined) return undefined;
  return { voter: voter.name, approves, kind, name, nodeId, nodeKey, publicKey };
}

/** Revokes the first approval that one of the network's validators has given to any of these changes. */
function findRevocation(
  votes: readonly OpenVote[],
  voters: readonly Voter[],
): VoteStep | undefined {
  for (const vote of votes) {
    const voter = voters.find((each) => hasApproved(each, vote));
    if (voter !== undefined) return buildRequest(voter, vote, false);
  }
  return undefined;
}

/**
 * An approval of `vote`. A validator can approve only MAX_MEMBER_APPROVALS changes at a time. If all are at that limit,
 * the result is instead the revocation of a change that comes later in `open`; undefined if there is none.
 */
function chooseRequestFor(
  vote: OpenVote,
  open: readonly OpenVote[],
  voters: readonly Voter[],
): VoteStep | undefined {
  const lacking = voters.filter((each) => !hasApproved(each, vote));
  const free = lacking.find(
    (voter) => open.filter((each) => hasApproved(voter, each)).length < MAX_MEMBER_APPROVALS,
  );
  if (free !== undefined) return buildRequest(free, vote, true);
  return findRevocation(open.slice(open.indexOf(vote) + 1).toReversed(), lacking);
}

const describeChange = ({ kind, name, nodeId }: Change): string =>
  `the ${kind === "Admit" ? "admission" : "removal"} of ${name ?? nodeId}`;

export const describeVoteStep = (step: VoteStep): string =>
  `${step.voter} ${step.approves ? "approves" : "revokes its approval of"} ${describeChange(step)}`;

/** The first entry of spec.votes that needs more than approvals. */
function describeFirstProblem(facts: Facts, open: readonly OpenVote[]): string | undefined {
  const waits = open.flatMap((vote) => {
    const why = vote.isWanted ? (vote.hold ?? removalDelay(facts, vote)) : undefined;
    return why === undefined ? [] : [`${describeChange(vote)} waits: ${why}`];
  });
  const unknown = (facts.network.spec.votes?.remove ?? [])
    .filter(({ nodeId }) => chainMemberOf(facts, nodeId) === undefined)
    .map(({ nodeId }) => `${nodeId} in spec.votes.remove is no validator of this chain`);
  return [...waits, ...unknown][0];
}
