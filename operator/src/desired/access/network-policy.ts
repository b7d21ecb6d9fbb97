/**
 * The members' NetworkPolicy. P2P is open to the members, RPC to the namespace and the operator, and the operations
 * port to the operator and Prometheus; the spec can add clients to each. Kubelet probes come from the pod's own node
 * and are always allowed. With fault injection, experiment runners and the operator also reach the operations and admin
 * ports. If egress is restricted, the members may reach each other, DNS and their external peers. Backup pods
 * and the state pod reach the operations port. Other task and check pods open no connections, except to a bucket (bucket.ts).
 */

import { SIGNER_PORT } from "@timecoin/runtime/signer/signer-protocol";
import { inheritsState } from "../../api/copy-spec.ts";
import type { JsonObject, Manifest } from "../../api/manifest.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import type { NamespaceFacts } from "../../api/platform-spec.ts";
import { type BuildContext, ownedUnless } from "../context.ts";
import { hasFaultInjection } from "../keys/chaos-secret.ts";
import {
  BUCKET_LABEL,
  memberLabels,
  networkLabels,
  networkSelector,
  RUNS_ON_LABEL,
  SIGNER_LABEL,
} from "../labels.ts";
import { templateOf } from "../member/member-template.ts";
import { type Member, policyName } from "../names.ts";
import { MAX_PORT } from "../peers/outside-address.ts";
import { hasPeersFile } from "../peers/peers-file.ts";
import { adminPortOf, portsOf } from "../ports.ts";
import { jobMetadata, NO_SIDECAR } from "../task/job-metadata.ts";
import { withoutEmpty } from "../without-empty.ts";
import { hasRpcPolicy, outsideClients } from "./rpc-access.ts";

const NAME_LABEL = "app.kubernetes.io/name";
const NAMESPACE_LABEL = "kubernetes.io/metadata.name";
const OPERATOR_NAME = "timecoin-operator";
const OPERATOR_PODS = { matchLabels: { [NAME_LABEL]: OPERATOR_NAME } };

export const tcp = (port: number): JsonObject[] => [{ protocol: "TCP", port }];
const udpAndTcp = (port: number): JsonObject[] => [{ protocol: "UDP", port }, ...tcp(port)];

export const DNS_RULES = [
  // To any address, because a node-local DNS cache is not a pod that a selector could match.
  { ports: udpAndTcp(53) },
  // A policy applies to the target port, not the Service's port.
  {
    to: [{ namespaceSelector: { matchLabels: { [NAMESPACE_LABEL]: "openshift-dns" } } }],
    ports: udpAndTcp(5353),
  },
];

export function operatorPodsOf({ namespace }: BuildContext["operator"]): JsonObject {
  const namespaceSelector =
    namespace === undefined ? {} : { matchLabels: { [NAMESPACE_LABEL]: namespace } };
  return { namespaceSelector, podSelector: OPERATOR_PODS };
}

/** @param usesSigners a node uses a signer, even if the spec no longer has any. */
export function networkPolicy(
  context: BuildContext,
  members: readonly Member[],
  usesSigners = false,
): Manifest {
  const { network, operator } = context;
  const ports = portsOf(network.spec.chain.profile);
  const hasEgress = needsEgressRules(context, podLabelsOf(network, members));
  const operatorPods = operatorPodsOf(operator);
  const runners = { podSelector: { matchLabels: { [RUNS_ON_LABEL]: network.name } } };
  const backups = { podSelector: { matchLabels: { [BUCKET_LABEL]: network.name } } };
  const admin = adminPortOf(network.spec.chain.profile);
  const experiments = { from: [runners, operatorPods], ports: [ports.ops, admin].flatMap(tcp) };
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: {
      name: policyName(network.name),
      namespace: network.namespace,
      labels: networkLabels(network.name),
      ...ownedUnless(false, context),
    },
    spec: {
      podSelector: { matchLabels: networkSelector(network.name) },
      policyTypes: hasEgress ? ["Ingress", "Egress"] : ["Ingress"],
      ...(hasEgress ? { egress: egressRules(network, usesSigners) } : {}),
      ingress: [
        {
          from: [
            { podSelector: { matchLabels: networkSelector(network.name) } },
            ...(network.spec.expose.p2p?.from ?? []).map(withoutEmpty),
          ],
          ports: tcp(ports.p2p),
        },
        { ...rpcClients(network.spec.expose.rpc, operatorPods), ports: tcp(ports.rpc) },
        {
          from: [operatorPods, ...network.spec.expose.metrics.from.map(withoutEmpty)],
          ports: tcp(ports.ops),
        },
        ...(hasFaultInjection(network) ? [experiments] : []),
        ...(network.spec.backup || inheritsState(network.spec)
          ? [{ from: [backups], ports: tcp(ports.ops) }]
          : []),
      ],
    },
  };
}

/** The labels of each member's pod, and of its task and check pods. */
function podLabelsOf({ name, spec }: BuildContext["network"], members: readonly Member[]) {
  return members.flatMap((member) => {
    const { metadata } = templateOf(spec, member);
    return [
      { ...metadata.labels, ...memberLabels(name, member) },
      { ...jobMetadata(spec, metadata, NO_SIDECAR).labels, ...networkLabels(name) },
    ];
  });
}

const UNPRIVILEGED_PORTS = { protocol: "TCP", port: 1024, endPort: MAX_PORT };

/**
 * External peers are allowed by port only: a policy cannot name a host, and does not see a Service's address. With a
 * peers file, a member also learns addresses that the spec lacks, so all unprivileged ports are open. The known ports
 * are listed too, because some network plugins ignore `endPort`.
 */
function egressRules(
  { name, spec }: BuildContext["network"],
  usesSigners: boolean,
): readonly JsonObject[] {
  const signers = { podSelector: { matchLabels: { [SIGNER_LABEL]: name } } };
  const members = { podSelector: { matchLabels: networkSelector(name) } };
  const { p2p } = portsOf(spec.chain.profile);
  const partners = (spec.consortium?.partners ?? []).flatMap(({ nodes }) => nodes);
  const known = [...(spec.externalPeers ?? []), ...partners]
    .filter((peer) => peer.includes("@"))
    .map((peer) => Number(peer.slice(peer.lastIndexOf(":") + 1)))
    .filter((port) => port <= MAX_PORT);
  // A policy sees the target port if the peer's Service is in this cluster.
  const external = hasPeersFile(spec)
    ? [...[...new Set([p2p, ...known])].flatMap(tcp), UNPRIVILEGED_PORTS]
    : [...new Set(known)].flatMap(tcp);
  return [
    { to: [members], ports: tcp(p2p) },
    ...(usesSigners || spec.validators.signer ? [{ to: [signers], ports: tcp(SIGNER_PORT) }] : []),
    ...DNS_RULES,
    ...(external.length === 0 ? [] : [{ ports: external }]),
  ];
}

/** The namespace, and the operator, which submits validator requests. rpc-access.ts has the other clients. */
function rpcClients(rpc: NetworkSpec["expose"]["rpc"], operatorPods: JsonObject): JsonObject {
  const others = hasRpcPolicy(rpc) ? [] : outsideClients(rpc);
  return others === "Everybody" ? {} : { from: [{ podSelector: {} }, operatorPods, ...others] };
}

type Labels = Readonly<Record<string, string>>;
type Selector = NonNullable<NamespaceFacts["egressSelectors"]>[number];

/**
 * Whether a NetworkPolicy gets egress rules. A policy with egress rules denies all other egress of its pods, including
 * their sidecars'. So the rules are added only if other policies already isolate all of these pods, in which case they
 * can only allow more.
 * `pods` holds the labels of each pod that the policy selects.
 */
export function needsEgressRules({ network }: BuildContext, pods: readonly Labels[]): boolean {
  const mode = network.spec.platform?.egress ?? "Auto";
  if (mode !== "Auto") return mode === "Always";
  const selectors = network.namespaceFacts?.egressSelectors ?? [];
  return pods.every((labels) => selectors.some((selector) => selects(selector, labels)));
}

export function selects(
  { matchLabels = {}, matchExpressions = [] }: Selector,
  labels: Labels,
): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, operator, values = [] }) => {
      const exists = Object.hasOwn(labels, key);
      const isIn = values.some((value) => labels[key] === value);
      return { In: isIn, NotIn: !isIn, Exists: exists, DoesNotExist: !exists }[operator];
    })
  );
}
