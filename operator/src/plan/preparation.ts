/** Which workers must have pulled and checked a new image, and how far they are. Called by upgrade.ts. */
import { type Check, checkName } from "../desired/check-pod.ts";
import type { Facts } from "./facts.ts";

export interface Preparation {
  readonly checks: readonly Check[];
  readonly passed: number;
  /** The message of the first check that fails, with the next step. */
  readonly failure: string | undefined;
}

/** With `stop`, one more pod asks the old image. */
export function preparationOf(facts: Facts, stop?: Check["stop"]): Preparation {
  const { network } = facts;
  const checks = new Map(network.spec.upgrade.prepare ? checksOf(facts) : []);
  const [first] = checks.values();
  if (stop !== undefined && first !== undefined)
    checks.set(checkName(network, { ...first, stop }), { ...first, stop });
  const pods = facts.checks.filter(({ name }) => checks.has(name));
  const failed = pods.find(({ failure }) => failure !== "");
  const next =
    checks.get(failed?.name ?? "")?.stop === undefined
      ? "Correct spec.image"
      : `It asks whether ${stop?.image} can stop at a height. First roll out a version that knows consensus.stopHeight`;
  return {
    checks: [...checks.values()],
    passed: pods.filter(({ hasPassed }) => hasPassed).length,
    failure:
      failed &&
      `pod ${failed.name} failed: ${failed.failure}. ${next}, or delete that pod to try again`,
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
