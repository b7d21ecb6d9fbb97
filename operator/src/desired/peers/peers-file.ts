/**
 * The ConfigMap with the members' p2p.peersFile (docs/design/parties.md#addresses). All members share it, and no pod
 * template depends on its contents. It lists every member, so that all are protected by node id and need no exemption
 * by address.
 */
import type { Manifest } from "../../api/manifest.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { type BuildContext, ownedUnless } from "../context.ts";
import { networkLabels } from "../labels.ts";
import { PEERS_NAME } from "../member/paths.ts";
import { hostName, type Member, peersName } from "../names.ts";
import { portsOf } from "../ports.ts";
import type { OutsideAddress } from "./outside-address.ts";

export interface OwnPeer {
  readonly member: Member;
  /** Undefined until it has keys. */
  readonly nodeID: string | undefined;
  /** Undefined if it is not exposed, or its address is refused. */
  readonly address: OutsideAddress | undefined;
}

export interface PartnerPeer {
  readonly party: string;
  /** NODEID@HOST:PORT or NODEID. */
  readonly node: string;
}

/** Other networks get neither the config key, which older images refuse, nor the volume. */
export const hasPeersFile = ({ consortium, expose }: NetworkSpec): boolean =>
  consortium !== undefined || expose.p2p?.type !== undefined;

/**
 * Members dial each other by their inner names. A full node without an outside address is listed by its node id alone,
 * because every member would dial it otherwise.
 */
function ownLine(
  { network, operator }: BuildContext,
  { member, nodeID, address }: OwnPeer,
): string {
  if (member.role === "FullNode" && address === undefined) return `${nodeID} # ${member.name}`;
  const host = hostName({
    network: network.name,
    namespace: network.namespace,
    member: member.name,
    clusterDomain: operator.clusterDomain,
  });
  const outside = address === undefined ? "" : ` advertise=${address.host}:${address.port}`;
  return `${nodeID}@${host}:${portsOf(network.spec.chain.profile).p2p}${outside} # ${member.name}`;
}

export function peersConfigMap(
  context: BuildContext,
  own: readonly OwnPeer[],
  partners: readonly PartnerPeer[],
): Manifest {
  const { name, namespace } = context.network;
  const lines = [
    "# Written by the operator, from the members and spec.consortium.partners.",
    ...own.filter(({ nodeID }) => nodeID !== undefined).map((peer) => ownLine(context, peer)),
    ...partners.map(({ party, node }) => `${node} # ${party}`),
  ];
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: {
      name: peersName(name),
      namespace,
      labels: networkLabels(name),
      ...ownedUnless(false, context),
    },
    data: { [PEERS_NAME]: `${lines.join("\n")}\n` },
  };
}
