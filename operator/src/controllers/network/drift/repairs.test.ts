// What someone else changes or removes under a living network, one thing at a time: it is restored, refused
// by the API server, or reported. Never is a network Ready beside a child that is not as it should be.

import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { clientOf, NAMESPACE } from "../../../../test/kube-harness.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { JsonObject } from "../../../kube/types.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.applyNetwork();
  await bench.converge();
});
afterEach(() => bench.close());

type Kind = keyof typeof KINDS;

/** A merge patch as `kubectl patch` or `kubectl edit` sends it. */
const edit = (kind: Kind, name: string, patch: JsonObject) =>
  clientOf(bench.fake).mergePatch({ kind: KINDS[kind], namespace: NAMESPACE, name }, patch);

const withoutBooks = (kind: Kind, name: string) => {
  const { metadata, status: _, ...rest } = bench.object(kind, name) ?? { metadata: {} };
  const { labels, annotations, ownerReferences } = metadata;
  return { labels, annotations, ownerReferences, ...rest };
};

const labels = (network: string | null) => ({
  metadata: { labels: { "timecoin.dev/network": network } },
});
const owners = { metadata: { ownerReferences: null } };

describe("an edit of a child", () => {
  it.each<[Kind, string, string, JsonObject]>([
    ["StatefulSet", "demo-val-1", "spec.replicas", { spec: { replicas: 0 } }],
    [
      "StatefulSet",
      "demo-val-1",
      "spec.updateStrategy",
      { spec: { updateStrategy: { type: "RollingUpdate" } } },
    ],
    ["StatefulSet", "demo-val-1", "metadata.ownerReferences", owners],
    ["Service", "demo-rpc", "spec.selector", { spec: { selector: { app: "mine" } } }],
    [
      "Service",
      "demo-p2p",
      "spec.publishNotReadyAddresses",
      { spec: { publishNotReadyAddresses: false } },
    ],
    ["PodDisruptionBudget", "demo-validators", "spec.minAvailable", { spec: { minAvailable: 0 } }],
    [
      "PodDisruptionBudget",
      "demo-validators",
      "spec.minAvailable was changed or removed; spec.maxUnavailable",
      { spec: { minAvailable: null, maxUnavailable: 4 } },
    ],
    ["StatefulSet", "demo-val-1", "spec.ordinals", { spec: { ordinals: { start: 1 } } }],
    ["Service", "demo-p2p", "spec.type", { spec: { type: "ExternalName", externalName: "a.b" } }],
    ["NetworkPolicy", "demo-node", "spec.ingress", { spec: { ingress: [] } }],
    ["NetworkPolicy", "demo-node", "spec.policyTypes", { spec: { policyTypes: ["Egress"] } }],
    [
      "ServiceAccount",
      "demo-node",
      "automountServiceAccountToken",
      { automountServiceAccountToken: true },
    ],
    ["TimeCoinNode", "demo-val-1", "spec.role", { spec: { role: "FullNode" } }],
    [
      "PersistentVolumeClaim",
      "demo-val-1-data",
      "metadata.labels",
      { metadata: { labels: { "timecoin.dev/member": "x" } } },
    ],
    ["Service", "demo-rpc", "metadata.labels", labels(null)],
    ["PersistentVolumeClaim", "demo-val-1-data", "metadata.labels", labels(null)],
    ["StatefulSet", "demo-val-1", "metadata.labels", labels("other")],
  ])("%s %s: %s is restored, and the Event names who did it", async (kind, name, field, patch) => {
    const before = withoutBooks(kind, name);
    await edit(kind, name, patch);
    expect(withoutBooks(kind, name)).not.toEqual(before);
    await bench.converge();
    expect(withoutBooks(kind, name)).toEqual(before);
    const reported = bench.events.filter(({ reason }) => reason === "DriftRepaired");
    expect(reported).toHaveLength(1);
    expect(reported[0]?.note).toContain(`${kind} ${name}: ${field}`);
    expect(bench.condition("Ready").status).toBe("True");
    expect(await bench.reconcile()).toBe(0);
  });

  it("that renumbers a port is restored, although an apply alone is refused", async () => {
    const portsOf = () => bench.object("Service", "demo-rpc")?.spec?.["ports"];
    const before = portsOf();
    const port = { name: "rpc", port: 1, targetPort: 1 };
    await edit("Service", "demo-rpc", { spec: { ports: [port] } });
    // The real server merges the ports by their numbers, and finds two of one name.
    bench.fake.admission = ({ kind, metadata }) =>
      kind === "Service" &&
      metadata.name === "demo-rpc" &&
      JSON.stringify(portsOf()).includes(":1,")
        ? 'spec.ports[1].name: Duplicate value: "rpc"'
        : undefined;
    await bench.converge();
    expect(portsOf()).toEqual(before);
    expect(bench.condition("Ready").status).toBe("True");
    expect(await bench.reconcile()).toBe(0);
  });

  it.each([
    ["under the same spec", {}],
    ["and a new spec follows", { expose: { rpc: { annotations: { team: "chain" } } } }],
  ])("that adds a field which the server refuses beside ours is undone, %s", async (_, change) => {
    const specOf = () => bench.object("Service", "demo-rpc")?.spec;
    const before = specOf();
    const spec = { type: "LoadBalancer", loadBalancerSourceRanges: ["10.0.0.0/8"] };
    await edit("Service", "demo-rpc", { spec });
    bench.applyNetwork({ spec: change });
    bench.fake.admission = ({ kind }) =>
      kind === "Service" && specOf()?.["loadBalancerSourceRanges"] !== undefined
        ? "spec.LoadBalancerSourceRanges: may only be used when type is LoadBalancer"
        : undefined;
    await bench.converge();
    expect(specOf()).toEqual(before);
  });

  it("that makes every dry run of a StatefulSet fail is no fault of the spec", async () => {
    const strategyOf = () => bench.object("StatefulSet", "demo-val-1")?.spec?.["updateStrategy"];
    const updateStrategy = { type: "RollingUpdate", rollingUpdate: { partition: 1 } };
    await edit("StatefulSet", "demo-val-1", { spec: { updateStrategy } });
    bench.fake.admission = ({ kind }) =>
      kind === "StatefulSet" && JSON.stringify(strategyOf()).includes("partition")
        ? "spec.updateStrategy.rollingUpdate: only allowed for updateStrategy RollingUpdate"
        : undefined;
    await bench.reconcile();
    expect(bench.condition("Accepted").status).toBe("True");
    await bench.converge();
    expect(strategyOf()).toEqual({ type: "OnDelete" });
  });

  it("is not what a new field of the spec is: that is tried first", async () => {
    bench.fake.admission = ({ kind }) => (kind === "StatefulSet" ? "no selectors" : undefined);
    const template = { scheduling: { nodeSelector: { disk: "fast" } } };
    bench.applyNetwork({ spec: { template, fullNodes: [{ name: "rpc", replicas: 1 }] } });
    await bench.reconcile();
    expect(bench.condition("Accepted").message).toContain("no selectors");
    expect(bench.object("Secret", "demo-rpc-0-keys")).toBeUndefined();
  });

  it("that adds what the operator does not have stays, and costs nothing", async () => {
    const annotations = { "example.com/team": "chain" };
    await edit("Service", "demo-rpc", { metadata: { annotations } });
    await edit("StatefulSet", "demo-val-1", { spec: { minReadySeconds: 5 } });
    expect(await bench.reconcile()).toBe(0);
    expect(bench.object("Service", "demo-rpc")?.metadata.annotations).toMatchObject(annotations);
  });

  it("that someone makes again and again is restored every half minute", async () => {
    let repaired = 0;
    for (let i = 0; i < 10; i++) {
      await edit("Service", "demo-rpc", { spec: { selector: { app: "mine" } } });
      repaired += await bench.reconcile();
    }
    expect(repaired).toBe(1);
    bench.later(30_000);
    expect(await bench.reconcile()).toBe(1);
  });

  it("of the operator's own annotation is reported, and restored at the same pace", async () => {
    let repaired = 0;
    for (let i = 0; i < 5; i++) {
      await edit("Service", "demo-rpc", { metadata: { annotations: null } });
      repaired += await bench.reconcile();
    }
    expect(repaired).toBe(1);
    expect(bench.events.at(-1)?.note).toContain("repaired Service demo-rpc: metadata.annotations");
  });

  it("of the genesis is reported, and restored at the same pace", async () => {
    let repaired = 0;
    for (let i = 0; i < 5; i++) {
      await edit("ConfigMap", "demo-genesis", labels("other"));
      repaired += await bench.reconcile();
    }
    expect(repaired).toBe(1);
    expect(bench.events.at(-1)?.note).toContain(
      "repaired ConfigMap demo-genesis: metadata.labels.timecoin.dev/network was changed by",
    );
  });

  it("whose repair is refused is reported until it is taken, without a turn between the tries", async () => {
    await edit("Service", "demo-rpc", { metadata: { labels: { "timecoin.dev/network": "x" } } });
    bench.fake.admission = ({ kind }) => (kind === "Service" ? "not on a Sunday" : undefined);
    for (let i = 0; i < 5; i++) {
      await bench.reconcile();
      await bench.pauses.advance(1_000);
      expect(bench.condition("Accepted").message).toContain("not on a Sunday");
    }
    bench.fake.admission = () => undefined;
    await bench.pauses.advance(240_000);
    await bench.converge();
    expect(bench.condition("Ready").status).toBe("True");
  });
});

describe("a child that is deleted", () => {
  it.each<[Kind, string]>([
    ["StatefulSet", "demo-val-1"],
    ["Service", "demo-rpc"],
    ["Service", "demo-p2p"],
    ["PodDisruptionBudget", "demo-validators"],
    ["NetworkPolicy", "demo-node"],
    ["ServiceAccount", "demo-node"],
    ["TimeCoinNode", "demo-val-1"],
    ["ConfigMap", "demo-genesis"],
  ])("%s %s is recreated as it was, and no pod is stopped", async (kind, name) => {
    const before = withoutBooks(kind, name);
    bench.remove(kind, name);
    await bench.converge();
    expect(withoutBooks(kind, name)).toEqual(before);
    expect(bench.cluster.evicted).toEqual([]);
    expect(bench.condition("Ready").status).toBe("True");
    const reported = bench.events.filter(({ reason }) => /Recreated|GenesisRestored/.test(reason));
    expect(reported.map(({ note }) => note)).toEqual([expect.stringContaining(`${kind} ${name}`)]);
  });

  it("by the operator, or with an earlier network, gets no Event when it is recreated", async () => {
    for (const replicas of [1, 0, 1]) {
      bench.applyNetwork({ spec: { fullNodes: [{ name: "rpc", replicas }] } });
      await bench.converge();
    }
    const { uid = "" } = bench.object("TimeCoinNetwork", "demo")?.metadata ?? {};
    bench.reapplyNetwork();
    await bench.collect(uid);
    await bench.converge();
    expect(bench.events.map(({ reason }) => reason)).not.toContain("Recreated");
  });
});

describe("a status that someone else writes", () => {
  it("loses an expiry that the spec does not have in the next reconcile", async () => {
    const ref = { kind: KINDS.TimeCoinNetwork, namespace: NAMESPACE, name: "demo" };
    const status = { expiresAt: "2030-01-01T00:00:00Z" };
    await clientOf(bench.fake).mergePatchStatus(ref, { status });
    await bench.reconcile();
    expect(bench.object("TimeCoinNetwork", "demo")?.status).not.toHaveProperty("expiresAt");
  });
});

describe("the field manager", () => {
  it("takes a child over from a former name, and what only that had goes", async () => {
    const before = withoutBooks("StatefulSet", "demo-val-1");
    const { labels = {}, annotations = {} } = before;
    const metadata = { name: "demo-val-1", namespace: NAMESPACE, labels, annotations };
    const spec = { ...bench.object("StatefulSet", metadata.name)?.spec, minReadySeconds: 5 };
    bench.remove("StatefulSet", metadata.name);
    const old = { apiVersion: "apps/v1", kind: "StatefulSet", metadata, spec };
    await clientOf(bench.fake).apply(KINDS.StatefulSet, old, {
      fieldManager: "timecoin-operator-old",
      force: false,
    });
    await bench.converge();
    expect(withoutBooks("StatefulSet", metadata.name)).toEqual(before);
    expect(bench.cluster.evicted).toEqual([]);
  });

  it.each([
    ["TimeCoinNetwork", "demo", { expiresAt: "2030-01-01T00:00:00Z" }],
    ["TimeCoinNode", "demo-val-1", { podUID: "gone" }],
  ] as const)("takes the status of a %s over from a former name", async (kind, name, stale) => {
    bench.applyNetwork({ spec: { suspend: true } });
    await bench.converge();
    const status = { ...stale, observedGeneration: 0 };
    const metadata = { name, namespace: NAMESPACE };
    const old = { apiVersion: "timecoin.dev/v1alpha1", kind, metadata, status };
    const options = { fieldManager: "timecoin-operator-old", force: true };
    await clientOf(bench.fake).applyStatus(KINDS[kind], old, options);
    await bench.converge();
    expect(bench.object(kind, name)?.status).toHaveProperty("conditions");
    expect(bench.object(kind, name)?.status).not.toMatchObject(stale);
    expect(JSON.stringify(bench.object(kind, name))).not.toContain(options.fieldManager);
  });
});
