/**
 * Validators with an image of their own (`validators.members[].image`). It is pulled and checked on the validator's
 * worker before the pod stops. The check pod is the only record of that, and stays until the pod is replaced. Called
 * by plan.ts and rollout.ts.
 */
import type { Verdict } from "../../api/condition.ts";
import { type Check, checkName } from "../../desired/check-pod.ts";
import { ownImageOf } from "../../desired/member-image.ts";
import type { Facts, MemberFacts } from "../facts.ts";
import type { UpgradeDecision } from "../upgrade.ts";

/** Undefined where none is needed. A pod that is not ready may be on a worker that is gone, and nothing waits for it. */
function checkOf({ network }: Facts, { member, pod, wanted }: MemberFacts): Check | undefined {
  const image = ownImageOf(network.spec, member.name);
  if (image === undefined || !network.spec.upgrade.prepare || pod?.ready !== true) return undefined;
  const isDue = wanted !== undefined && pod.templateHash !== wanted.templateHash;
  return isDue && pod.image !== image ? { member, worker: pod.nodeName, image } : undefined;
}

const podOf = ({ checks, network }: Facts, check: Check) =>
  checks.find(({ name }) => name === checkName(network, check));

/** Whether the member must keep its pod, because its own image has not passed the check. */
export function awaitsOwnImage(facts: Facts, subject: MemberFacts): boolean {
  const check = checkOf(facts, subject);
  return check !== undefined && podOf(facts, check)?.hasPassed !== true;
}

/** The decision with the checks of these images, and what they wait for. */
export function withOwnImages(facts: Facts, upgrade: UpgradeDecision): UpgradeDecision {
  const own = facts.members.flatMap((each) => checkOf(facts, each) ?? []);
  if (own.length === 0) return upgrade;
  const checks = [...(upgrade.checks ?? []), ...own];
  const told = verdictOn(facts, own);
  if (told === undefined) return { ...upgrade, checks };
  const first = upgrade.progress;
  const progress = first && { ...first, message: `${first.message}; ${told.message}` };
  return { ...upgrade, checks, progress: progress ?? told };
}

function verdictOn(facts: Facts, checks: readonly Check[]): Verdict | undefined {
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
  const message = `${member.name} was not stopped for ${image}: pod ${pod.name} failed: ${pod.failure}. Correct its image in spec.validators.members, or delete that pod to try again`;
  return { status: "False", reason: "PreparationFailed", message };
}
