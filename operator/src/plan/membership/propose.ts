/** Proposes the next step of scaling.ts towards the validators of the spec. */

import type { Proposal } from "../decision.ts";
import type { Situation } from "../situation.ts";

export const proposeScaling = ({ scaling, isDormant }: Situation): Proposal => ({
  actions: { scale: scaling.step },
  state: { isScaling: scaling.progress !== undefined },
  findings: { scaleWait: scaling.refused },
  needsFreshResponses: scaling.needsFreshResponses && !isDormant,
});
