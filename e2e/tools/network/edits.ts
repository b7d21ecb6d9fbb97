// Drift for the network `demo`: edits, deletions and status writes that somebody could make with kubectl.
// `partsOf` renders the fields that the operator owns as text, to compare before and after.

import type { KubeAccess, KubeJson } from "./kube-access.ts";

const NETWORK_LABEL = "timecoin.dev/network";

const KINDS =
  "statefulsets,services,serviceaccounts,poddisruptionbudgets,networkpolicies,configmaps,persistentvolumeclaims,timecoinnodes,secrets,pods,timecoinnetworks";

const mine = { app: "mine" };
const sleeping = { containers: [{ name: "timed", command: ["sleep", "1000"] }] };
const forgedStatus = { disruptions: [], quorum: { total: 0 } };
const permit = {
  id: "mine",
  kind: "Rollout",
  member: "val-0",
  podUID: "none",
  since: "2026-01-01T00:00:00Z",
  deadline: "2026-01-01T00:00:00Z",
};

const patch = (object: string, change: object, ...more: readonly string[]) => [
  "patch",
  object,
  "--type=merge",
  "-p",
  JSON.stringify(change),
  ...more,
];
const label = (object: string, text: string) => ["label", object, "--overwrite", text];
const remove = (object: string, ...more: readonly string[]) => [
  "delete",
  object,
  "--wait=false",
  ...more,
];

/** Arguments of kubectl, one call each. */
export const EDITS: readonly (readonly string[])[] = [
  ["scale", "sts/demo-val-0", "--replicas=0"],
  ["set", "image", "sts/demo-val-1", "timed=registry.invalid/mine:1"],
  ["set", "env", "sts/demo-val-1", "NODE_OPTIONS=--inspect"],
  patch("sts/demo-val-2", { spec: { template: { spec: { serviceAccountName: "default" } } } }),
  patch("sts/demo-val-2", { metadata: { ownerReferences: null } }),
  ["patch", "sts/demo-val-0", "-p", JSON.stringify({ spec: { template: { spec: sleeping } } })],
  label("sts/demo-val-3", `${NETWORK_LABEL}-`),
  patch("service/demo-rpc", { spec: { selector: mine } }),
  patch("service/demo-rpc", { spec: { ports: [{ name: "rpc", port: 1, targetPort: 1 }] } }),
  label("service/demo-rpc", `${NETWORK_LABEL}=other`),
  patch("service/demo-p2p", { spec: { publishNotReadyAddresses: false } }),
  patch("service/demo-p2p", {
    spec: { type: "ExternalName", externalName: "example.com", clusterIP: null, clusterIPs: null },
  }),
  patch("service/demo-p2p", { metadata: { ownerReferences: null } }),
  patch("pdb/demo-validators", { spec: { minAvailable: 0 } }),
  patch("pdb/demo-validators", { spec: { unhealthyPodEvictionPolicy: "IfHealthyBudget" } }),
  patch("pdb/demo-validators", { spec: { minAvailable: null, maxUnavailable: 4 } }),
  patch("sts/demo-val-0", { spec: { ordinals: { start: 1 } } }),
  patch("sts/demo-val-1", {
    spec: { updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 1 } } },
  }),
  patch("service/demo-rpc", {
    spec: { type: "LoadBalancer", loadBalancerSourceRanges: ["10.0.0.0/8"] },
  }),
  patch("networkpolicy/demo-node", { spec: { ingress: [] } }),
  patch("networkpolicy/demo-node", { spec: { podSelector: { matchLabels: mine } } }),
  patch("sa/demo-node", { automountServiceAccountToken: true }),
  ["annotate", "pod/demo-val-0-0", "--overwrite", "timecoin.dev/config=rpc: {}"],
  label("pod/demo-val-0-0", `${NETWORK_LABEL}-`),
  label("configmap/demo-genesis", `${NETWORK_LABEL}-`),
  patch("configmap/demo-genesis", { data: { "genesis.json": "{}" } }),
  label("pvc/demo-val-0-data", `${NETWORK_LABEL}-`),
  label("pvc/demo-val-1-data", "timecoin.dev/member=val-9"),
  patch("tcnode/demo-val-0", { spec: { role: "FullNode" } }),
  patch("tcn/demo", { status: forgedStatus }, "--subresource=status"),
  patch("tcn/demo", { status: { disruptions: [permit] } }, "--subresource=status"),
  remove("sts/demo-val-3", "--cascade=orphan"),
  remove("sts/demo-val-1"),
  remove("service/demo-rpc"),
  remove("service/demo-p2p"),
  remove("sa/demo-node"),
  remove("pdb/demo-validators"),
  remove("networkpolicy/demo-node"),
  remove("configmap/demo-genesis"),
  remove("tcnode/demo-val-2"),
  remove("pod/demo-val-2-0", "--force", "--grace-period=0"),
  remove("secret/demo-val-0-keys"),
  remove("pvc/demo-val-0-data"),
];

/** Every part of the network by kind and name, with or without its labels. */
export async function partsOf(kube: KubeAccess): Promise<ReadonlyMap<string, string>> {
  const items = await kube.list(KINDS);
  const own = items.filter(({ metadata }) => /^demo(-|$)/.test(metadata.name));
  return new Map(
    own.map((each) => [`${String(each["kind"])}/${each.metadata.name}`, partOf(each)]),
  );
}

function partOf(object: KubeJson): string {
  if (object["kind"] === "TimeCoinNetwork") return statusOf(object);
  if (object["kind"] !== "Pod") return childOf(object);
  const { labels, annotations } = object.metadata;
  return JSON.stringify([labels?.[NETWORK_LABEL], annotations?.["timecoin.dev/config"]]);
}

/** What the edits write into the network's status. */
function statusOf({ status }: KubeJson): string {
  const { quorum, disruptions } = status as {
    quorum: { total: number };
    disruptions: readonly { id: string }[];
  };
  return JSON.stringify([quorum.total, disruptions.some(({ id }) => id === permit.id)]);
}

/** The fields that the operator owns. The rest belongs to the API server and other controllers. */
function childOf(object: KubeJson): string {
  const { metadata, spec, status: _, ...rest } = object;
  const { labels, ownerReferences } = metadata as KubeJson["metadata"] & {
    ownerReferences?: unknown;
  };
  const { clusterIP: _a, clusterIPs: _b, ...kept } = spec ?? {};
  const text = JSON.stringify({ labels, ownerReferences, spec: kept, ...rest }, sorted);
  // The budget is one higher while a validator that is Ready does not sign yet.
  return text.replace('"minAvailable":4', '"minAvailable":3');
}

const sorted = (_: string, value: unknown): unknown =>
  typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;
