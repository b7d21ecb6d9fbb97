// Claims and a genesis that belong to another chain than the network's: they are reported, and none is lost.

import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { NetworkFields } from "../../../../test/facts-fixture.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { objectIn } from "../../../observe/object-facts.ts";

const WITH_FULL_NODE = { spec: { fullNodes: [{ name: "rpc", replicas: 1 }] } };
let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.applyNetwork(WITH_FULL_NODE);
  await bench.converge();
});
afterEach(() => bench.close());

const networkUid = () => bench.object("TimeCoinNetwork", "demo")?.metadata.uid ?? "";
const genesisText = () => bench.object("ConfigMap", "demo-genesis")?.data?.["genesis.json"] ?? "";
const toldHash = () =>
  objectIn(bench.object("TimeCoinNetwork", "demo")?.status, "chain")["genesisHash"];
const claims = () => bench.names("PersistentVolumeClaim");

/** Deletes the network, then the claims that are named, and applies it again. Without claims it asks for a new chain. */
async function applyAnew(fields: NetworkFields, without: readonly string[] = []): Promise<void> {
  const uid = networkUid();
  bench.remove("TimeCoinNetwork", "demo");
  await bench.collect(uid);
  for (const claim of without) bench.remove("PersistentVolumeClaim", claim);
  bench.applyNetwork();
  bench.reapplyNetwork(fields);
  if (claims().length === 0) bench.askToBeginAgain();
  await bench.converge();
}

describe("a network that is applied by mistake over retained claims", () => {
  const template = { storage: { deletionPolicy: "Delete" } } as const;
  const mistake = { spec: { chain: { id: "other-1", profile: "Testnet" }, template } } as const;

  it.each([
    ["is of another chain", false],
    ["is lost", true],
  ])("takes none of them along when it is deleted, if their genesis %s", async (_, isLost) => {
    const before = claims();
    if (isLost) bench.remove("ConfigMap", "demo-genesis");
    if (isLost) bench.restart();
    await applyAnew(mistake);
    expect(bench.condition("Accepted").reason).toBe("GenesisMismatch");
    await applyAnew(mistake);
    expect(claims()).toEqual(before);
  });
});

it("a network that is applied again and does not run keeps its genesis while its claims move", async () => {
  const genesis = genesisText();
  await applyAnew({ spec: { suspend: true } });
  for (const claim of claims()) bench.remove("PersistentVolumeClaim", claim);
  await bench.converge();
  expect(bench.condition("Accepted").reason).toBe("StateLost");
  expect(genesisText()).toBe(genesis);
});

describe("a chain that is begun again with the same keys", () => {
  it("does not take the genesis of the one before, and keeps its own", async () => {
    const data = { "genesis.json": genesisText() };
    await applyAnew(WITH_FULL_NODE, claims());
    const [own, hash] = [genesisText(), toldHash()];
    bench.remove("ConfigMap", "demo-genesis");
    const metadata = { name: "demo-genesis", namespace: "chain" };
    await bench.createForeign("ConfigMap", { apiVersion: "v1", kind: "ConfigMap", metadata, data });
    await bench.converge();
    expect(bench.condition("Accepted").message).toContain("restore the genesis of the claims");
    expect(bench.condition("DisruptionBlocked").reason).toBe("DataAtRisk");
    expect(toldHash()).toBe(hash);
    bench.remove("ConfigMap", "demo-genesis");
    await bench.converge();
    expect(genesisText()).toBe(own);
    expect(bench.condition("Ready").status).toBe("True");
  });

  it("names a full node whose old claim someone has restored", async () => {
    const annotations = { "timecoin.dev/signs-for": String(toldHash()) };
    await applyAnew(WITH_FULL_NODE, claims());
    // Such a node refuses to start.
    bench.cluster.mute.add("demo-rpc-0-0");
    bench.remove("Pod", "demo-rpc-0-0");
    await bench.patchForeign("PersistentVolumeClaim", "demo-rpc-0-data", {
      metadata: { annotations },
    });
    await bench.converge();
    expect(bench.condition("Accepted").message).toContain("the claim of rpc-0 holds the data");
    bench.remove("PersistentVolumeClaim", "demo-rpc-0-data");
    bench.remove("Pod", "demo-rpc-0-0");
    bench.cluster.mute.clear();
    await bench.converge();
    expect(bench.condition("Ready").status).toBe("True");
  });
});

describe("a network that is applied again keeps its genesis for the last claim with its data", () => {
  async function keepsGenesisFor(last: string, fields: NetworkFields): Promise<void> {
    const genesis = genesisText();
    await applyAnew(
      fields,
      claims().filter((claim) => claim !== last),
    );
    expect(genesisText()).toBe(genesis);
    expect(bench.condition("Accepted").reason).toBe("StateLost");
    const before = claims();
    bench.remove("ConfigMap", "demo-genesis");
    bench.restart();
    await bench.converge();
    expect(bench.condition("Accepted").reason).toBe("GenesisMismatch");
    expect([genesisText(), claims()]).toEqual(["", before]);
    // The way out that the condition names.
    await applyAnew(fields, claims());
    expect(genesisText()).not.toBe(genesis);
    expect(bench.condition("Ready").status).toBe("True");
  }

  it("of a full node", () => keepsGenesisFor("demo-rpc-0-data", WITH_FULL_NODE));

  it("of a full node that the spec no longer names, under the policy Delete", async () => {
    const template = { storage: { deletionPolicy: "Delete" } } as const;
    await applyAnew(
      { spec: { template } },
      claims().filter((claim) => claim !== "demo-rpc-0-data"),
    );
    expect(claims()).toEqual(["demo-rpc-0-data"]);
    bench.remove("ConfigMap", "demo-genesis");
    await bench.converge();
    expect([genesisText(), claims()]).toEqual(["", ["demo-rpc-0-data"]]);
  });

  it.each([
    ["names", WITH_FULL_NODE, "StateLost"],
    ["does not name", {}, "Refused"],
  ])(
    "of a full node that the spec %s, if that claim has lost its labels",
    async (_, fields, reason) => {
      const [genesis, uid] = [genesisText(), networkUid()];
      bench.remove("TimeCoinNetwork", "demo");
      await bench.collect(uid);
      for (const claim of claims().filter((name) => name !== "demo-rpc-0-data"))
        bench.remove("PersistentVolumeClaim", claim);
      await bench.patchForeign("PersistentVolumeClaim", "demo-rpc-0-data", {
        metadata: { labels: null },
      });
      bench.applyNetwork(fields);
      bench.askToBeginAgain();
      await bench.converge();
      expect(genesisText()).toBe(genesis);
      expect(bench.condition("Accepted").reason).toBe(reason);
    },
  );

  it("of all members, without labels, and goes on once they have those that it names", async () => {
    const [genesis, uid] = [genesisText(), networkUid()];
    const label = async (labels: Record<string, string> | null) => {
      for (const claim of claims())
        await bench.patchForeign("PersistentVolumeClaim", claim, { metadata: { labels } });
    };
    bench.remove("TimeCoinNetwork", "demo");
    await bench.collect(uid);
    await label(null);
    bench.applyNetwork();
    await bench.converge();
    const named = bench.condition("Accepted").message.matchAll(/(\S+)=(\S+)/g);
    await label(Object.fromEntries([...named].map(([, name = "", value = ""]) => [name, value])));
    await bench.converge();
    expect([genesisText(), bench.condition("Ready").status]).toEqual([genesis, "True"]);
  });

  it("of another network, and does not advise taking that claim", async () => {
    const genesis = genesisText();
    await bench.patchForeign("PersistentVolumeClaim", "demo-rpc-0-data", {
      metadata: { labels: { "timecoin.dev/network": "moved" } },
    });
    const uid = networkUid();
    bench.remove("TimeCoinNetwork", "demo");
    await bench.collect(uid);
    for (const claim of claims().filter((name) => name !== "demo-rpc-0-data"))
      bench.remove("PersistentVolumeClaim", claim);
    bench.applyNetwork();
    bench.askToBeginAgain();
    await bench.converge();
    expect(genesisText()).toBe(genesis);
    expect(bench.condition("Accepted").message).toContain("belongs to network moved");
  });

  it("of a validator that has left", async () => {
    const five = { spec: { validators: { replicas: 5 } } };
    await applyAnew(five, claims());
    bench.applyNetwork();
    await bench.settle();
    expect(bench.names("StatefulSet")).not.toContain("demo-val-4");
    await keepsGenesisFor("demo-val-4-data", five);
  });
});
