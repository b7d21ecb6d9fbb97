/**
 * A restore of a backup undoes the later exits, so the chain may count on validators that the roster has dropped
 * (docs/design/rollouts.md#scaling). They become members again. The repairs then treat them like any other validator,
 * and scaling repeats their exits once the chain runs.
 */

import type { ConditionState } from "../../api/condition.ts";
import type { GenesisValidatorFacts } from "../../desired/context.ts";
import type { Facts } from "../facts.ts";
import { lostStates } from "../health/health.ts";
import { isShared } from "../keys/external-validators.ts";

/** The last roster entries of the former members that have a vote. The genesis has those of all founders. */
export function findFormerVoters({ chain, genesis }: Facts): readonly GenesisValidatorFacts[] {
  if (genesis.state !== "Present") return [];
  const { roster, validators, firstMembers = validators } = genesis.genesis;
  const entries = [...(roster.former ?? []), ...firstMembers];
  return (chain?.validators ?? [])
    .filter(({ member }) => member === undefined)
    .flatMap(({ nodeId }) => entries.find(({ nodeID }) => nodeID === nodeId) ?? []);
}

/**
 * Only while a restored chain waits for its recovery. Once it has continued, a former member's PVC may have a history
 * that was given up. On a shared chain an old list proves nothing, because the partners have the later blocks.
 */
export function findValidatorsToRecall(
  facts: Facts,
  quorate: ConditionState,
): readonly GenesisValidatorFacts[] {
  const awaitsRecovery = quorate.status !== "True" && lostStates(facts).length > 0;
  return awaitsRecovery && !isShared(facts.network) ? findFormerVoters(facts) : [];
}
