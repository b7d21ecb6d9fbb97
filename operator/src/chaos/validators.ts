/** The members of a network with their keys and regions, as their TimeCoinNodes show them. */
import type { Assignment } from "@timecoin/node/chaos-runner";
import { regionAt, regionsOf } from "@timecoin/node/regions";
import type { TimeCoinNetwork } from "../api/network.ts";
import { parseNode } from "../api/node.ts";
import { MEMBER_LABEL, ROLE_LABEL } from "../desired/labels.ts";
import { validatorNamed } from "../desired/names.ts";
import { childrenOf, type Reflectors } from "../reconcile/stores.ts";

/** In the order of their numbers. */
export function validatorsOf(
  reflectors: Reflectors,
  network: TimeCoinNetwork,
): Assignment["members"] {
  const { latency } = network.spec;
  const regions = latency === undefined ? [] : (latency.regions ?? regionsOf(latency));
  const numberOf = (name: string): number => validatorNamed(name).index;
  return [...childrenOf(reflectors, "TimeCoinNode", network).values()]
    .flatMap((node) => {
      const { publicKey, nodeID: nodeId } = parseNode(node).status;
      const name = node.metadata.labels?.[MEMBER_LABEL];
      if (name === undefined || publicKey === undefined || nodeId === undefined) return [];
      return [{ name, publicKey, nodeId, region: regionAt(regions, numberOf(name)) }];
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
