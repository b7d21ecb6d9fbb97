/**
 * How many validators each group should have, and how many it has too many (docs/design/rollouts.md#groups). A spec
 * without groups has the single group `val`.
 */

import { placeByWeight } from "@timecoin/chaos/plan/regions";
import { type NetworkSpec, VALIDATOR_GROUP } from "../../api/network-spec.ts";
import { named } from "../../api/wording.ts";
import type { Member } from "../../desired/names.ts";

type Validators = NetworkSpec["validators"];

const groupsIn = ({ groups = [] }: Validators) =>
  groups.length > 0 ? groups : [{ name: VALIDATOR_GROUP, weight: 1 }];

/** The group of each validator that the spec asks for. Example: weights 2 and 1 give a, b, a, a, b, a. */
export function groupSlotsOf(validators: Validators): readonly string[] {
  const groups = groupsIn(validators);
  const weights = groups.map(({ weight }) => weight);
  return placeByWeight(weights, validators.replicas).map(
    (at) => groups[at]?.name ?? VALIDATOR_GROUP,
  );
}

/** By group: how many validators it is to have. It names the groups of the spec, and those of `members`. */
export function sharesOf(
  validators: Validators,
  members: readonly Member[],
): ReadonlyMap<string, number> {
  const slots = groupSlotsOf(validators);
  const names = [...groupsIn(validators).map(({ name }) => name), ...members.map(groupOf)];
  return new Map(
    Array.from(new Set(names), (name) => [name, slots.filter((each) => each === name).length]),
  );
}

const groupOf = ({ group }: Member) => group;

export const isToLeave = ({ members }: Validators, member: Pick<Member, "name">): boolean =>
  members.some(({ name, state }) => name === member.name && state === "Leave");

/** By group: how many validators it has beyond its share, or lacks (below 0). Those that are to leave do not count. */
export function excessOf(
  validators: Validators,
  members: readonly Member[],
): ReadonlyMap<string, number> {
  const staying = members.filter((member) => !isToLeave(validators, member));
  return new Map(
    Array.from(sharesOf(validators, members), ([name, share]) => [
      name,
      staying.filter(({ group }) => group === name).length - share,
    ]),
  );
}

/** A validator whose group is missing from the spec, so that its pod and claim cannot be built. */
export const lacksGroup = ({ groups = [] }: Validators, { role, group }: Member): boolean =>
  role === "Validator" && group !== VALIDATOR_GROUP && groups.every(({ name }) => name !== group);

/** The first group that is missing, with the next step; undefined if none is. */
export function missingGroupFault(
  validators: Validators,
  members: readonly Member[],
): string | undefined {
  const missing = members.find((member) => lacksGroup(validators, member))?.group;
  if (missing === undefined) return undefined;
  const names = members.filter(({ group }) => group === missing).map(({ name }) => name);
  return `group ${missing} is missing, and ${named(names, "belongs", "belong")} to it. Put it back as it was. To remove it, give it weight 0 and wait until it is empty`;
}
