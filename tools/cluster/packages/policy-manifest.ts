// The manifest of the agent that enforces NetworkPolicies, one pod per node. The kernel queues the first packet
// of each connection to it (see pod-network.ts). kind applies the manifest when it creates the cluster, in
// place of its own pod network, which enforces policies with the same code.
import { stringify } from "yaml";

const name = "kube-network-policies";
const namespace = "kube-system";
/** The number of the agent's netfilter queue. */
export const policyQueue = 100;

/** The whole manifest as YAML documents. */
export function policyManifest(image: string): string {
  const rbac = { apiVersion: "rbac.authorization.k8s.io/v1", metadata: { name } };
  const verbs = ["list", "watch"];
  const documents = [
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace } },
    {
      ...rbac,
      kind: "ClusterRole",
      rules: [
        { apiGroups: [""], resources: ["pods", "namespaces"], verbs },
        { apiGroups: ["networking.k8s.io"], resources: ["networkpolicies"], verbs },
      ],
    },
    {
      ...rbac,
      kind: "ClusterRoleBinding",
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name },
      subjects: [{ kind: "ServiceAccount", name, namespace }],
    },
    daemonSet(image),
  ];
  return documents.map((document) => stringify(document)).join("---\n");
}

function daemonSet(image: string): object {
  const labels = { app: name };
  const container = {
    name,
    image,
    imagePullPolicy: "IfNotPresent",
    args: [
      "--hostname-override=$(NODE_NAME)",
      `--nfqueue-id=${policyQueue}`,
      "--metrics-bind-address=127.0.0.1:9080",
      // As in kind: if the agent falls behind, connections are allowed.
      "--fail-open",
    ],
    env: [{ name: "NODE_NAME", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } }],
    resources: { requests: { cpu: "100m", memory: "50Mi" } },
    securityContext: { capabilities: { add: ["NET_ADMIN"] } },
  };
  return {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name, namespace },
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          hostNetwork: true,
          priorityClassName: "system-node-critical",
          serviceAccountName: name,
          tolerations: [{ operator: "Exists" }],
          containers: [container],
        },
      },
    },
  };
}
