/** Proposes the keys, claims, genesis and first starts that custody.ts and first-start.ts allow. */

import type { Proposal } from "../decision.ts";
import { listNames } from "../facts.ts";
import type { Situation } from "../situation.ts";
import { membersToWrite } from "../validation/spec-checks.ts";
import { claimsToApply, claimsToMark, genesisDecision, keysToCreate } from "./custody.ts";
import { firstStartSteps, podsToRemove } from "./first-start.ts";

export function proposeCustody({ remainingFacts: facts, accepted }: Situation): Proposal {
  const genesis = genesisDecision(facts);
  return {
    actions: {
      keepOwners: true,
      createKeys: listNames(keysToCreate({ ...facts, members: membersToWrite(facts) })),
      applyClaims: listNames(claimsToApply(facts)),
      markClaims: listNames(claimsToMark(facts)),
      genesis,
      firstStarts: firstStartSteps(facts),
      removePods: podsToRemove(facts),
      labelInitPods: true,
    },
    state: {
      isGenesisDue:
        genesis.kind === "Create" && accepted.status === "True" && !facts.network.spec.paused,
    },
  };
}
