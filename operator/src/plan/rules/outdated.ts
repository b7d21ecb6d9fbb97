/** The condition RulesOutdated. It is advice: no other condition depends on it, and only spec.rules start a vote. */

import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import type { ConditionState } from "../../api/condition.ts";
import type { RulesStatus } from "../../api/rules-spec.ts";
import { imageOf } from "../../desired/upgrade/member-image.ts";
import type { Facts } from "../facts.ts";
import { isShared } from "../keys/external-validators.ts";
import { newestOf } from "./chain-rules.ts";
import { rulesToSet } from "./parameters.ts";

const GUIDE = "docs/guides/production/rules.md";
const version = PAYMENT_ID_RULES;

/** Undefined if the chain has no rules yet, or needs no vote. */
export function describeOutdatedRules(
  facts: Facts,
  rules: RulesStatus | undefined,
): ConditionState | undefined {
  if (rules === undefined || rules.version >= version) return undefined;
  const { network, members } = facts;
  const state = (reason: ConditionState["reason"], step: string): ConditionState => ({
    status: "True",
    reason,
    message: `the chain follows rules version ${rules.version}, and should vote for version ${version}. Until then the ledger cannot refuse a repeated payment, so the SDK refuses idempotency keys, and a removal by vote can halt the chain. ${step} (${GUIDE})`,
  });
  const { scheduled } = rules;
  if (scheduled !== undefined && scheduled.version >= version)
    return state("VoteUnderWay", `A quorum has approved it from height ${scheduled.height} on`);
  const isAsked = (network.spec.rules?.version ?? 0) >= version;
  const old = members
    .map(({ member }) => imageOf(network, member.name))
    .find((image) => (newestOf({ rules }, image) ?? version) < version);
  const vote = rulesToSet(facts, { version });
  if (old !== undefined) {
    const upgrade = `Next step: replace ${old} with an image of 0.4.0 or later`;
    return state("UpgradeNeeded", isAsked ? upgrade : `${upgrade}. Then ${vote}`);
  }
  if (isAsked) return state("VoteUnderWay", "status.rules shows the vote on spec.rules");
  const nodes = isShared(network) ? "every node of the chain" : "any node outside this network";
  return state("VoteNeeded", `Next step: make sure that ${nodes} runs 0.4.0 or later, and ${vote}`);
}
