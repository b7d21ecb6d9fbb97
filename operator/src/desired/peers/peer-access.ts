/**
 * How outside peers reach the exposed members: a Service for each, and the policy that admits everybody. A Service
 * publishes its pod before it is ready, because a member needs its peers to catch up.
 */
import type { Manifest } from "../../api/manifest.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { clientFilter } from "../access/rpc-access.ts";
import { annotated, type BuildContext, ownedUnless } from "../context.ts";
import {
  MEMBER_LABEL,
  memberLabels,
  memberSelector,
  networkLabels,
  networkSelector,
} from "../labels.ts";
import { type Member, peerServiceName, peersName } from "../names.ts";
import { portsOf } from "../ports.ts";
import { forMember, type OutsideAddress } from "./outside-address.ts";

export type P2p = NonNullable<NetworkSpec["expose"]["p2p"]>;

export function peerService(
  context: BuildContext,
  member: Member,
  { port }: OutsideAddress,
): Manifest {
  const { name, namespace, spec } = context.network;
  const p2p: P2p = spec.expose.p2p ?? {};
  const { type = "NodePort", from, externalTrafficPolicy = "Local", loadBalancerClass } = p2p;
  const own = p2p.members?.find((each) => each.name === member.name);
  const annotations = Object.fromEntries(
    Object.entries({ ...p2p.annotations, ...own?.annotations }).map(([key, value]) => [
      key,
      forMember(value, member),
    ]),
  );
  const ports =
    type === "NodePort" ? { port: portsOf(spec.chain.profile).p2p, nodePort: port } : { port };
  const manifest: Manifest = {
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      name: peerServiceName(name, member.name),
      namespace,
      labels: memberLabels(name, member),
      ...ownedUnless(false, context),
    },
    spec: {
      type,
      ...(loadBalancerClass === undefined ? {} : { loadBalancerClass }),
      ...clientFilter({ type, from, externalTrafficPolicy, annotations }),
      publishNotReadyAddresses: true,
      selector: memberSelector(name, member),
      ports: [{ name: "p2p", ...ports, targetPort: "p2p", protocol: "TCP", appProtocol: "tcp" }],
    },
  };
  return annotated(manifest, annotations);
}

/** Undefined if `from` is set: the members' common policy admits those peers. */
export function peersPolicy(
  context: BuildContext,
  exposed: readonly Member[],
): Manifest | undefined {
  const { name, namespace, spec } = context.network;
  if (exposed.length === 0 || spec.expose.p2p?.from !== undefined) return undefined;
  const values = exposed.map((member) => member.name);
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: {
      name: peersName(name),
      namespace,
      labels: networkLabels(name),
      ...ownedUnless(false, context),
    },
    spec: {
      podSelector: {
        matchLabels: networkSelector(name),
        matchExpressions: [{ key: MEMBER_LABEL, operator: "In", values }],
      },
      policyTypes: ["Ingress"],
      ingress: [{ ports: [{ protocol: "TCP", port: portsOf(spec.chain.profile).p2p }] }],
    },
  };
}
