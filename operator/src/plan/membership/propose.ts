/** Proposes the next step of scaling.ts towards the validators of the spec, and the return of former members. */

import type { Proposal } from "../decision.ts";
import type { Situation } from "../situation.ts";
import { findValidatorsToRecall } from "./undone-exits.ts";

export const proposeScaling = ({ scaling, isDormant }: Situation): Proposal => ({
  actions: { scale: scaling.step },
  state: { isScaling: scaling.progress !== undefined },
  findings: { scaleWait: scaling.refused },
  needsFreshResponses: scaling.needsFreshResponses && !isDormant,
});

export function proposeRecall({ facts, quorate }: Situation): Proposal {
  const entries = findValidatorsToRecall(facts, quorate);
  return entries.length === 0 ? {} : { actions: { recallValidators: { entries } } };
}
