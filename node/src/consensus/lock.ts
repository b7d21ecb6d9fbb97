// The lock and the valid value. The lock is the block that this node last precommitted: it prevotes no other unless
// it gets a PoLC at least as recent (lockPermits). The valid value is the block with the highest known PoLC, which
// this node proposes when it leads. Both require that the block is held and valid.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Certificate, Round } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { Effect } from "./api.ts";
import {
  type Candidate,
  type ConsensusState,
  candidateOf,
  type Lock,
  type RoundState,
} from "./state.ts";
import { quorumCertificate } from "./tally.ts";

/**
 * Paper lines 23 and 29. May a proposal of `hash` with a PoLC of `validRound` (-1: none) be prevoted under
 * the lock?
 */
export const lockPermits = (lock: Lock | undefined, hash: Uint8Array, validRound: Round): boolean =>
  lock === undefined || equalBytes(lock.hash, hash) || lock.round <= validRound;

/** The round's polka, as far as its block is held and valid. */
function polkaBlock(state: ConsensusState, round: RoundState): Candidate | undefined {
  const value = round.prevotes.quorum;
  if (value === undefined || value.nil) return undefined;
  const candidate = candidateOf(state, value.hash);
  return candidate?.valid === true ? candidate : undefined;
}

/**
 * Paper lines 36 and 42-43. Adopts a polka of the current or an older round as the valid value if it is the latest
 * known. A later round needs no handling: f + 1 of its votes move this node there before the polka is complete.
 */
export function adoptPolka(state: ConsensusState, round: RoundState): void {
  if (round.round <= state.validRound || round.round > state.round) return;
  const block = polkaBlock(state, round);
  if (block === undefined) return;
  state.valid = block;
  state.validRound = round.round;
}

/** A block has arrived: a polka for it may have been waiting. */
export function adoptWaitingPolka(state: ConsensusState): void {
  for (const round of state.rounds.values()) {
    // The highest polka wins, whatever the order of the rounds.
    if (round.prevotes.quorum !== undefined) adoptPolka(state, round);
  }
}

/**
 * Paper lines 37-41. A polka of the current round, first seen in step prevote: lock on it. Returns the block to
 * precommit, or undefined if there is none.
 */
export function lockOnPolka(
  state: ConsensusState,
  round: RoundState,
  out: Effect[],
): Candidate | undefined {
  const block = polkaBlock(state, round);
  if (block === undefined) return undefined;
  adoptPolka(state, round);
  state.lock = { round: round.round, hash: block.hash };
  const { height } = state.context;
  out.push({ type: "note", name: "lock", height, round: round.round, reason: toHex(block.hash) });
  return block;
}

/** The proof of the valid value: q prevotes of its round; undefined if there is none. */
export function polcOf(state: ConsensusState): Certificate | undefined {
  if (state.validRound === -1) return undefined;
  const tally = state.rounds.get(state.validRound)?.prevotes;
  invariant(tally?.quorum !== undefined, "the valid value has its polka");
  return quorumCertificate(tally, tally.quorum);
}

/**
 * Whether the round of a lock shows dissent: a vote for anything else, counted or not, or two proposals. Others may
 * then lack the polka. The prevotes include the polka's value, so dissent there is a second value. Among the
 * precommits it may be the only value, because this node's own is still on its way.
 */
export function showsDissent({ equivocated, prevotes, precommits }: RoundState): boolean {
  const isSplit = prevotes.values.length > 1 || precommits.values.length > 1;
  const isAccused = prevotes.accused !== undefined || precommits.accused !== undefined;
  return equivocated || isSplit || isAccused || precommits.values[0]?.nil === true;
}
