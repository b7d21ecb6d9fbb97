/** Proposes the pod that reads the state of another chain (copy.ts), and the record that this chain has ended. */

import type { Proposal } from "../decision.ts";
import { HOW_TO_SEND, hasAcceptedGenesis } from "../keys/founding.ts";
import type { Situation } from "../situation.ts";
import { hasNeverStarted } from "../validation/spec-checks.ts";
import { chooseCopyStep, countUnpaidBlocks, needsState } from "./copy.ts";

export function proposeCopy({ facts, accepted }: Situation): Proposal {
  const { copy: found } = facts;
  const actions = { recordEnd: true };
  const blocks = countUnpaidBlocks(facts);
  const unpaid = `the first blocks pay out the inherited coins, with ${blocks} to go`;
  if (found === undefined) {
    if (!hasAcceptedGenesis(facts.network) || blocks === 0 || !needsState(facts))
      return { actions };
    return {
      actions,
      findings: { payoutNote: `${unpaid}. Unless you have done so, ${HOW_TO_SEND}` },
    };
  }
  if (!needsState(facts) || accepted.status !== "True") {
    const isKept = hasNeverStarted(facts) || blocks > 0;
    return { actions: isKept ? actions : { ...actions, statePod: { remove: found.pod } } };
  }
  const { state, ...statePod } = chooseCopyStep(facts, found);
  const payoutNote = state === undefined && blocks > 0 ? unpaid : undefined;
  return { actions: { ...actions, statePod }, findings: { copy: state, payoutNote } };
}
