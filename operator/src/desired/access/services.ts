/**
 * The Services and the Ingress of a network. The headless ones publish every pod immediately, because peers must find
 * each other before any is ready. They declare every port that is called by pod address, because a service mesh uses
 * mTLS only for declared ports. The RPC Service routes clients to ready pods.
 */

import { RUNNER_PORT } from "@timecoin/chaos/plan/runner-protocol";
import type { JsonObject, Manifest } from "../../api/manifest.ts";
import type { NetworkStatus } from "../../api/network-status.ts";
import { annotated, type BuildContext, ownedUnless } from "../context.ts";
import { hasFaultInjection } from "../keys/chaos-secret.ts";
import { networkLabels, networkSelector, RUNS_ON_LABEL } from "../labels.ts";
import { p2pServiceName, rpcServiceName, runnerServiceName } from "../names.ts";
import { adminPortOf, portsOf } from "../ports.ts";
import { clientFilter } from "./rpc-access.ts";
import { rpcSelector } from "./rpc-servers.ts";

export const HEADLESS = { type: "ClusterIP", clusterIP: "None", publishNotReadyAddresses: true };

/** `tcp` even for HTTP: Istio routes an HTTP port by the Host header, and a pod address there matches no Service. */
export const podPort = (
  name: string,
  port: number,
  targetPort: string | number = name,
): JsonObject => ({
  name,
  port,
  targetPort,
  protocol: "TCP",
  appProtocol: "tcp",
});

export function p2pService(context: BuildContext): Manifest {
  const { network } = context;
  const { p2p, rpc, ops } = portsOf(network.spec.chain.profile);
  const admin = adminPortOf(network.spec.chain.profile);
  return service(context, p2pServiceName(network.name), {
    ...HEADLESS,
    ports: [
      podPort("p2p", p2p),
      podPort("rpc", rpc),
      podPort("ops", ops),
      // The container has no name for this port.
      ...(hasFaultInjection(network) ? [podPort("admin", admin, admin)] : []),
    ],
  });
}

/** Undefined if no experiment can run on the network. */
export function runnerService(context: BuildContext): Manifest | undefined {
  const { network } = context;
  if (!hasFaultInjection(network)) return undefined;
  return service(context, runnerServiceName(network.name), {
    ...HEADLESS,
    selector: { [RUNS_ON_LABEL]: network.name },
    ports: [podPort("runner", RUNNER_PORT, RUNNER_PORT)],
  });
}

export function rpcService(context: BuildContext): Manifest {
  const { chain, expose } = context.network.spec;
  const { rpc } = portsOf(chain.profile);
  const { type, annotations, servedBy, ipFamilyPolicy, loadBalancerClass } = expose.rpc;
  const manifest = service(context, rpcServiceName(context.network.name), {
    type,
    ...(loadBalancerClass === undefined ? {} : { loadBalancerClass }),
    ...clientFilter(expose.rpc),
    ...(ipFamilyPolicy === undefined ? {} : { ipFamilyPolicy }),
    ...(servedBy === "All" ? {} : { selector: rpcSelector(context.network) }),
    ports: [{ name: "rpc", port: rpc, targetPort: "rpc", protocol: "TCP" }],
  });
  return annotated(manifest, annotations);
}

function service(
  context: BuildContext,
  name: string,
  spec: { [field: string]: unknown },
): Manifest {
  const { network } = context;
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      name,
      namespace: network.namespace,
      labels: networkLabels(network.name),
      ...ownedUnless(false, context),
    },
    spec: { selector: networkSelector(network.name), ...spec },
  };
}

/** The URLs of a network's RPC Service and Ingress, for its status. */
export function endpointsOf({
  name,
  namespace,
  spec,
}: BuildContext["network"]): NonNullable<NetworkStatus["endpoints"]> {
  const rpc = `http://${rpcServiceName(name)}.${namespace}.svc:${portsOf(spec.chain.profile).rpc}`;
  const { ingress } = spec.expose.rpc;
  if (ingress === undefined) return { rpc };
  return { rpc, ingress: `${ingress.tlsSecretName === "" ? "http" : "https"}://${ingress.host}` };
}

/** The Ingress for RPC, if the spec asks for one. */
export function rpcIngress(context: BuildContext): Manifest | undefined {
  const { network } = context;
  const { ingress } = network.spec.expose.rpc;
  if (ingress === undefined) return undefined;
  const { host, className, tlsSecretName, annotations } = ingress;
  const name = rpcServiceName(network.name);
  const backend = { service: { name, port: { name: "rpc" } } };
  const manifest: Manifest = {
    apiVersion: "networking.k8s.io/v1",
    kind: "Ingress",
    metadata: {
      name,
      namespace: network.namespace,
      labels: networkLabels(network.name),
      ...ownedUnless(false, context),
    },
    spec: {
      ...(className === "" ? {} : { ingressClassName: className }),
      ...(tlsSecretName === "" ? {} : { tls: [{ hosts: [host], secretName: tlsSecretName }] }),
      rules: [{ host, http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }],
    },
  };
  return annotated(manifest, annotations);
}
