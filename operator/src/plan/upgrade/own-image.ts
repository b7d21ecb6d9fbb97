/**
 * Validators with an image of their own (`validators.members[].image`). It is pulled and checked on the validator's
 * worker before it is written to the workload. The check pod is the only record of that, and stays until then.
 */

import type { ConditionState } from "../../api/condition.ts";
import { type Check, checkName } from "../../desired/upgrade/check-pod.ts";
import { ownImageOf } from "../../desired/upgrade/member-image.ts";
import type { UpgradeDecision } from "../decision.ts";
import type { CheckFacts, Facts, MemberFacts } from "../facts.ts";
import { withRulesVerdict } from "../rules/chain-rules.ts";

/** A pod that is not ready may be on a worker that is gone, so the scheduler chooses one for its check. */
export const ownCheckOf = (
  { member, pod }: Pick<MemberFacts, "member" | "pod">,
  image: string,
): Check => ({ member, worker: pod?.ready === true ? pod.nodeName : "", image });

/** Undefined if none is needed. */
function checkOf(facts: Facts, subject: MemberFacts): Check | undefined {
  const { member, wanted, workload } = subject;
  const image = ownImageOf(facts.network.spec, member.name);
  if (image === undefined || wanted === undefined) return undefined;
  if (!facts.network.spec.upgrade.prepare) return undefined;
  const check = ownCheckOf(subject, image);
  const isRecord = podOf(facts, check)?.hasPassed === true && workload?.intent !== wanted.intent;
  return isRecord || facts.network.heldImages?.[member.name] !== undefined ? check : undefined;
}

function podOf({ checks, network }: Facts, check: Check): CheckFacts | undefined {
  const pod = checks.find(({ name }) => name === checkName(network, check));
  return pod && withRulesVerdict(network.status, pod);
}

/** The decision with the checks of these images, and what they wait for. */
export function withOwnImages(facts: Facts, upgrade: UpgradeDecision): UpgradeDecision {
  const own = facts.members.flatMap((each) => checkOf(facts, each) ?? []);
  if (own.length === 0) return upgrade;
  const checks = [...(upgrade.checks ?? []), ...own];
  const reported = checkProgress(facts, own);
  if (reported === undefined) return { ...upgrade, checks };
  const running = own.filter((check) => (podOf(facts, check)?.failure ?? "") === "");
  const waiting = [...(upgrade.waiting ?? []), ...running.map(({ member }) => member.name)];
  const first = upgrade.progress;
  const progress = first && { ...first, message: `${first.message}; ${reported.message}` };
  return { ...upgrade, checks, waiting, progress: progress ?? reported };
}

function checkProgress(facts: Facts, checks: readonly Check[]): ConditionState | undefined {
  const open = checks
    .map((check) => ({ ...check, pod: podOf(facts, check) }))
    .filter(({ pod }) => pod?.hasPassed !== true);
  const first = open.find(({ pod }) => (pod?.failure ?? "") !== "") ?? open[0];
  if (first === undefined) return undefined;
  const { member, image, pod } = first;
  if (pod === undefined || pod.failure === "") {
    const message = `${image} is pulled and checked for ${member.name}`;
    return { status: "True", reason: "Preparing", message };
  }
  const message = `${member.name} does not get ${image}: pod ${pod.name} failed: ${pod.failure}. Correct its image in spec.validators.members, or delete that pod to try again`;
  return { status: "False", reason: "PreparationFailed", message };
}
