// Edits and deletions of a network's parts by somebody with kubectl, on a network at rest and during a
// rollout: in the end every part is as it was, or the API server has refused the edit, and the chain went on.

import { beforeAll, describe, expect, it } from "vitest";
import type { KubeAccess, KubeJson } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { waitFor, waitWhileProgressing } from "../../tools/programs/wait-for.ts";
import { smallNetwork, useCluster, WAIT_MS } from "./setup.ts";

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
const EDITS: readonly (readonly string[])[] = [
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
async function partsOf(kube: KubeAccess): Promise<ReadonlyMap<string, string>> {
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

/**
 * An edit of a workload restarts its member. The rollout restarts the members anyway, so the test makes only one
 * such edit at rest.
 */
const EDITS_AT_REST = EDITS.filter(
  (args, index) => index === 0 || !args.some((word) => /^(sts|pod)\//.test(word)),
);

describe("a network that somebody edits", () => {
  const fixture = useCluster("drift");
  const network = () => new NetworkHandle(fixture().kube, "demo");
  let before: ReadonlyMap<string, string> = new Map();

  const parts = () => partsOf(fixture().kube);

  const compareParts = async () => {
    const now = await parts();
    const changed = [...before].filter(([name, part]) => now.get(name) !== part);
    if (changed.length === 0) return { done: undefined };
    const blocked = await network().condition("DisruptionBlocked");
    const names = changed.map(([name]) => name).join(", ");
    return { waiting: `${names}; DisruptionBlocked: ${blocked?.reason}` };
  };

  const isAsBefore = async (): Promise<void> => {
    // The repairs and a whole rollout restart members one after another.
    await waitWhileProgressing("every part is as it was", WAIT_MS, compareParts);
    await network().waitForCondition("Ready", "True", WAIT_MS);
    await network().waitForCondition("DisruptionBlocked", "False", WAIT_MS);
  };

  const editAll = async (edits: typeof EDITS): Promise<void> => {
    for (const args of edits) await fixture().kube.run(args, { allowFailure: true });
  };

  beforeAll(async () => {
    await fixture().kube.apply(smallNetwork("demo", fixture().product));
    await network().waitForCondition("Ready", "True", WAIT_MS);
    // Until all first pods have responded, their claims still change.
    await network().waitForHeight(5, WAIT_MS);
    await waitFor("the claims are settled", WAIT_MS, async () => {
      const claims = await fixture().kube.list("persistentvolumeclaims");
      const isOver = claims.every(
        ({ metadata }) => metadata.annotations?.["timecoin.dev/signs-for"],
      );
      return isOver ? { done: undefined } : { waiting: "a first start" };
    });
    before = await parts();
  });

  it("is as it was, and has lost nothing", async () => {
    expect(before.size).toBeGreaterThan(20);
    await editAll(EDITS_AT_REST);
    await isAsBefore();
    const events = async () => JSON.stringify(await fixture().kube.list("events"));
    // A busy operator finds several edits at once, and names them in one event.
    await expect
      .poll(events)
      .toMatch(/repaired StatefulSet demo-val-0: .*spec\.replicas was changed/);
  });

  it("loses a field of its status that only a former name of the operator has", async () => {
    const { kube } = fixture();
    const former = "timecoin-operator-former";
    const input = JSON.stringify({
      apiVersion: "timecoin.dev/v1alpha1",
      kind: "TimeCoinNetwork",
      metadata: { name: "demo" },
      status: { expiresAt: "2030-01-01T00:00:00Z" },
    });
    const flags = ["--server-side", "--subresource=status", `--field-manager=${former}`];
    const written = await kube.run(["apply", ...flags, "-o", "json", "-f", "-"], { input });
    expect(written.stdout).toContain("expiresAt");
    const status = await waitFor("the field is gone", WAIT_MS, async () => {
      const now = (await network().object())?.status ?? {};
      return "expiresAt" in now ? { waiting: `${former} has it` } : { done: now };
    });
    expect(status).toHaveProperty("conditions");
  });

  it("replaces a pod whose image was set by hand", async () => {
    const { kube } = fixture();
    // The edits above may have left pods to replace.
    await network().waitForRest(WAIT_MS);
    await kube.run(["set", "image", "pod/demo-val-3-0", "timed=registry.invalid/mine:1"]);
    await waitFor("the pod is replaced", WAIT_MS, async () => {
      const pod = await kube.find("pod", "demo-val-3-0");
      return pod === undefined || JSON.stringify(pod.spec).includes("mine:1")
        ? { waiting: "no new pod" }
        : { done: undefined };
    });
    await isAsBefore();
  });

  it("is restored also if the edits happen during a rollout", async () => {
    const change = (milliCpu: number) =>
      network().patch({
        template: { resources: { requests: { cpu: `${milliCpu}m`, memory: "96Mi" } } },
      });
    const height = await network().waitForHeight(1, WAIT_MS);
    await change(51);
    await network().waitForCondition("Progressing", "True", WAIT_MS);
    await editAll(EDITS);
    await change(50);
    await isAsBefore();
    await network().waitForHeight(height + 5, WAIT_MS);
  });
});
