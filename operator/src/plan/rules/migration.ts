/**
 * A chain of rules version 0, which the rules-0 build has begun. Its nodes need two settings that images without rule
 * changes refuse (desired/member/member-config.ts). So a member is left as it is until a check has shown that its image knows
 * them. An ordinary rollout follows, and each new pod migrates its own data. There is no canary, because there is no
 * way back.
 */

import type { ConditionState } from "../../api/condition.ts";
import { type Check, checkName } from "../../desired/upgrade/check-pod.ts";
import { imageOf } from "../../desired/upgrade/member-image.ts";
import type { Facts, MemberFacts } from "../facts.ts";
import { newestOf } from "./chain-rules.ts";
import { imageChecksOf } from "./first-rules.ts";

/** Whether no workload may be built for this member yet. */
export function awaitsMigratingImage(
  { genesis, network }: Facts,
  { member }: MemberFacts,
): boolean {
  if (genesis.state !== "Present" || genesis.genesis.firstRules?.version !== 0) return false;
  if (network.heldImages?.[member.name] !== undefined && network.status.upgrade !== undefined)
    return false;
  return (newestOf(network.status, imageOf(network, member.name)) ?? 0) === 0;
}

export interface Migration {
  readonly checks: readonly Check[];
  readonly progress: ConditionState | undefined;
}

/** Undefined if no member waits for such an image. */
export function planMigration(facts: Facts): Migration | undefined {
  const members = facts.members.filter((each) => awaitsMigratingImage(facts, each));
  if (members.length === 0) return undefined;
  const checks = imageChecksOf({ ...facts, members });
  return { checks, progress: checks.map((check) => progressOf(facts, check)).find((each) => each) };
}

/** Undefined once the check has shown an image without rule changes, which ImageTooOld reports. */
function progressOf({ checks, network }: Facts, check: Check): ConditionState | undefined {
  const pod = checks.find(({ name }) => name === checkName(network, check));
  if (pod?.hasPassed === true && pod.newestRules === undefined) return undefined;
  if (pod === undefined || pod.failure === "") {
    const message = `${check.image} is pulled and checked before it migrates the data of rules version 0`;
    return { status: "True", reason: "Preparing", message };
  }
  const message = `no member gets ${check.image}: pod ${pod.name} failed: ${pod.failure}. Name an image that can migrate the data of rules version 0, or delete that pod to try again`;
  return { status: "False", reason: "PreparationFailed", message };
}
