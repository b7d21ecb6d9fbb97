// Two different messages that one validator signed for the same round and step are evidence against it. Evidence is
// self-contained and has no local times (docs/reference/protocol.md#evidence). Each offence is reported to the driver
// once.

import { PREVOTE } from "@timecoin/protocol/types/chain";
import type { ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import type { Effect } from "./api.ts";
import type { RoundState } from "./state.ts";
import type { Tally } from "./tally.ts";

/** Reports a double vote, once for each validator, round and type. */
export function reportDoubleVote(tally: Tally, first: Vote, second: Vote, out: Effect[]): void {
  tally.accused ??= new Set();
  if (tally.accused.has(second.validatorIndex)) return;
  tally.accused.add(second.validatorIndex);
  const kind = tally.type === PREVOTE ? "doublePrevote" : "doublePrecommit";
  out.push({ type: "evidence", validatorIndex: second.validatorIndex, kind, first, second });
}

/** Reports the leader's second, different proposal, once per round. */
export function reportDoubleProposal(
  round: RoundState,
  first: ProposalMessage,
  second: ProposalMessage,
  out: Effect[],
): void {
  if (round.equivocated) return;
  round.equivocated = true;
  const validatorIndex = second.proposal.proposerIndex;
  out.push({ type: "evidence", validatorIndex, kind: "doubleProposal", first, second });
}
