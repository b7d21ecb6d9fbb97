// Applies a verified certificate as one unit: its value has a quorum even if one of its signers sent us a different
// vote, which would make adding the votes one by one fail. Its votes are also counted singly, for the rules that
// count voters, and compared, for evidence.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Certificate } from "@timecoin/protocol/types/chain";
import { PRECOMMIT, PREVOTE } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { Effect } from "./api.ts";
import { reportDoubleVote } from "./evidence.ts";
import { lockOnOwnPrecommit } from "./returned-locks.ts";
import { startRound } from "./rounds.ts";
import { type ConsensusState, isKept, roundOf } from "./state.ts";
import { addVote, isNil, signersPower, type Tally, valueOf, voteIn } from "./tally.ts";
import { noteAhead, noteQuorum } from "./vote.ts";

/**
 * Applies a verified certificate of this height: a PoLC, a nil polka, nil precommits or a commit.
 * @throws InvariantError if it is not a quorum, which means that it was not verified.
 */
export function applyCertificate(
  state: ConsensusState,
  certificate: Certificate,
  out: Effect[],
): void {
  if (certificate.height !== state.context.height) return;
  const { type, round, blockHash } = certificate;
  invariant(
    certificate.signers.length === state.context.validators.length &&
      signersPower(certificate, state.context.validators) >= state.quorumPower,
    "the driver verifies certificates",
  );
  const nil = isNil(blockHash);
  if (type === PRECOMMIT && !nil && state.commit === undefined) {
    state.changed = true;
    state.commit = { round, hash: blockHash, certificate };
    const own = voteIn(certificate, state.context.self ?? -1);
    if (own !== undefined) lockOnOwnPrecommit(state, own);
  }
  const isAhead = round > state.round || state.step === "newHeight";
  const entry = { type: "certificate", certificate } as const;
  if (nil && isAhead) {
    // Its round has failed, so nothing is left to do in it.
    startRound(state, round + 1, entry, out);
  } else if (type === PREVOTE && round > state.round) {
    startRound(state, round, entry, out);
  }
  if (isKept(state, round) && !(nil && round < state.round)) merge(state, certificate, out);
}

function merge(state: ConsensusState, certificate: Certificate, out: Effect[]): void {
  const round = roundOf(state, certificate.round);
  const isPrevote = certificate.type === PREVOTE;
  const tally = isPrevote ? round.prevotes : round.precommits;
  const value = valueOf(tally, certificate.blockHash);
  if (value.certificate !== undefined) return;
  state.changed = true;
  value.certificate = certificate;
  tally.quorum ??= value;
  countSigners(state, tally, certificate, out);
  noteQuorum(state, round, tally);
}

/** Counts the votes. The quorum is already recorded, whatever they add up to here. */
function countSigners(
  state: ConsensusState,
  tally: Tally,
  certificate: Certificate,
  out: Effect[],
): void {
  for (let i = 0; i < certificate.signers.length; i++) {
    // Most votes of a certificate have already arrived singly.
    const known = tally.votes[i];
    if (known !== undefined && equalBytes(known.blockHash, certificate.blockHash)) continue;
    const vote = voteIn(certificate, i);
    if (vote === undefined) continue;
    const first = addVote(tally, vote, state.context.validators[i]?.power ?? 0, Infinity);
    if (first !== undefined) reportDoubleVote(tally, first, vote, out);
    noteAhead(state, i, vote.round);
  }
}
