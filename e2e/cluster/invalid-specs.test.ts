// Specs that cannot work. The API server must refuse each, or the condition Accepted must name what is wrong. Then no
// object may exist for it, and a correction in place must be accepted.

import { beforeAll, describe, expect, it } from "vitest";
import { Faucet } from "../../tools/network/faucet.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { smallNetwork, useCluster } from "./setup.ts";

const WAIT_MS = 180_000;
const MADE = "secrets,configmaps,persistentvolumeclaims,statefulsets,services,timecoinnodes,pods";

/** What the namespace allows: capacity for one small network. */
const NAMESPACE_RULES: readonly object[] = [
  {
    apiVersion: "v1",
    kind: "LimitRange",
    metadata: { name: "bounds" },
    spec: {
      limits: [
        { type: "Container", max: { memory: "1Gi" } },
        { type: "PersistentVolumeClaim", max: { storage: "6Gi" } },
      ],
    },
  },
  {
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: { name: "capacity" },
    spec: { hard: { "requests.storage": "5Gi", "requests.cpu": "2" } },
  },
];

const ADDRESS = Faucet.newAddress();
const MISTYPED = ADDRESS.slice(0, -1) + (ADDRESS.endsWith("a") ? "b" : "a");

const chain = (create: object, more: object = {}) => ({
  chain: { id: "figures", profile: "Devnet", genesis: { create }, ...more },
});
const coins = (...list: readonly (readonly [string, string])[]) =>
  chain({ allocations: list.map(([address, amount]) => ({ address, amount })) });
const template = (part: object) => ({ template: { storage: { size: "1Gi" }, ...part } });
const scheduling = (part: object) => template({ scheduling: part });
const memory = (request: string, limit: string) =>
  template({ resources: { requests: { cpu: "50m", memory: request }, limits: { memory: limit } } });
const cpu = (request: string, limit?: string) =>
  template({
    resources: {
      requests: { cpu: request, memory: "96Mi" },
      limits: { memory: "512Mi", ...(limit === undefined ? {} : { cpu: limit }) },
    },
  });
const storage = (part: object) => ({ template: { storage: part } });
const rpc = (part: object) => ({ expose: { rpc: part } });
const image = (repository: string, tag = "1") => ({ image: { repository, tag } });
const term = { labelSelector: { matchLabels: { a: "b" } } };

/** What is wrong, whole fields of the spec, and a text that the error must contain. */
const SPECS: readonly (readonly [string, object, string])[] = [
  ["an address with a typing error", coins([MISTYPED, "1"]), "address"],
  ["an amount with a comma", coins([ADDRESS, "1,5"]), "amount"],
  ["more coins than there can be", coins([ADDRESS, "184467440738"]), "amount"],
  ["an allocation of nothing", coins([ADDRESS, "0"]), "zero"],
  ["an address twice", coins([ADDRESS, "1"], [ADDRESS, "2"]), "twice"],
  ["an address of another profile", coins([ADDRESS.replace("TIME0", "TIME1"), "1"]), "TIME0"],
  ["intervals the wrong way round", chain({ blockInterval: "5s" }), "blockInterval"],
  ["an interval without its unit", chain({ emptyBlockInterval: "5" }), "emptyBlockInterval"],
  ["an unknown profile", chain({}, { profile: "Sandbox" }), "spec.chain.profile"],
  ["a chain id with a space", chain({}, { id: "no spaces" }), "spec.chain.id"],
  ["three validators", { validators: { replicas: 3 } }, "spec.validators"],
  [
    "keys that go while claims stay",
    {
      validators: { replicas: 4, keys: { deletionPolicy: "Delete" } },
    },
    "deletionPolicy",
  ],
  ["a group named val", { fullNodes: [{ name: "val", replicas: 1 }] }, "spec.fullNodes[0].name"],
  ["a tag within the repository", image("registry.example/timed:1.4.0"), "spec.image.repository"],
  ["a repository in capitals", image("registry.example/Timed"), "spec.image.repository"],
  ["a tag with a slash", image("timed", "a/b"), "spec.image.tag"],
  ["a StorageClass that does not exist", storage({ className: "fsat" }), "StorageClass fsat"],
  ["a size that is no quantity", storage({ size: "lots" }), "spec.template.storage.size"],
  ["a claim above the limit of one", storage({ size: "7Gi" }), "maximum storage"],
  ["a claim above the quota", storage({ size: "5500Mi" }), "exceeded quota"],
  ["a request above its limit", memory("600Mi", "512Mi"), "limits.memory"],
  ["too little memory to start", memory("64Mi", "64Mi"), "spec.template.resources.limits.memory"],
  ["memory above the limit of a container", memory("96Mi", "2Gi"), "maximum memory"],
  ["CPU above its limit", cpu("2", "1"), "limits.cpu"],
  ["CPU above the quota", cpu("3"), "exceeded quota"],
  ["a PriorityClass that does not exist", scheduling({ priorityClassName: "urgent" }), "urgent"],
  ["a node selector that is no label", scheduling({ nodeSelector: { "a b": "c" } }), "a b"],
  [
    "a toleration with Exists and a value",
    scheduling({
      tolerations: [{ key: "a", operator: "Exists", value: "b" }],
    }),
    "tolerations",
  ],
  [
    "an affinity without its topology",
    scheduling({
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
    }),
    "topologyKey",
  ],
  [
    "a spread over no label",
    scheduling({ topologySpread: [{ topologyKey: "a b" }] }),
    "topologyKey",
  ],
  ["a pod label that is none", template({ metadata: { labels: { team: "a b" } } }), "a b"],
  ["a pod annotation that is none", template({ metadata: { annotations: { "a b": "c" } } }), "a b"],
  [
    "a label of the operator's own",
    template({
      metadata: { labels: { "timecoin.dev/role": "x" } },
    }),
    "reserved for the operator",
  ],
  ["clients of full nodes that do not exist", rpc({ servedBy: "FullNodes" }), "servedBy"],
  ["clients of a group that does not exist", rpc({ servedBy: "Groups", groups: ["x"] }), "groups"],
  ["clients of groups that are not named", rpc({ servedBy: "Groups" }), "groups"],
  ["a host that is no name", rpc({ ingress: { host: "a..b" } }), "host"],
  [
    "a secret that is no name",
    rpc({ ingress: { host: "a.b", tlsSecretName: "A_B" } }),
    "secretName",
  ],
  ["a range of no addresses", rpc({ from: [{ ipBlock: { cidr: "999.1.1.1/24" } }] }), "cidr"],
  [
    "an exception outside its range",
    rpc({
      from: [{ ipBlock: { cidr: "10.0.0.0/24", except: ["192.0.2.0/28"] } }],
    }),
    "except",
  ],
  ["a peer that is nobody", rpc({ from: [{}] }), "spec.expose.rpc.from[0]"],
  ["an annotation of the Service that is none", rpc({ annotations: { "a b": "c" } }), "a b"],
];

describe("a spec that cannot work", () => {
  const fixture = useCluster("invalid-specs");
  let count = 0;

  beforeAll(() => fixture().kube.apply({ apiVersion: "v1", kind: "List", items: NAMESPACE_RULES }));

  it.each(SPECS)("has %s", async (_, changes, text) => {
    const { kube, product } = fixture();
    const network = new NetworkHandle(kube, `spec-${count++}`);
    const selector = `timecoin.dev/network=${network.name}`;
    const input = JSON.stringify(smallNetwork(network.name, product, changes));
    const apply = ["apply", "--server-side", "--validate=strict", "-f", "-"];
    const options = { input, allowFailure: true, timeoutMs: WAIT_MS };
    const { exitCode, stderr } = await kube.run(apply, options);
    if (exitCode !== 0) return expect(stderr).toContain(text);
    try {
      const { message } = await network.waitForCondition("Accepted", "False", WAIT_MS);
      expect(message).toContain(text);
      expect(await kube.list(MADE, selector)).toEqual([]);
      await kube.apply(smallNetwork(network.name, product, { suspend: true }));
      await network.waitForCondition("Accepted", "True", WAIT_MS);
    } finally {
      // The quota has capacity for one network.
      await network.delete();
      await kube.run(["delete", "pvc,secret,configmap", "-l", selector], { timeoutMs: WAIT_MS });
    }
  });
});
