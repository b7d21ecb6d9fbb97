// Settings and added parts of a running network: a good change is rolled out, and a bad one restarts nobody.

import { NodeConfigSchema } from "@timecoin/runtime/daemon/config";
import { afterEach, beforeEach, expect, it } from "vitest";
import { parse } from "yaml";
import { GRANTED } from "../../../../test/kube-harness.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { Additions } from "../../../api/additions-spec.ts";
import { CONFIG_ANNOTATION } from "../../../desired/labels.ts";

let bench: OperatorBench;

async function apply(template: Additions, ofGroup: Additions = {}): Promise<void> {
  const fullNodes = [{ name: "rpc", replicas: 1, template: ofGroup }];
  bench.applyNetwork({ spec: { template, fullNodes } });
  await bench.converge();
}

beforeEach(async () => {
  bench = await OperatorBench.start();
  await apply({});
});
afterEach(() => bench.close());

const configOf = (pod: string) =>
  NodeConfigSchema.parse(
    parse(bench.object("Pod", pod)?.metadata.annotations?.[CONFIG_ANNOTATION] ?? ""),
  );
const templates = () =>
  bench.names("StatefulSet").map((name) => bench.object("StatefulSet", name)?.spec);

const create = (kind: "Secret" | "ConfigMap", name: string, data: Record<string, string>) =>
  bench.createForeign(kind, {
    apiVersion: "v1",
    kind,
    metadata: { name, namespace: "chain", labels: GRANTED },
    data,
  });

it("rolls settings and a sidecar out to the groups that have them, and takes them back", async () => {
  await apply({}, { settings: { rpc: { maxConnections: 2_000 } } });
  expect(bench.cluster.evicted).toEqual(["demo-rpc-0-0"]);
  const template = {
    settings: { "mempool.maxTxs": 7 },
    sidecars: [{ name: "agent", image: "agent:1" }],
  };
  await apply(template, { settings: { "rpc.maxConnections": "2000" } });
  expect(bench.cluster.evicted).toHaveLength(6);
  expect(configOf("demo-rpc-0-0")).toMatchObject({
    rpc: { host: "0.0.0.0", maxConnections: 2_000 },
    mempool: { maxTxs: 7 },
  });
  expect(configOf("demo-val-0-0")).toMatchObject({ rpc: { maxConnections: 512 } });
  expect(bench.names("Pod")).toHaveLength(5);
  expect(bench.condition("Ready").status).toBe("True");
  await apply({});
  expect(JSON.stringify(templates())).not.toMatch(/agent|maxTxs|settings/);
  expect(bench.cluster.stalls).toEqual([]);
});

it("restarts nobody for a setting or a part that cannot work", async () => {
  await create("Secret", "copy", { "validator.json": "e30=" });
  await create("ConfigMap", "app", { a: "1" });
  bench.fake.admission = ({ kind, spec }) =>
    kind === "Pod" && JSON.stringify(spec).includes("banned:1") ? "the image is banned" : undefined;
  const before = templates();
  const nodeID = bench.object("TimeCoinNode", "demo-val-1")?.status?.["nodeID"];
  const cases: readonly (readonly [Additions, string])[] = [
    [{ settings: { "consensus.stopHeight": 9 } }, "spec.upgrade.atHeight"],
    [{ settings: { "p2p.refuse": [nodeID] } }, "names the member val-1"],
    [{ env: [{ name: "TIMECOIN_RPC_PORT", value: "1" }] }, "spec.fullNodes[0].template.env[0]"],
    [{ volumes: [{ name: "a", secret: { secretName: "none" } }] }, "Secret none does not exist"],
    [{ volumes: [{ name: "a", secret: { secretName: "copy" } }] }, "Secret copy holds keys"],
    [
      { env: [{ name: "A", valueFrom: { configMapKeyRef: { name: "app", key: "b" } } }] },
      "ConfigMap app has no key b",
    ],
    [{ serviceAccountName: "missing" }, "ServiceAccount missing does not exist"],
    [{ sidecars: [{ name: "agent", image: "banned:1" }] }, "the image is banned"],
  ];
  for (const [ofGroup, text] of cases) {
    // The validators change too, and come first among the members.
    await apply({ settings: { "mempool.maxTxs": 7 } }, ofGroup);
    expect(bench.condition("Accepted")).toMatchObject({
      status: "False",
      message: expect.stringContaining(text),
    });
  }
  expect(bench.cluster.evicted).toEqual([]);
  expect(templates()).toEqual(before);
});

it("restarts nobody for a key that the members' image does not know", async () => {
  bench.cluster.unknownKeys.add("maxSubscribers");
  const before = templates();
  await apply({ settings: { rpc: { maxSubscribers: 9 } } });
  expect(bench.condition("Accepted")).toMatchObject({
    reason: "InvalidSpec",
    message: expect.stringContaining("checked with registry.example/timed:1.4.0"),
  });
  expect(bench.cluster.evicted).toEqual([]);
  expect(templates()).toEqual(before);
  await apply({ settings: { rpc: { maxBatch: 19 } } });
  expect(configOf("demo-val-3-0").rpc.maxBatch).toBe(19);
  expect(bench.names("Pod")).toHaveLength(5);
});

it("stops a rollout at the first sidecar that cannot start, and goes on once it is corrected", async () => {
  const withAgent = (tag: string) => ({ sidecars: [{ name: "agent", image: `agent:${tag}` }] });
  bench.cluster.brokenTags.add("typo");
  await apply(withAgent("typo"), { sidecars: [] });
  expect(bench.cluster.evicted).toEqual(["demo-val-0-0"]);
  expect(bench.condition("DisruptionBlocked")).toMatchObject({
    reason: "MemberNotStarting",
    message: expect.stringContaining("val-0 cannot start (container agent: ImagePullBackOff)"),
  });
  await apply(withAgent("1"), { sidecars: [] });
  expect(bench.cluster.evicted).toHaveLength(5);
  expect([bench.condition("Ready").status, bench.cluster.stalls]).toEqual(["True", []]);
});
