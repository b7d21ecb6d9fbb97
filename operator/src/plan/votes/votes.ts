/**
 * Brings the approvals of the network's validators to the wanted changes, one request at a time
 * (docs/design/rollouts.md#votes-on-members). The step follows from the spec and the chain alone. So an approval that
 * has expired, or has ended with a rotated key, is simply missing again.
 */

import { MAX_MEMBER_APPROVALS } from "@timecoin/protocol/types/limits";
import type { ConditionState } from "../../api/condition.ts";
import { MAX_VOTES } from "../../api/votes-spec.ts";
import { partiesOf } from "../consortium/parties.ts";
import type { Decision, VoteStep } from "../decision.ts";
import type { Facts } from "../facts.ts";
import { allowsRepairs } from "../keys/lost-keys.ts";
import { permitHolder } from "../permits/holder.ts";
import { VOTING_MS } from "../rules/rules.ts";
import { membershipRisk } from "./membership-risk.ts";
import { type OpenVote, openVotesOf } from "./open-votes.ts";
import { quorumOn, type Voter, votersOf } from "./voters.ts";
import { minimumWait, NO_SLOT, voteStatusOf } from "./votes-status.ts";
import { type Change, chainMemberOf } from "./wanted.ts";

export function withVotes(facts: Facts, decision: Decision): Decision {
  const { chain, genesis, network } = facts;
  const findings = {
    ...decision.findings,
    membershipRisk: membershipRisk(facts, decision.rules?.status),
  };
  if (chain === undefined) {
    const known = genesis.state === "Present" ? network.status.votes : undefined;
    return { ...decision, findings, votes: { status: known ?? [] } };
  }
  const voters = votersOf(facts);
  const open = openVotesOf(facts, decision);
  const { scale } = decision;
  const isDue = ({ isWanted, hold, approvers, name }: OpenVote): boolean =>
    isWanted &&
    hold === undefined &&
    approvers.length < quorumOn(facts) &&
    !(scale?.kind === "Remove" && scale.member === name);
  const obstacle = obstacleIn(facts, decision);
  const due = open.filter(isDue).filter((vote) => voters.some((by) => !approves(by, vote)));
  const steps = new Map(due.map((vote) => [vote, stepTowards(vote, open, voters)]));
  const unwanted = open.filter(({ isWanted }) => !isWanted);
  const next = revocationIn(unwanted, voters) ?? [...steps.values()].find(Boolean);
  const step =
    urgentRevocation(open, voters, decision) ?? (obstacle === undefined ? next : undefined);
  const shown = open.map((vote) =>
    steps.has(vote) ? { ...vote, hold: steps.get(vote) === undefined ? NO_SLOT : obstacle } : vote,
  );
  const parties = partiesOf(facts);
  return {
    ...decision,
    votes: {
      step,
      status: shown.slice(0, MAX_VOTES).map((vote) => voteStatusOf(facts, parties, vote)),
    },
    findings: {
      ...findings,
      change: withNote(facts, findings.change, shown),
      memberVote: step && { status: "True", reason: "Voting", message: stepText(step) },
    },
    ...(step && { requeueAfterMs: VOTING_MS }),
  };
}

const approves = ({ publicKey }: Voter, { approvers }: OpenVote): boolean =>
  approvers.includes(publicKey);

function stepOf(voter: Voter, vote: OpenVote, isApproval: boolean): VoteStep | undefined {
  const { kind, name, nodeId, nodeKey, publicKey } = vote;
  if (nodeKey === undefined) return undefined;
  return { voter: voter.name, approves: isApproval, kind, name, nodeId, nodeKey, publicKey };
}

function revocationIn(open: readonly OpenVote[], voters: readonly Voter[]): VoteStep | undefined {
  for (const vote of open) {
    const voter = voters.find((each) => approves(each, vote));
    if (voter !== undefined) return stepOf(voter, vote, false);
  }
  return undefined;
}

/**
 * The chain carries out an approved removal as soon as its limits allow, and a halted chain can revoke nothing. So this
 * waits for no refused spec and no experiment.
 */
function urgentRevocation(
  open: readonly OpenVote[],
  voters: readonly Voter[],
  { findings: { pause, suspension, quorate } }: Decision,
): VoteStep | undefined {
  if (pause !== undefined || suspension !== undefined || quorate.status !== "True")
    return undefined;
  const unsafe = open.filter(({ isUnsafe }) => isUnsafe === true);
  return revocationIn(unsafe, voters);
}

/** If no validator has a free slot, one gives up a change that comes later in `open`. */
function stepTowards(
  vote: OpenVote,
  open: readonly OpenVote[],
  voters: readonly Voter[],
): VoteStep | undefined {
  const lacking = voters.filter((each) => !approves(each, vote));
  const free = lacking.find(
    (voter) => open.filter((each) => approves(voter, each)).length < MAX_MEMBER_APPROVALS,
  );
  if (free !== undefined) return stepOf(free, vote, true);
  for (const later of open.slice(open.indexOf(vote) + 1).toReversed()) {
    const voter = lacking.find((each) => approves(each, later));
    if (voter !== undefined) return stepOf(voter, later, false);
  }
  return undefined;
}

/** A rollout or a task is none: either may wait for the very validator that a vote removes. */
function obstacleIn({ network }: Facts, { findings }: Decision): string | undefined {
  const { accepted, quorate, pause, suspension, resuming, specFault } = findings;
  const holder = permitHolder(network, "ChangeValidators");
  const obstacle =
    pause?.progress ??
    suspension?.state ??
    resuming ??
    specFault ??
    (allowsRepairs(accepted) ? undefined : accepted) ??
    (quorate.status === "True" ? undefined : quorate) ??
    (holder?.reason === "ExperimentRunning" ? holder : undefined);
  return obstacle && `this network's approval waits: ${obstacle.message}`;
}

const changeText = ({ kind, name, nodeId }: Change): string =>
  `the ${kind === "Admit" ? "admission" : "removal"} of ${name ?? nodeId}`;

export const stepText = (step: VoteStep): string =>
  `${step.voter} ${step.approves ? "approves" : "revokes its approval of"} ${changeText(step)}`;

/** `kubectl get tcn` shows only this message, so it names the first entry that needs more than approvals. */
function withNote(facts: Facts, change: ConditionState, open: readonly OpenVote[]): ConditionState {
  if (change.reason !== "Complete") return change;
  const waits = open.flatMap((vote) => {
    const why = vote.isWanted ? (vote.hold ?? minimumWait(facts, vote)) : undefined;
    return why === undefined ? [] : [`${changeText(vote)} waits: ${why}`];
  });
  const unknown = (facts.network.spec.votes?.remove ?? [])
    .filter(({ nodeId }) => chainMemberOf(facts, nodeId) === undefined)
    .map(({ nodeId }) => `${nodeId} in spec.votes.remove is no validator of this chain`);
  const [note] = [...waits, ...unknown];
  return note === undefined ? change : { ...change, message: `${change.message}; ${note}` };
}
