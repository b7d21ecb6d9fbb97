// Applies a verified round certificate as one unit: it moves this node to its round, whatever votes its signers sent
// us. Its votes are also counted singly, because precommits of an old round may still commit, and compared, for
// evidence.

import { weighRoundCertificate } from "@timecoin/protocol/crypto/round-certificate";
import type { RoundCertificate, VoteGroup } from "@timecoin/protocol/types/consensus";
import { invariant } from "@timecoin/protocol/types/errors";
import type { Effect } from "./api.ts";
import { applyCertificate } from "./apply-certificate.ts";
import { tryDecide } from "./commit.ts";
import { isQuorum, votesOf } from "./round-certificate.ts";
import { startRound } from "./rounds.ts";
import { precommitPolka } from "./settle.ts";
import { type ConsensusState, roundOf } from "./state.ts";
import { castPrecommit, receiveVote } from "./vote.ts";

/**
 * Applies a verified round certificate of this height.
 * @throws InvariantError if its votes do not justify its round, which means that it was not verified.
 */
export function applyRoundCertificate(
  state: ConsensusState,
  certificate: RoundCertificate,
  out: Effect[],
): void {
  const { height, round } = certificate;
  if (height !== state.context.height) return;
  const weighed = weighRoundCertificate(certificate, state.context.validators);
  invariant(weighed.ok, "the driver verifies round certificates");
  for (const group of certificate.groups) takeVotes(state, group, out);
  tryDecide(state, out);
  if (state.decided || round <= state.round) return;
  if (isOverHere(state, certificate)) precommitAtLast(state, out);
  startRound(state, round, { type: "votes", certificate, isOwn: false }, out);
}

/** A quorum for one value among them is a certificate of its own. */
function takeVotes(state: ConsensusState, group: VoteGroup, out: Effect[]): void {
  const { height } = state.context;
  if (isQuorum(state, group)) {
    applyCertificate(state, { ...group, height }, out);
  } else {
    for (const vote of votesOf(group, height)) receiveVote(state, vote, out);
  }
}

/** The current round is shown to have failed, and this node has not precommitted in it. */
function isOverHere({ step, round }: ConsensusState, shown: RoundCertificate): boolean {
  const hasVoted = step === "precommit" || step === "newHeight";
  return !hasVoted && shown.kind !== "higherVotes" && shown.round === round + 1;
}

/**
 * Precommits the block of a polka that these votes completed, or nil. That helps nodes that did not get the
 * certificate.
 */
function precommitAtLast(state: ConsensusState, out: Effect[]): void {
  if (precommitPolka(state, roundOf(state, state.round), out)) return;
  castPrecommit(state, undefined, out);
}
