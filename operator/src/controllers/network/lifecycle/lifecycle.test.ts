import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  await apply({});
});
afterEach(() => bench.close());

async function apply(spec: Partial<NetworkSpecInput>): Promise<void> {
  bench.applyNetwork({ spec });
  await bench.converge();
}

const status = () => bench.object("TimeCoinNetwork", "demo")?.status;
const reasons = () =>
  ["Ready", "Quorate", "Progressing"].map((type) => bench.condition(type).reason);
const image = { repository: "registry.example/timed", tag: "2" };

describe("spec.suspend", () => {
  it("stops all, says so, and starts them again on their claims", async () => {
    const claim = bench.object("PersistentVolumeClaim", "demo-val-0-data");
    await apply({ suspend: true });
    expect(bench.names("Pod")).toEqual([]);
    expect(reasons()).toEqual(["Suspended", "Suspended", "Suspended"]);
    expect(status()).toMatchObject({ quorum: { signing: 0, allowedDisruptions: 0 } });
    bench.applyNetwork();
    await bench.reconcile();
    expect(bench.condition("Ready")).toMatchObject({ status: "False", reason: "Resuming" });
    await bench.converge();
    expect(reasons()).toEqual(["Ready", "CommitsFresh", "Complete"]);
    expect(bench.object("PersistentVolumeClaim", "demo-val-0-data")).toEqual(claim);
  });

  it("stops nobody while a claim would go with its pod", async () => {
    bench.markDeleted("PersistentVolumeClaim", "demo-val-1-data");
    await apply({ suspend: true });
    expect(bench.cluster.evicted).toEqual([]);
    expect(bench.condition("DisruptionBlocked").reason).toBe("DataAtRisk");
  });

  it("spares the pod with the last copy of a key that has only just been deleted", async () => {
    bench.remove("Secret", "demo-val-1-keys");
    await apply({ suspend: true });
    expect(bench.names("Pod")).toContain("demo-val-1-0");
  });

  it("lasts until a promoted image is checked, also if it is ended at once", async () => {
    await apply({ suspend: true });
    await apply({ image, upgrade: { promoted: "registry.example/timed:2" } });
    expect(status()).toMatchObject({ version: { current: "2" } });
    expect(bench.cluster.evicted).toHaveLength(4);
    expect(reasons()).toEqual(["Ready", "CommitsFresh", "Complete"]);
  });

  it.each([
    ["registry.example/timed:2", "2"],
    ["other.example/timed:2", "1.4.0"],
    [undefined, "1.4.0"],
  ])("with a new image and the promoted image %s starts all with %s", async (promoted, current) => {
    await apply({ suspend: true, image, upgrade: { promoted } });
    await apply({ image, upgrade: { promoted, hold: true, canary: 0 } });
    expect(status()).toMatchObject({ version: { current } });
    expect(bench.cluster.evicted).toHaveLength(4);
  });
});

describe("a fence", () => {
  const fenced = (...names: string[]) => ({
    validators: { replicas: 4, members: names.map((name) => ({ name, state: "Stop" as const })) },
  });

  it("stops one of four and not a second, and is lifted", async () => {
    await apply(fenced("val-2", "val-9"));
    expect(reasons()).toEqual(["Ready", "CommitsFresh", "Complete"]);
    expect(bench.condition("Progressing").message).toContain(
      "val-2 is fenced; val-9 is not a member",
    );
    expect(status()).toMatchObject({ quorum: { margin: 0 }, version: { current: "1.4.0" } });
    await apply(fenced("val-2", "val-0"));
    expect(bench.cluster.evicted).toEqual(["demo-val-2-0"]);
    expect(bench.condition("Progressing").status).toBe("True");
    await apply(fenced());
    expect(status()).toMatchObject({ quorum: { margin: 1 } });
  });
});

it("spec.paused writes nothing but the status, which stays true", async () => {
  await apply({ paused: true, logLevel: "debug" });
  bench.remove("Service", "demo-rpc");
  bench.cluster.halt("demo-val-0-0");
  bench.cluster.halt("demo-val-1-0");
  await bench.converge();
  expect(bench.object("Service", "demo-rpc")).toBeUndefined();
  expect(bench.cluster.evicted).toEqual([]);
  expect(bench.condition("DisruptionBlocked").reason).toBe("Paused");
  expect(status()).toMatchObject({ validators: { ready: 2 }, disruptions: [] });
  await apply({});
  expect(bench.object("Service", "demo-rpc")).toBeDefined();
});

it("spec.ttl deletes the network when it is over, and not during a pause", async () => {
  const nowMs = Date.now();
  bench.change("TimeCoinNetwork", "demo", (network) => ({
    ...network,
    metadata: { ...network.metadata, creationTimestamp: rfc3339(nowMs - 7_200_000) },
  }));
  await apply({ ttl: "3h" });
  expect(status()).toMatchObject({ expiresAt: rfc3339(nowMs + 3_600_000) });
  await apply({ ttl: "1h", paused: true });
  expect(bench.names("TimeCoinNetwork")).toEqual(["demo"]);
  await apply({ ttl: "1h" });
  expect(bench.names("TimeCoinNetwork")).toEqual([]);
});

it("status.endpoints names the Service and the Ingress", async () => {
  await apply({ expose: { rpc: { ingress: { host: "rpc.example.org", tlsSecretName: "tls" } } } });
  const endpoints = { rpc: "http://demo-rpc.chain.svc:24101", ingress: "https://rpc.example.org" };
  expect(status()).toMatchObject({ endpoints });
});

it("spec.ttl waits while a pod has the last copy of a key", async () => {
  bench.makeOld();
  bench.remove("Secret", "demo-val-1-keys");
  await apply({ ttl: "1h" });
  bench.later(5_000);
  await bench.converge();
  expect(bench.condition("DisruptionBlocked").reason).toBe("DataAtRisk");
});
