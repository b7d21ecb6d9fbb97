/**
 * The bounds of the quantities inside the spec's lists: those of groups and of single validators. They are the same
 * as those of spec.template, which the API server checks; `listedQuantity` explains why it cannot check these.
 */
import type { NetworkSpec } from "../../api/network-spec.ts";
import { quantityValue } from "../../api/quantity.ts";
import { LEAST_MEMORY, LEAST_STORAGE } from "../../api/template-spec.ts";

type Resources = NetworkSpec["template"]["resources"];
type Groups = NetworkSpec["fullNodes"] | NonNullable<NetworkSpec["validators"]["groups"]>;

/** The first quantity that is out of bounds, with its path; undefined if there is none. */
export function quantityFault({ validators, fullNodes }: NetworkSpec): string | undefined {
  return [
    ...groupFaults("spec.validators.groups", validators.groups ?? []),
    ...groupFaults("spec.fullNodes", fullNodes),
    ...validators.members.map(({ resources }, i) =>
      resourcesFault(`spec.validators.members[${i}].resources`, resources),
    ),
  ].find((fault) => fault !== undefined);
}

const groupFaults = (path: string, groups: Groups): readonly (string | undefined)[] =>
  groups.flatMap(({ template }, i) => [
    resourcesFault(`${path}[${i}].template.resources`, template?.resources),
    isAbove(LEAST_STORAGE, template?.storage?.size)
      ? `${path}[${i}].template.storage.size must be at least ${LEAST_STORAGE}`
      : undefined,
  ]);

function resourcesFault(path: string, resources: Resources | undefined): string | undefined {
  if (resources === undefined) return undefined;
  const { requests, limits } = resources;
  if (isAbove(LEAST_MEMORY, limits.memory))
    return `${path}.limits.memory must be at least ${LEAST_MEMORY}`;
  const name = (["memory", "cpu"] as const).find((each) => isAbove(requests[each], limits[each]));
  return name && `${path}.requests.${name} must not be above limits.${name}`;
}

/** As floating-point numbers, 700m and 0.7 differ in the last digit. */
const ROUNDING = 1 + 1e-12;

const isAbove = (amount: string | undefined, bound: string | undefined): boolean =>
  amount !== undefined &&
  bound !== undefined &&
  quantityValue(amount) > quantityValue(bound) * ROUNDING;
