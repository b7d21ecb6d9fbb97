// What someone deletes under a living network, and a network that comes back under its name.

import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OperatorBench, OWNED } from "../../../../test/operator-bench.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

const image = (tag: string) => ({
  spec: { image: { repository: "registry.example/timed", tag }, upgrade: { canary: 0 } },
});

async function reconciles(count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    await bench.reconcile();
    bench.cluster.turn();
  }
}

describe("a claim that is being deleted", () => {
  it("is lost to no change of the spec; the others roll", async () => {
    bench.applyNetwork(image("1.4.0"));
    await bench.converge();
    bench.markDeleted("PersistentVolumeClaim", "demo-val-1-data");
    await bench.converge();
    expect(bench.condition("DisruptionBlocked").reason).toBe("DataAtRisk");
    const reported = bench.events.find(({ reason }) => reason === "DataAtRisk");
    expect(reported?.type).toBe("Warning");
    bench.applyNetwork(image("1.5.0"));
    await reconciles(60);
    expect(bench.cluster.evicted.toSorted()).toEqual([
      "demo-val-0-0",
      "demo-val-2-0",
      "demo-val-3-0",
    ]);
  });

  it.each([
    ["val-4", "before", { validators: { replicas: 5 } }],
    ["val-4", "during", { validators: { replicas: 5 } }],
    ["rpc-0", "before", { fullNodes: [{ name: "rpc", replicas: 1 }] }],
    ["rpc-0", "during", { fullNodes: [{ name: "rpc", replicas: 1 }] }],
  ])("keeps %s, if it is deleted %s the scaling", async (member, when, spec) => {
    bench.applyNetwork({ spec });
    await bench.converge();
    const claim = `demo-${member}-data`;
    if (when === "before") bench.markDeleted("PersistentVolumeClaim", claim);
    bench.beforeGet = (name) => {
      if (name === claim) bench.markDeleted("PersistentVolumeClaim", claim);
    };
    bench.applyNetwork();
    await reconciles(20);
    expect(bench.cluster.evicted).toEqual([]);
    expect(bench.condition("DisruptionBlocked").reason).toBe("DataAtRisk");
    bench.beforeGet = () => undefined;
    bench.change("PersistentVolumeClaim", claim, (object) => {
      const { deletionTimestamp: _, ...metadata } = object.metadata;
      return { ...object, metadata };
    });
    await bench.settle();
    expect(bench.names("StatefulSet")).toHaveLength(4);
  });

  it("is seen by the eviction itself if the caches are behind", async () => {
    bench.applyNetwork(image("1.4.0"));
    await bench.converge();
    bench.applyNetwork(image("1.5.0"));
    const status = () => bench.object("TimeCoinNetwork", "demo")?.status?.["disruptions"];
    while (JSON.stringify(status() ?? []) === "[]") await reconciles(1);
    // A pod is read right before its eviction: no cache has heard of the deletion by then.
    bench.beforeGet = (name) => {
      if (name !== "demo-val-0-0") return;
      bench.beforeGet = () => undefined;
      bench.markDeleted("PersistentVolumeClaim", "demo-val-0-data");
    };
    await reconciles(20);
    expect(bench.cluster.evicted).toEqual([]);
  });
});

it("a TimeCoinNode that is being deleted is reported, and its member is not evicted", async () => {
  bench.applyNetwork();
  await bench.converge();
  bench.markDeleted("TimeCoinNode", "demo-val-0");
  bench.applyNetwork({ spec: { logLevel: "debug" } });
  await bench.converge();
  expect(bench.cluster.evicted).toEqual(["demo-val-1-0", "demo-val-2-0", "demo-val-3-0"]);
  expect(bench.condition("DisruptionBlocked").message).toContain("TimeCoinNode demo-val-0");
  expect(bench.events.find(({ reason }) => reason === "DataAtRisk")?.type).toBe("Warning");
});

describe("a genesis", () => {
  const owners = () => bench.object("ConfigMap", "demo-genesis")?.metadata.ownerReferences ?? [];
  const storage = (deletionPolicy: "Retain" | "Delete") => ({
    spec: { template: { storage: { deletionPolicy } } },
  });

  it("is kept with the claims after every change of the policy", async () => {
    const claimOwners = () =>
      bench.object("PersistentVolumeClaim", "demo-val-0-data")?.metadata.ownerReferences ?? [];
    for (const policy of ["Delete", "Retain", "Delete"] as const) {
      bench.applyNetwork(storage(policy));
      await bench.converge();
      const count = policy === "Delete" ? 1 : 0;
      expect([owners().length, claimOwners().length]).toEqual([count, count]);
    }
  });

  it("that is deleted under its chain is restored as it was", async () => {
    bench.applyNetwork();
    await bench.converge();
    const before = bench.object("ConfigMap", "demo-genesis");
    bench.remove("ConfigMap", "demo-genesis");
    await bench.converge();
    const after = bench.object("ConfigMap", "demo-genesis");
    expect(after?.data).toEqual(before?.data);
    expect(after?.metadata.annotations).toEqual(before?.metadata.annotations);
    expect(bench.events.map(({ reason }) => reason)).toContain("GenesisRestored");
    expect(bench.cluster.evicted).toEqual([]);
    expect(bench.condition("Ready").status).toBe("True");
  });

  it("that no living operator has seen is asked for, by its hash; restored by hand it counts", async () => {
    bench.applyNetwork();
    await bench.converge();
    const before = bench.object("ConfigMap", "demo-genesis");
    if (before === undefined) throw new Error("no genesis");
    bench.remove("ConfigMap", "demo-genesis");
    bench.restart();
    await bench.converge();
    expect(bench.condition("Accepted").reason).toBe("GenesisMismatch");
    expect(bench.condition("Accepted").message).toContain(
      before.metadata.annotations?.["timecoin.dev/genesis-hash"],
    );
    expect(bench.names("ConfigMap")).not.toContain("demo-genesis");
    // As `kubectl create configmap --from-file` makes it.
    const metadata = { name: "demo-genesis", namespace: "chain" };
    const data = { "genesis.json": before.data?.["genesis.json"] ?? "" };
    await bench.createForeign("ConfigMap", { apiVersion: "v1", kind: "ConfigMap", metadata, data });
    await bench.converge();
    expect(bench.condition("Ready").status).toBe("True");
    expect(bench.object("ConfigMap", "demo-genesis")?.["immutable"]).toBe(true);
    expect(bench.cluster.evicted).toEqual([]);
  });
});

describe("a network that is deleted and applied again at once", () => {
  it.each([
    ["goes on where all is retained", "Retain", "Retain", true],
    ["starts a new chain with its keys where the claims went with it", "Retain", "Delete", false],
    ["starts a new chain where all went with it", "Delete", "Delete", false],
  ] as const)("%s", async (_, keys, claims, isSameChain) => {
    const spec = {
      validators: { replicas: 4, keys: { deletionPolicy: keys } },
      template: { storage: { deletionPolicy: claims } },
    };
    bench.applyNetwork({ spec });
    await bench.converge();
    const uid = bench.object("TimeCoinNetwork", "demo")?.metadata.uid ?? "";
    const genesis = bench.object("ConfigMap", "demo-genesis")?.data;
    const secrets = bench.names("Secret").map((name) => bench.object("Secret", name)?.metadata.uid);
    bench.reapplyNetwork({ spec });
    await bench.reconcile();
    await bench.collect(uid);
    bench.later(5_000);
    await bench.converge();
    expect(bench.condition("Ready").status).toBe("True");
    const next = bench.object("ConfigMap", "demo-genesis")?.data;
    if (isSameChain) expect(next).toEqual(genesis);
    else expect(next).not.toEqual(genesis);
    const after = bench.names("Secret").map((name) => bench.object("Secret", name)?.metadata.uid);
    if (keys === "Retain") expect(after).toEqual(secrets);
    else expect(after).toHaveLength(5);
  });

  it.each([
    ["profile Testnet", { profile: "Devnet" }],
    ["faultInjection false", { genesis: { create: { faultInjection: true } } }],
    ["emptyBlockInterval 1000ms", { genesis: { create: { emptyBlockInterval: "5s" } } }],
  ] as const)("says that its genesis has %s, and may be corrected", async (text, change) => {
    bench.applyNetwork();
    await bench.converge();
    const { uid = "" } = bench.object("TimeCoinNetwork", "demo")?.metadata ?? {};
    bench.reapplyNetwork({ spec: { chain: { id: "demo-1", profile: "Testnet", ...change } } });
    await bench.collect(uid);
    await bench.converge();
    expect(bench.condition("Accepted").message).toContain(text);
    expect(bench.object("TimeCoinNetwork", "demo")?.status).not.toHaveProperty("chain");
    bench.applyNetwork();
    await bench.converge();
    expect(bench.condition("Ready").status).toBe("True");
  });

  it("goes on where an earlier operator has run it from a genesis that differs", async () => {
    bench.applyNetwork();
    await bench.converge();
    // What that operator left: a status that fixes spec.chain, and names this genesis.
    const genesis = { create: { emptyBlockInterval: "5s" } };
    bench.applyNetwork({ spec: { chain: { id: "demo-1", profile: "Testnet", genesis } } });
    bench.restart();
    await bench.converge();
    expect(bench.condition("Ready").status).toBe("True");
  });

  it("remembers no key of the old one", async () => {
    bench.applyNetwork();
    await bench.converge();
    for (const kind of ["Pod", ...OWNED] as const) {
      for (const name of bench.names(kind)) bench.remove(kind, name);
    }
    bench.reapplyNetwork();
    await bench.converge();
    expect(bench.names("Secret")).toHaveLength(5);
    expect(bench.condition("Ready").status).toBe("True");
  });
});
