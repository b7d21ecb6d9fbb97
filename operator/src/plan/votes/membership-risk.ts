/** The condition MembershipAtRisk. It is a warning: no other condition depends on it. */

import { MEMBER_VOTES_RULES } from "@timecoin/protocol/types/member-votes";
import { isAdmissionClosed } from "@timecoin/sdk/validators/rules";
import type { ConditionState } from "../../api/condition.ts";
import type { RulesStatus } from "../../api/rules-spec.ts";
import { named } from "../../api/wording.ts";
import { isLeaving } from "../consortium/membership.ts";
import type { Facts } from "../facts.ts";
import { isShared } from "../keys/external-validators.ts";
import { isKeyLost } from "../keys/lost-keys.ts";
import { rulesToSet } from "../rules/parameters.ts";

const GUIDE = "docs/guides/production/admission.md";

export const membershipRisk = (
  facts: Facts,
  rules: RulesStatus | undefined,
): ConditionState | undefined => votedOutState(facts) ?? admissionRisk(facts, rules);

function votedOutState(facts: Facts): ConditionState | undefined {
  const { spec } = facts.network;
  const names = facts.members
    .filter((each) => each.isVotedOut === true && !isKeyLost(facts, each))
    .map(({ member }) => member.name);
  if (names.length === 0 || isLeaving(spec)) return undefined;
  const isTooFew =
    !isShared(facts.network) &&
    !spec.validators.allowNoFaultTolerance &&
    spec.validators.replicas - names.length < 4;
  const without =
    spec.consortium !== undefined && names.length >= spec.validators.replicas
      ? "set consortium.leaving"
      : `lower validators.replicas${isTooFew ? ", and set validators.allowNoFaultTolerance" : ""}`;
  const message = `${named(names, "was", "were")} voted out by a quorum of the validators. Key and data stay, the bond returns after the usual wait, and the operator adds no replacement. Next step: ${without}. To ask for a replacement instead, set state Leave for ${names.join(", ")} in validators.members`;
  return { status: "True", reason: "VotedOut", message };
}

function admissionRisk(facts: Facts, rules: RulesStatus | undefined): ConditionState | undefined {
  // Without the parameters, the admission key is unknown too.
  if (facts.network.spec.consortium === undefined || rules?.parameters === undefined)
    return undefined;
  if (rules.admitsByVote === true || isAdmissionClosed(rules.admissionKey)) return undefined;
  const adopt = rulesToSet(facts, { version: MEMBER_VOTES_RULES, admitByVote: true });
  const risk = `and so gain a veto or take over the chain. Next step: ${adopt} (${GUIDE})`;
  return rules.admissionKey === undefined
    ? {
        status: "True",
        reason: "AnyoneMayJoin",
        message: `anyone who locks bonds can add validators, ${risk}`,
      }
    : {
        status: "True",
        reason: "SingleKeyAdmits",
        message: `the holder of the admission key can add validators alone, ${risk}`,
      };
}
