/** Checks the settings and pod parts of every group. */
import { valueAt } from "@timecoin/runtime/daemon/config-layer";
import { type NetworkSpec, VALIDATOR_GROUP } from "../../api/network-spec.ts";
import { type GroupRef, podPartsOf, settingsOf } from "../../desired/member/additions.ts";
import type { Facts } from "../facts.ts";

export function groupsOf({
  validators: { groups = [] },
  fullNodes,
}: NetworkSpec): readonly GroupRef[] {
  const names = groups.length === 0 ? [VALIDATOR_GROUP] : groups.map(({ name }) => name);
  return [
    ...names.map((group) => ({ group, role: "Validator" as const })),
    ...fullNodes.map(({ name: group }) => ({ group, role: "FullNode" as const })),
  ];
}

/** The first fault, with its field; undefined if there is none. */
export function additionsFault(facts: Pick<Facts, "network" | "members">): string | undefined {
  const { spec } = facts.network;
  for (const group of groupsOf(spec)) {
    const { values, fault } = settingsOf(spec, group);
    const refused = valueAt(values, ["p2p", "refuse"]);
    const first =
      fault ??
      (Array.isArray(refused) ? refusedPeerFault(facts, group, refused) : undefined) ??
      podPartsOf(spec, group).fault;
    if (first !== undefined) return first;
  }
  return undefined;
}

/** A node does not start if it must both dial and refuse a peer. Any member may be one that others dial. */
function refusedPeerFault(
  { network, members }: Pick<Facts, "network" | "members">,
  { group }: GroupRef,
  refused: readonly unknown[],
): string | undefined {
  const setting = `p2p.refuse (template.settings of group ${group})`;
  const own = members.find(
    ({ identity }) => identity.state === "Present" && refused.includes(identity.identity.nodeID),
  );
  if (own !== undefined)
    return `${setting}: names the member ${own.member.name}; to stop a validator, use spec.validators.members`;
  const peer = network.spec.externalPeers?.find((each) => refused.includes(each.split("@")[0]));
  return peer && `${setting}: names ${peer}, which is in spec.externalPeers`;
}
