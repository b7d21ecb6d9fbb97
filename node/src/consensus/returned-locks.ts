// The locks of precommits that this node's key signed before the node lost its log, and that peers have returned
// (docs/design/signing.md#returned-precommits). Such a precommit may have helped to decide its block elsewhere.
//
// It can arrive after the core has asked for votes that still wait to be signed. So these locks are checked when a vote
// is signed (driver/safety/lock-guard.ts), and do not change what the core asks for.
//
// Bound: one lock for each precommit that the key has signed at this height.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { PRECOMMIT } from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import type { Effect } from "./api.ts";
import { lockPermits } from "./lock.ts";
import type { ConsensusState, Lock } from "./state.ts";
import { isNil } from "./tally.ts";

/** Takes a vote of this node's key. A precommit for a block becomes a lock, unless the core has locked then or later. */
export function lockOnOwnPrecommit(state: ConsensusState, vote: Vote): void {
  const { type, round, blockHash: hash } = vote;
  if (type !== PRECOMMIT || isNil(hash) || round <= (state.lock?.round ?? -1)) return;
  if (state.returnedLocks.some((lock) => lock.round === round)) return;
  state.changed = true;
  state.returnedLocks.push({ round, hash });
}

/** The returned locks that forbid this vote. Only a polka of the lock's round or a later one permits another block. */
export function returnedLocksAgainst(
  state: ConsensusState,
  { voteType, round, blockHash }: Extract<Effect, { type: "signVote" }>,
): readonly Lock[] {
  if (blockHash === undefined) return [];
  const validRound = state.rounds.get(round)?.proposal?.proposal.validRound ?? -1;
  const polkaRound = voteType === PRECOMMIT ? round : validRound;
  return state.returnedLocks.filter(
    (lock) => !lockPermits(lock, blockHash, polkaRound) && mayHaveDecided(state, lock),
  );
}

/** False if the other precommits of the lock's round show that its block had no quorum there. */
function mayHaveDecided(state: ConsensusState, { round, hash }: Lock): boolean {
  const values = state.rounds.get(round)?.precommits.values ?? [];
  let possiblePower = state.totalPower;
  for (const value of values) if (!equalBytes(value.hash, hash)) possiblePower -= value.power;
  return possiblePower >= state.quorumPower;
}
