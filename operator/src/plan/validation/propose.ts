/** Reports whether the network is accepted, and keeps the objects that follow from its spec alone. */

import type { Proposal } from "../decision.ts";
import type { Situation } from "../situation.ts";

export const proposeObjects = ({ accepted, specFault, isHeld }: Situation): Proposal => ({
  actions: { keepObjects: true },
  state: { isHeld },
  findings: { accepted, specFault },
});
