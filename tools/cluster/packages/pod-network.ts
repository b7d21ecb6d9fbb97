// The pod network that replaces kind's own if no registry is reachable. Each node has a point-to-point link per
// pod, a route to every other node's subnet, and one masquerade rule for traffic that leaves the pod network.
// The kernel queues new connections to an agent on each node, which enforces NetworkPolicies.
// Routes and rules are lost when a node's container stops, so this is reapplied whenever a cluster is reused.
// It is idempotent.

import { docker } from "../docker.ts";
import { ipv6PodSubnet, podSubnet } from "../kind/kind-config.ts";
import { InvalidNodeFacts, type NodeFacts } from "../node-facts.ts";
import { policyQueue } from "./policy-manifest.ts";

const conflistPath = "/etc/cni/net.d/10-timecoin.conflist";
const addressForm = /^[0-9a-f.:]+$/;
const subnetForm = /^[0-9a-f.:]+\/\d{1,3}$/;

const IPV4 = { iptables: "iptables", pods: podSubnet, anywhere: "0.0.0.0/0" };
const IPV6 = { iptables: "ip6tables", pods: ipv6PodSubnet, anywhere: "::/0" };
const familyOf = (subnet: string): typeof IPV4 => (subnet.includes(":") ? IPV6 : IPV4);

/** The CNI configuration of the node that owns `subnet`. */
export function cniConflist(subnet: string): string {
  const conflist = {
    cniVersion: "0.4.0",
    name: "timecoin",
    plugins: [
      {
        type: "ptp",
        ipMasq: false,
        mtu: 1500,
        ipam: {
          type: "host-local",
          dataDir: "/run/cni-ipam-state",
          ranges: [[{ subnet }]],
          routes: [{ dst: familyOf(subnet).anywhere }],
        },
      },
      { type: "portmap", capabilities: { portMappings: true } },
    ],
  };
  return `${JSON.stringify(conflist, null, 2)}\n`;
}

/**
 * Queues each new forwarded connection to the policy agent. Traffic from a node to its own pods is not forwarded
 * and so is allowed, as Kubernetes guarantees for probes. The agent creates this rule itself with nftables. If
 * the kernel has no nftables queues, this adds it with iptables.
 */
function policyRule(iptables: string): string {
  const byNftables = `nft -c 'table inet probe { chain probe { queue num ${policyQueue}; }; }'`;
  const queue = `NFQUEUE --queue-num ${policyQueue} --queue-bypass`;
  const rule = `FORWARD -m conntrack --ctstate NEW -j ${queue}`;
  return `${byNftables} 2>/dev/null || ${once(iptables, "mangle", rule)}`;
}

/** Adds a rule that is not there yet. */
function once(iptables: string, table: string, rule: string): string {
  return `${iptables} -w -t ${table} -C ${rule} 2>/dev/null || ${iptables} -w -t ${table} -A ${rule}`;
}

/** The script that configures one node's routes, rules and CNI. Errors: InvalidNodeFacts. */
export function nodeNetworkScript(node: NodeFacts, all: readonly NodeFacts[]): string {
  for (const { name, address, podCidr } of all) {
    // These values come from the cluster and go into a script, so only addresses are allowed.
    if (!addressForm.test(address) || !subnetForm.test(podCidr)) throw new InvalidNodeFacts(name);
  }
  const others = all.filter((other) => other.name !== node.name);
  const { iptables, pods } = familyOf(node.podCidr);
  const rule = `POSTROUTING -s ${node.podCidr} ! -d ${pods} -j MASQUERADE`;
  return [
    "set -eu",
    ...others.map((other) => `ip route replace ${other.podCidr} via ${other.address}`),
    once(iptables, "nat", rule),
    policyRule(iptables),
    `cat > ${conflistPath}.new <<'END'`,
    `${cniConflist(node.podCidr)}END`,
    `mv ${conflistPath}.new ${conflistPath}`,
    "",
  ].join("\n");
}

/** Applies the network to every node of a kind cluster. */
export async function applyPodNetwork(nodes: readonly NodeFacts[]): Promise<void> {
  for (const node of nodes) {
    const input = nodeNetworkScript(node, nodes);
    await docker(["exec", "-i", node.name, "sh", "-s"], { timeoutMs: 60_000, input });
  }
}
