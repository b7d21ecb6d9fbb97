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

/** In the order of their numbers. */
export function validatorsOf(
  reflectors: Reflectors,
  network: TimeCoinNetwork,
): Assignment["members"] {
  const { latency, validators } = network.spec;
  const isByGroup = groupRegionsOf(network.spec).length > 0;
  const regions = latency === undefined ? [] : (latency.regions ?? regionsOf(latency));
  const numberOf = (name: string): number => validatorNamed(name).index;
  return [...childrenOf(reflectors, "TimeCoinNode", network).values()]
    .flatMap((node) => {
      const { publicKey, nodeID: nodeId } = parseNode(node).status;
      const name = node.metadata.labels?.[MEMBER_LABEL];
      if (name === undefined || publicKey === undefined || nodeId === undefined) return [];
      const { group, index } = validatorNamed(name, node.metadata.labels?.[GROUP_LABEL]);
      const region = isByGroup ? regionOfGroup(validators, group) : regionAt(regions, index);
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
