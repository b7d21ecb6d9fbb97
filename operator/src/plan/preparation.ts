/** Which workers must have pulled and checked a new image, and how far they are. Called by upgrade.ts. */
import { type Check, checkName } from "../desired/check-pod.ts";
import type { Facts } from "./facts.ts";

export interface Preparation {
  readonly checks: readonly Check[];
  readonly passed: number;
  /** The message of the first check that fails, with the next step. */
  readonly failure: string | undefined;
}

export function preparationOf(facts: Facts): Preparation {
  const { network } = facts;
  const checks = network.spec.upgrade.prepare ? checksOf(facts) : new Map<string, Check>();
  const pods = facts.checks.filter(({ name }) => checks.has(name));
  const failed = pods.find(({ failure }) => failure !== "");
  return {
    checks: [...checks.values()],
    passed: pods.filter(({ hasPassed }) => hasPassed).length,
    failure:
      failed &&
      `pod ${failed.name} failed: ${failed.failure}. Correct spec.image, or delete that pod to try again`,
  };
}

/** By name. A worker without a ready member may be gone, and nothing waits for it. */
function checksOf({ network, members }: Facts): ReadonlyMap<string, Check> {
  const known = members.filter(({ wanted }) => wanted !== undefined);
  const placed = known.flatMap(({ member, pod }) =>
    pod?.ready === true ? [{ member, worker: pod.nodeName }] : [],
  );
  const checks = placed.length > 0 ? placed : members.map(({ member }) => ({ member, worker: "" }));
  return new Map(checks.map((check) => [checkName(network, check), check]));
}
