/** Proposes the pod that reads the state of another chain (copy.ts), and the record that this chain has ended. */

import type { Proposal } from "../decision.ts";
import type { Situation } from "../situation.ts";
import { hasNeverStarted } from "../validation/spec-checks.ts";
import { chooseCopyStep, countUnpaidBlocks, needsState } from "./copy.ts";

export function proposeCopy({ facts, accepted }: Situation): Proposal {
  const { copy: found } = facts;
  const actions = { recordEnd: true };
  if (found === undefined) return { actions };
  const blocks = countUnpaidBlocks(facts);
  if (!needsState(facts) || accepted.status !== "True") {
    const isKept = hasNeverStarted(facts) || blocks > 0;
    return { actions: isKept ? actions : { ...actions, statePod: { remove: found.pod } } };
  }
  const { state, ...statePod } = chooseCopyStep(facts, found);
  const payoutNote =
    state === undefined && blocks > 0
      ? `the first blocks pay out the inherited coins, with ${blocks} to go`
      : undefined;
  return { actions: { ...actions, statePod }, findings: { copy: state, payoutNote } };
}
