// Requests the block of a polka when this node lacks it (docs/reference/protocol.md#rebroadcast). The block can then
// become the valid value, or be locked on while the round lasts. Only the block of the highest polka is requested.
// The request waits until it is clear that the round's proposal will not arrive by itself. It is repeated with each
// rebroadcast. The response is an ordinary proposal.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Effect } from "./api.ts";
import { type ConsensusState, candidateOf } from "./state.ts";

/** The value of the highest polka, if its block is not held (that of the valid value always is). */
function missingPolka(state: ConsensusState): Uint8Array | undefined {
  const hash = state.rounds.get(state.polkaRound)?.prevotes.quorum?.hash;
  return hash === undefined || candidateOf(state, hash) !== undefined ? undefined : hash;
}

/**
 * Asks for the block of the highest polka, once; in the polka's own round only after the
 * prevote, as until then the leader's proposal may be on its way. A node without a vote has no use for it.
 */
export function fetchPolka(state: ConsensusState, out: Effect[]): boolean {
  const { context, polkaRound } = state;
  if (polkaRound <= state.polkaAskedRound || context.self === undefined) return false;
  if (polkaRound === state.round && state.step === "propose") return false;
  const hash = missingPolka(state);
  if (hash === undefined) return false;
  state.polkaAskedRound = polkaRound;
  const { height } = context;
  out.push({ type: "fetchProposal", height, round: polkaRound, blockHash: hash });
  return true;
}

/** Whether this block is missing here, as the one committed or that of the highest polka. */
export function isAwaited(state: ConsensusState, blockHash: Uint8Array): boolean {
  const { commit } = state;
  if (commit !== undefined && equalBytes(commit.hash, blockHash))
    return candidateOf(state, blockHash) === undefined;
  const missing = missingPolka(state);
  return missing !== undefined && equalBytes(missing, blockHash);
}
