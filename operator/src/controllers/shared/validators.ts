/** The members of a network with their keys and regions, as their TimeCoinNodes show them. */

import { regionAt, regionsOf } from "@timecoin/chaos/plan/regions";
import type { Assignment } from "@timecoin/chaos/plan/runner-protocol";
import { regionOfGroup } from "../../api/group-spec.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { parseNode } from "../../api/node.ts";
import { GROUP_LABEL, MEMBER_LABEL, ROLE_LABEL } from "../../desired/labels.ts";
import { validatorNamed } from "../../desired/names.ts";
import { childrenOf, type Reflectors } from "../../observe/stores.ts";
import { groupRegionsOf } from "../../plan/membership/regions.ts";

/** The region of its group, or its share of spec.latency. */
export function regionOfValidator(
  { spec }: TimeCoinNetwork,
  name: string,
  groupName: string | undefined,
): string | undefined {
  const { latency, validators } = spec;
  const { group, index } = validatorNamed(name, groupName);
  if (groupRegionsOf(spec).length > 0) return regionOfGroup(validators, group);
  return regionAt(latency === undefined ? [] : (latency.regions ?? regionsOf(latency)), index);
}

/** In the order of their numbers. */
export function validatorsOf(
  reflectors: Reflectors,
  network: TimeCoinNetwork,
): Assignment["members"] {
  const numberOf = (name: string): number => validatorNamed(name).index;
  return [...childrenOf(reflectors, "TimeCoinNode", network).values()]
    .flatMap((node) => {
      const { publicKey, nodeID: nodeId } = parseNode(node).status;
      const name = node.metadata.labels?.[MEMBER_LABEL];
      if (name === undefined || publicKey === undefined || nodeId === undefined) return [];
      const region = regionOfValidator(network, name, node.metadata.labels?.[GROUP_LABEL]);
      return [{ name, publicKey, nodeId, region }];
    })
    .toSorted((a, b) => numberOf(a.name) - numberOf(b.name));
}

/** In the order of their names. */
export function fullNodesOf(
  reflectors: Reflectors,
  network: TimeCoinNetwork,
): Assignment["members"] {
  return [...childrenOf(reflectors, "TimeCoinNode", network).values()]
    .flatMap((node) => {
      const { [MEMBER_LABEL]: name, [ROLE_LABEL]: role } = node.metadata.labels ?? {};
      const { nodeID: nodeId } = parseNode(node).status;
      if (name === undefined || role !== "FullNode" || nodeId === undefined) return [];
      return [{ name, publicKey: "", nodeId }];
    })
    .toSorted((a, b) => a.name.localeCompare(b.name));
}
