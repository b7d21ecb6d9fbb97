/** What a new genesis takes from another chain. A copy takes all its parameters, and a successor those that a vote can change. */

import type { GenesisPlan } from "@timecoin/protocol/genesis";
import {
  inheritedParametersOf,
  type StateSummary,
  votedParametersOf,
} from "@timecoin/protocol/genesis/inherited-state";
import type { LastState } from "@timecoin/protocol/genesis/last-state";
import { ADMISSION_BY_VOTE, MEMBER_VOTES_RULES } from "@timecoin/protocol/types/member-votes";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import type { NetworkSpec } from "../../api/network-spec.ts";

type Parameters = NonNullable<GenesisPlan["parameters"]>;

/** The spec has its own field for maxSilentBlocks. */
function ofSuccessor(own: Parameters, voted: LastState["parameters"]): Parameters {
  const { maxSilentBlocks: _, ...carried } = voted;
  // A plan that is only checked has no version yet.
  const rules = own.admissionKey === ADMISSION_BY_VOTE && { rulesVersion: MEMBER_VOTES_RULES };
  return { ...rules, ...own, ...carried };
}

/** The copy keeps a newer rules version, its pace, its admission key and its fault injection, and what must suit its number of validators. */
function ofCopy(
  own: Parameters,
  { parameters: active }: StateSummary,
  validators: number,
): Parameters {
  const { emptyBlockIntervalMs = active.emptyBlockIntervalMs, faultInjection } = own;
  const { minBlockMs = Math.min(active.minBlockMs, emptyBlockIntervalMs) } = own;
  const common = {
    ...active,
    rulesVersion: Math.max(active.rulesVersion, own.rulesVersion ?? 0),
    minBlockMs,
    emptyBlockIntervalMs,
    messageDelayMs: Math.max(active.messageDelayMs, own.messageDelayMs ?? 0),
    ...(faultInjection === true && { faultInjection }),
  };
  // Under version 0 no validator joins or leaves, and the genesis has no field for that.
  if (active.minValidators === undefined) return common;
  const { admissionKey, maxSilentBlocks } = own;
  return {
    ...common,
    minValidators: Math.min(active.minValidators, validators),
    ...(admissionKey !== undefined && { admissionKey }),
    ...(maxSilentBlocks !== undefined && { maxSilentBlocks }),
  };
}

export function withState<Plan extends GenesisPlan>(
  plan: Plan,
  { chain, validators }: NetworkSpec,
  summary: StateSummary,
): Plan {
  const { parameters: own = {} } = plan;
  const { copyOf, admissionKey, openToAll } = chain.genesis.create;
  // Admission by vote replaces the treasury's key, which is only the default.
  const isChosen = admissionKey !== undefined || openToAll === true;
  const byVote = isChosen ? undefined : inheritedParametersOf(summary).admissionKey;
  const parameters =
    copyOf === undefined
      ? ofSuccessor(own, votedParametersOf(summary))
      : ofCopy({ ...own, admissionKey: byVote ?? own.admissionKey }, summary, validators.replicas);
  const { state } = summary;
  // Markers need their rules, whatever the spec asks for. The image that has read them has those rules.
  const rulesVersion = Math.max(parameters.rulesVersion ?? 0, PAYMENT_ID_RULES);
  return { ...plan, parameters: { ...parameters, ...(state.markers && { rulesVersion }) }, state };
}

/** For a last state of version 1, which lists its owners. */
export const withOwners = <Plan extends GenesisPlan>(plan: Plan, state: LastState): Plan => ({
  ...plan,
  parameters: ofSuccessor(plan.parameters ?? {}, state.parameters),
  allocations: [...state.allocations, ...plan.allocations],
});
