/**
 * How clients outside the namespace reach RPC. They are admitted only to the members that serve it. A policy or a limit
 * can act on a client's address only if the Service keeps it, or a trusted proxy names it.
 */

import { parseIpRange } from "@timecoin/protocol/types/ip-range";
import type { JsonObject, Manifest } from "../../api/manifest.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { durationMs } from "../../api/quantity.ts";
import { annotated, type BuildContext, ownedUnless } from "../context.ts";
import { networkLabels } from "../labels.ts";
import { type Member, rpcServiceName } from "../names.ts";
import { portsOf } from "../ports.ts";
import { withoutEmpty } from "../without-empty.ts";
import { rpcSelector, servesRpc } from "./rpc-servers.ts";

type Rpc = NetworkSpec["expose"]["rpc"];

/** The field of the Service takes precedence over it. */
const SOURCE_RANGES_ANNOTATION = "service.beta.kubernetes.io/load-balancer-source-ranges";

/**
 * Who may call RPC besides the namespace and the operator. Exposed RPC without `from` is open to everybody, because the
 * source address of a load balancer or a proxy is unknown.
 */
export function outsideClients(rpc: Rpc): readonly JsonObject[] | "Everybody" {
  const { type, ingress, httpRoute, from } = rpc;
  const isExposed = type !== "ClusterIP" || ingress !== undefined || httpRoute !== undefined;
  return isExposed && from === undefined ? "Everybody" : (from ?? []).map(withoutEmpty);
}

/** If all members serve, their common policy admits the clients. */
export const hasRpcPolicy = (rpc: Rpc): boolean =>
  rpc.servedBy !== "All" && outsideClients(rpc).length > 0;

const metadataOf = (context: BuildContext): Manifest["metadata"] => ({
  name: rpcServiceName(context.network.name),
  namespace: context.network.namespace,
  labels: networkLabels(context.network.name),
  ...ownedUnless(false, context),
});

/** Admits the outside clients to the members that serve. */
export function rpcPolicy(context: BuildContext): Manifest | undefined {
  const { chain, expose } = context.network.spec;
  if (!hasRpcPolicy(expose.rpc)) return undefined;
  const from = outsideClients(expose.rpc);
  const ports = [{ protocol: "TCP", port: portsOf(chain.profile).rpc }];
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: metadataOf(context),
    spec: {
      podSelector: { matchLabels: rpcSelector(context.network) },
      policyTypes: ["Ingress"],
      ingress: [from === "Everybody" ? { ports } : { from, ports }],
    },
  };
}

type Exposure = Pick<Rpc, "type" | "from" | "externalTrafficPolicy" | "annotations">;

/** With Cluster, kube-proxy replaces a client's address with that of a worker before any policy sees it. */
export const trafficPolicyOf = ({ type, from, externalTrafficPolicy }: Exposure) =>
  type === "ClusterIP"
    ? undefined
    : (externalTrafficPolicy ?? (from === undefined ? undefined : "Local"));

/** The API server may refuse a range with bits set after its prefix. It reports a text that is no range. */
function canonicalCidr(cidr: string): string {
  const range = parseIpRange(cidr);
  return range === undefined ? cidr : `${range.text.split("/")[0]}/${range.prefixBits}`;
}

/** The Service's fields that let `from` filter clients. Source ranges also work at a balancer that hides addresses. */
export function clientFilter(exposure: Exposure): JsonObject {
  const { type, annotations, from = [] } = exposure;
  const externalTrafficPolicy = trafficPolicyOf(exposure);
  const hasRanges = type === "LoadBalancer" && !(SOURCE_RANGES_ANNOTATION in annotations);
  const blocks = hasRanges ? from.flatMap(({ ipBlock }) => ipBlock ?? []) : [];
  const ranges = [...new Set(blocks.map(({ cidr }) => canonicalCidr(cidr)))];
  return {
    ...(externalTrafficPolicy === undefined ? {} : { externalTrafficPolicy }),
    ...(ranges.length === 0 ? {} : { loadBalancerSourceRanges: ranges }),
  };
}

/** Only a member that serves is behind the proxies, so a change of them restarts no other. */
export function proxySettings(
  spec: NetworkSpec,
  member: Pick<Member, "group" | "role">,
): { trustedProxies?: string[] } {
  const { trustedProxies = [] } = spec.expose.rpc;
  return trustedProxies.length > 0 && servesRpc(spec, member) ? { trustedProxies } : {};
}

/** It is not among the network's manifests, because the cluster may lack its kind. */
export function httpRoute(context: BuildContext, route: NonNullable<Rpc["httpRoute"]>): Manifest {
  const metadata = metadataOf(context);
  const { host, parentRefs, timeout, annotations } = route;
  const { rpc: port } = portsOf(context.network.spec.chain.profile);
  // The Gateway API takes no fraction, and at most five digits.
  const request = timeout && `${Math.ceil(durationMs(timeout) / 1_000)}s`;
  const rule = {
    matches: [{ path: { type: "PathPrefix", value: "/" } }],
    backendRefs: [{ name: metadata.name, port }],
    ...(request === undefined ? {} : { timeouts: { request } }),
  };
  const manifest: Manifest = {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind: "HTTPRoute",
    metadata,
    spec: { parentRefs: parentRefs.map(withoutEmpty), hostnames: [host], rules: [rule] },
  };
  return annotated(manifest, annotations);
}
