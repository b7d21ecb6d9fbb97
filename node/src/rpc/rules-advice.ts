// What a node reports about a chain that should vote for newer rules.

import { PAYMENT_ID_RULES, rulesVersionOf } from "@timecoin/protocol/types/rules";
import type { ValidatorState } from "@timecoin/protocol/types/validator-state";

/** Empty once the rules with payment ids are active or scheduled. */
export function adviseVote(state: Pick<ValidatorState, "rules">): { readonly advice?: string } {
  const version = Math.max(rulesVersionOf(state), state.rules?.scheduled?.version ?? 0);
  if (version >= PAYMENT_ID_RULES) return {};
  return {
    advice: `idempotency keys and references need rules version ${PAYMENT_ID_RULES}. Upgrade every node, then vote with \`time-cli governance propose --rules-version ${PAYMENT_ID_RULES}\`, or on Kubernetes with spec.rules.version (docs/guides/production/rules.md)`,
  };
}
