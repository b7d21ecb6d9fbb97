/**
 * What may reach the members: each other by P2P, the namespace and the operator by RPC, the operator and Prometheus
 * by the operations port, and the clients that the spec names besides. Kubelet probes come from the pod's own node and
 * are always let through. Where the genesis allows faults, the runners of experiments and the operator reach the
 * operations and admin ports.
 */
import type { JsonMap, Manifest } from "../../api/manifest.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { hasFaultInjection } from "../chaos-secret.ts";
import { type BuildContext, ownedUnless } from "../context.ts";
import { networkLabels, networkSelector, RUNS_ON_LABEL } from "../labels.ts";
import { policyName } from "../names.ts";
import { adminPortOf, portsOf } from "../ports.ts";
import { withoutEmpty } from "../without-empty.ts";

const OPERATOR_PODS = { matchLabels: { "app.kubernetes.io/name": "timecoin-operator" } };

export function operatorPodsOf({ namespace }: BuildContext["operator"]): JsonMap {
  const namespaceSelector =
    namespace === undefined ? {} : { matchLabels: { "kubernetes.io/metadata.name": namespace } };
  return { namespaceSelector, podSelector: OPERATOR_PODS };
}

export function networkPolicy(context: BuildContext): Manifest {
  const { network, operator } = context;
  const ports = portsOf(network.spec.chain.profile);
  const tcp = (port: number) => [{ protocol: "TCP", port }];
  const operatorPods = operatorPodsOf(operator);
  const runners = { podSelector: { matchLabels: { [RUNS_ON_LABEL]: network.name } } };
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
      policyTypes: ["Ingress"],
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
      ],
    },
  };
}

/**
 * The namespace, the operator (it sends the requests of validators) and the clients that the spec names. Without a
 * name, RPC that is shown to the outside is open to everybody: where a load balancer or an ingress controller calls
 * from cannot be known here.
 */
function rpcClients(
  { type, ingress, from }: NetworkSpec["expose"]["rpc"],
  operatorPods: JsonMap,
): JsonMap {
  const isShown = type !== "ClusterIP" || ingress !== undefined;
  if (isShown && from === undefined) return {};
  return { from: [{ podSelector: {} }, operatorPods, ...(from ?? []).map(withoutEmpty)] };
}
