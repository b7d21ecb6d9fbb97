/** What the regions of validator groups mean for faults and for latency (docs/design/rollouts.md#groups). */
import { mapFault } from "@timecoin/chaos/plan/regions";
import { regionOfGroup } from "../../api/group-spec.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { type Facts, isVoter } from "../facts.ts";

/** The regions that the groups name; empty if none does. */
export const groupRegionsOf = ({ validators: { groups = [] } }: NetworkSpec): readonly string[] => [
  ...new Set(groups.flatMap(({ region }) => region ?? [])),
];

/** What is wrong with spec.latency; undefined if nothing is. */
export function latencyFault(spec: NetworkSpec): string | undefined {
  const { latency } = spec;
  if (latency === undefined) return undefined;
  const regions = groupRegionsOf(spec).map((name) => ({ name, weight: 1 }));
  if (regions.length === 0) return mapFault(latency, latency.regions);
  if (latency.regions === undefined) return mapFault(latency, regions);
  return "it must have no regions, because spec.validators.groups assigns the validators' regions";
}

/** The region with the most voters, if it has more than may fail. */
export function crowdedRegion({ network, members }: Facts, tolerated: number) {
  const { spec } = network;
  const voters = members.filter(isVoter);
  const countIn = (region: string) =>
    voters.filter(({ member }) => regionOfGroup(spec.validators, member.group) === region).length;
  return groupRegionsOf(spec)
    .map((name) => ({ name, count: countIn(name) }))
    .toSorted((a, b) => b.count - a.count)
    .find(({ count }) => count > tolerated);
}
