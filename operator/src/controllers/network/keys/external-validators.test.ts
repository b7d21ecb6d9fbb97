// A chain that has validators outside of the network: they count, and nothing is done to them.

import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { entryOf, importAs, isFirstStart, seedsOf } from "../../../../test/key-holder.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { sha256Of } from "../../../observe/keys/genesis-reader.ts";

const CHAIN = { id: "demo-1", profile: "Testnet" } as const;
const PEER = `${"ab".repeat(20)}@seed.example.:24100`;
const RESTART = { restartedAt: "2026-12-26T10:00:00Z" };
const GENESIS = JSON.stringify({
  chainId: CHAIN.id,
  profile: CHAIN.profile,
  nonce: "11".repeat(32),
  timeMs: 1,
  validators: [0, 1, 2, 3].map(entryOf),
  allocations: [],
});
let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

function outside(signs: boolean, ...numbers: readonly number[]): void {
  for (const number of numbers) bench.cluster.outsiders.set(entryOf(number).publicKey, signs);
}

const quorum = () => bench.object("TimeCoinNetwork", "demo")?.status?.["quorum"];
const minAvailable = () =>
  bench.object("PodDisruptionBudget", "demo-validators")?.spec?.["minAvailable"];
const configOf = (member: string) =>
  bench.object("Pod", `demo-${member}-0`)?.metadata.annotations?.["timecoin.dev/config"];

describe("a genesis from elsewhere", () => {
  const from = { configMapRef: { name: "given" }, sha256: sha256Of(GENESIS) };
  const validators = { keys: { source: "Import" }, membership: { mode: "Manual" } } as const;

  function apply(changes: Partial<NetworkSpecInput> = {}, replicas = 1): void {
    const chain = { ...CHAIN, genesis: { from } };
    const own = { validators: { ...validators, replicas }, externalPeers: [PEER] };
    bench.applyNetwork({ spec: { chain, ...own, ...changes } });
  }

  const give = (text = GENESIS) =>
    bench.createForeign("ConfigMap", {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "given", namespace: "chain" },
      data: { "genesis.json": text },
    });

  async function join(numbers: readonly number[]): Promise<void> {
    await give();
    apply({}, numbers.length);
    for (const [i, number] of numbers.entries()) await importAs(bench, `val-${i}`, seedsOf(number));
    await bench.turns(12);
  }

  it("is refused while it is missing or does not fit, and the spec can still be corrected", async () => {
    const refusal = async () => {
      await bench.converge();
      expect(bench.object("TimeCoinNetwork", "demo")?.status?.["chain"]).toBeUndefined();
      return bench.condition("Accepted").message;
    };
    apply();
    await importAs(bench, "val-0", { ...seedsOf(3), nodeSeed: seedsOf(9).nodeSeed });
    expect(await refusal()).toContain("kubectl create configmap given");
    await give();
    apply({ chain: { ...CHAIN, genesis: { from: { ...from, sha256: "0".repeat(64) } } } });
    expect(await refusal()).toContain("another SHA-256");
    apply({ chain: { ...CHAIN, id: "other", genesis: { from } } });
    expect(await refusal()).toContain("has the id demo-1");
    apply();
    expect(await refusal()).toContain("the genesis names node");
  });

  it("is copied without its byte order mark, and still matches its SHA-256", async () => {
    const marked = `\uFEFF${GENESIS}`;
    outside(true, 0, 1, 2);
    await give(marked);
    apply({ chain: { ...CHAIN, genesis: { from: { ...from, sha256: sha256Of(marked) } } } });
    await importAs(bench, "val-0", seedsOf(3));
    await bench.turns(12);
    expect(bench.object("ConfigMap", "demo-genesis")?.data?.["genesis.json"]).toBe(GENESIS);
    expect(bench.condition("Ready").status).toBe("True");
  });

  it("runs one of its validators, which has a past and counts the others", async () => {
    outside(true, 0, 1, 2);
    await join([3]);
    expect(bench.condition("Ready").status).toBe("True");
    expect(bench.names("StatefulSet")).toEqual(["demo-val-0"]);
    expect(bench.names("Secret")).toEqual(["demo-val-0-keys"]);
    expect(isFirstStart(bench, "val-0")).toBe(false);
    expect(configOf("val-0")).toContain(PEER);
    expect(configOf("val-0")).not.toContain("outside");
    expect(quorum()).toMatchObject({ total: 4, needed: 3, signing: 4 });
    expect(minAvailable()).toBe(0);
    bench.remove("ConfigMap", "given");
    bench.restart();
    for (let i = 0; i < 3; i++) expect(await bench.reconcile()).toBe(0);
  });

  it("does not return to a key that a rotation has retired", async () => {
    outside(true, 0, 1, 2);
    apply();
    await importAs(bench, "val-0", { ...seedsOf(3), validatorSeed: seedsOf(8).validatorSeed });
    await importAs(bench, "val-9", seedsOf(3));
    const { data = {} } = bench.object("Secret", "demo-val-9-keys") ?? {};
    const metadata = { name: "demo-val-0-keys-2", namespace: "chain" };
    await bench.createForeign("Secret", { apiVersion: "v1", kind: "Secret", metadata, data });
    await give();
    await bench.turns(12);
    expect(JSON.stringify(bench.object("Pod", "demo-val-0-0")?.spec)).toContain(metadata.name);
    expect(quorum()).toMatchObject({ total: 4, signing: 4 });
  });

  it.each([true, false])(
    "goes back from a prepared key of which the chain never heard; all others sign: %s",
    async (signs) => {
      outside(true, 0, 1, 2);
      apply();
      await importAs(bench, "val-0", seedsOf(3));
      await importAs(bench, "val-9", { ...seedsOf(3), validatorSeed: seedsOf(8).validatorSeed });
      const { data = {} } = bench.object("Secret", "demo-val-9-keys") ?? {};
      const metadata = { name: "demo-val-0-keys-2", namespace: "chain" };
      await bench.createForeign("Secret", { apiVersion: "v1", kind: "Secret", metadata, data });
      const mounts = () => JSON.stringify(bench.object("Pod", "demo-val-0-0")?.spec);
      // A node that is behind may not have the block with the change yet.
      bench.cluster.behind.set("demo-val-0-0", 0);
      await give();
      await bench.turns(12);
      expect(mounts()).toContain(metadata.name);
      outside(signs, 2);
      bench.cluster.behind.clear();
      await bench.turns(16);
      expect(mounts()).toContain('"demo-val-0-keys"');
      expect(quorum()).toMatchObject({ total: 4, signing: signs ? 4 : 3 });
    },
  );

  it("refuses two validators with one node key before it copies anything", async () => {
    await give();
    apply({}, 2);
    await importAs(bench, "val-0", seedsOf(7));
    await importAs(bench, "val-1", { ...seedsOf(8), nodeSeed: seedsOf(7).nodeSeed });
    await bench.turns(6);
    expect(bench.condition("Accepted").message).toContain("the same node key");
    expect(bench.names("ConfigMap")).toEqual(["given"]);
  });

  it("stops its validator only while all others sign", async () => {
    outside(true, 0, 1);
    outside(false, 2);
    await join([3]);
    apply(RESTART);
    await bench.turns(10);
    expect([bench.cluster.evicted, minAvailable()]).toEqual([[], 1]);
    outside(true, 2);
    await bench.settle();
    expect(bench.cluster.evicted).toEqual(["demo-val-0-0"]);
  });

  it("does not go by an old word that the others sign", async () => {
    outside(true, 0, 1, 2);
    await join([3]);
    apply({ fullNodes: [{ name: "rpc", replicas: 1 }] });
    await bench.settle();
    bench.cluster.mute.add("demo-rpc-0-0");
    outside(false, 2);
    bench.elapse(3_000);
    await bench.turns(2);
    bench.change("Pod", "demo-val-0-0", (pod) => {
      const annotations = { ...pod.metadata.annotations, "timecoin.dev/template": "old" };
      return { ...pod, metadata: { ...pod.metadata, annotations } };
    });
    await bench.turns(6);
    expect(bench.cluster.evicted).toEqual([]);
  });

  it("does not open its budget on an old word that the others sign", async () => {
    outside(true, 0, 1, 2);
    await join([3]);
    apply({ fullNodes: [{ name: "rpc", replicas: 1 }] });
    await bench.settle();
    expect(minAvailable()).toBe(0);
    bench.cluster.mute.add("demo-rpc-0-0");
    outside(false, 2);
    bench.elapse(16_000);
    await bench.turns(3);
    expect([bench.condition("Quorate").status, minAvailable()]).toEqual(["True", 1]);
  });

  it("gives other peers to a validator that has never reached the chain", async () => {
    outside(false, 0, 1, 2);
    await join([3]);
    expect(bench.condition("Quorate").message).toContain("check spec.externalPeers");
    apply({ externalPeers: [PEER.replace("seed", "right")] });
    await bench.turns(8);
    expect(configOf("val-0")).toContain("right.example");
  });

  it("leaves the requests of validators to a person", async () => {
    outside(true, 0, 1, 2, 3);
    await join([7]);
    expect(bench.condition("Quorate").status).toBe("True");
    expect(bench.condition("ScaleRefused")).toMatchObject({
      reason: "AwaitingRegistration",
      message: expect.stringContaining("time-cli validator register"),
    });
    expect(bench.cluster.chainOf("demo")?.requests).toEqual([]);
  });

  it("keeps its last validator until another one is there", async () => {
    outside(true, 0, 1, 2, 3);
    await join([7]);
    bench.remove("Secret", "demo-val-0-keys");
    bench.later(60_000);
    await bench.turns(4);
    expect(bench.names("StatefulSet")).toEqual(["demo-val-0"]);
    await importAs(bench, "val-1", seedsOf(3));
    await bench.pauses.advance(60_000);
    await bench.settle();
    expect(bench.names("StatefulSet")).toEqual(["demo-val-1"]);
  });
});

describe("a new genesis with an external validator", () => {
  const apply = (externalValidators: readonly ReturnType<typeof entryOf>[], more: object = {}) =>
    bench.applyNetwork({
      spec: {
        chain: { ...CHAIN, genesis: { create: { externalValidators: [...externalValidators] } } },
        rules: { version: 1 },
        validators: { replicas: 3, ...more },
      },
    });

  it.each([
    [{ possession: entryOf(1).possession }, "externalValidators[0].possession"],
    [{ name: "val-1" }, "has the name or the key of member val-1"],
  ])("is refused before anything is made: %#", async (change, text) => {
    apply([{ ...entryOf(0), ...change }]);
    await bench.converge();
    expect(bench.condition("Accepted").message).toContain(text);
    expect(bench.names("Secret")).toEqual([]);
  });

  it("counts it, and lets it move in without a request to the chain", async () => {
    outside(true, 0);
    apply([entryOf(0)]);
    await bench.converge();
    expect(quorum()).toMatchObject({ total: 4, signing: 4 });
    expect(bench.events.filter(({ reason }) => reason === "OwnerMissing")).toMatchObject([
      { type: "Warning", note: expect.stringContaining(`(${entryOf(0).name})`) },
    ]);
    expect([bench.names("StatefulSet").length, isFirstStart(bench, "val-0")]).toEqual([3, true]);
    outside(false, 0);
    apply([entryOf(0)], { replicas: 4, keys: { source: "Import" } });
    await importAs(bench, "val-3", seedsOf(0));
    await bench.settle();
    expect(bench.condition("Ready").status).toBe("True");
    expect(quorum()).toMatchObject({ total: 4 });
    await bench.converge();
    expect(bench.object("TimeCoinNode", "demo-val-3")?.status?.["conditions"]).toContainEqual(
      expect.objectContaining({ type: "Signing", status: "True" }),
    );
    expect(isFirstStart(bench, "val-3")).toBe(false);
    expect([bench.cluster.chainOf("demo")?.requests, bench.cluster.evicted]).toEqual([[], []]);
  });
});
