import { afterEach, beforeEach, expect, it } from "vitest";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";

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

const REFUSED = { status: "False", reason: "Refused" };

it.each([
  ["PersistentVolumeClaim", "20Gi", { template: { storage: { size: "20Gi" } } }],
  ["Ingress", "a.example", { expose: { rpc: { ingress: { host: "a.example" } } } }],
])("a refused %s holds up no repair, rollout or suspension", async (kind, text, spec) => {
  bench.fake.admission = (object) =>
    object.kind === kind && JSON.stringify(object).includes(text) ? "not here" : undefined;
  const claim = ["PersistentVolumeClaim", "demo-val-0-data"] as const;
  await bench.patchForeign(...claim, { metadata: { labels: { "timecoin.dev/role": null } } });
  bench.remove("StatefulSet", "demo-val-1");
  await apply({ ...spec, logLevel: "debug" });
  expect(bench.names("StatefulSet")).toHaveLength(4);
  expect(bench.object(...claim)?.metadata.labels?.["timecoin.dev/role"]).toBe("Validator");
  expect(bench.cluster.evicted).toHaveLength(4);
  expect(bench.condition("Ready").message).toContain("not here");
  await apply({ ...spec, suspend: true });
  expect(bench.names("Pod")).toEqual([]);
});

it.each([
  ["PodDisruptionBudget", "demo-validators"],
  ["ServiceAccount", "demo-node"],
  ["Service", "demo-p2p"],
] as const)("nobody is evicted while %s %s cannot be written", async (kind, name) => {
  bench.fake.admission = (object) => (object.kind === kind ? "not here" : undefined);
  bench.remove(kind, name);
  await apply({ logLevel: "debug" });
  expect(bench.cluster.evicted).toEqual([]);
  expect(bench.condition("Ready")).toMatchObject(REFUSED);
});

it("a Secret that may not be read is reported once, until it may", async () => {
  bench.forbid("get", /secrets/);
  bench.later(5_000);
  const before = bench.writes;
  for (let i = 0; i < 3; i++)
    await expect(bench.reconcile()).rejects.toMatchObject({ status: 403 });
  expect(bench.condition("Ready")).toMatchObject(REFUSED);
  expect(bench.writes - before).toBe(1);
  bench.fake.faults.clear();
  await bench.converge();
  expect(bench.condition("Ready").status).toBe("True");
});

it("a refused deletion at the end of the ttl is reported, and not sent at every reconcile", async () => {
  bench.forbid("delete", /timecoinnetworks/);
  bench.makeOld();
  await apply({ ttl: "1h" });
  expect(bench.condition("Ready")).toMatchObject(REFUSED);
  expect(bench.fake.seen.filter(({ verb }) => verb === "delete")).toHaveLength(1);
});

it("a refused status of a member is reported by the network", async () => {
  bench.forbid("apply", /timecoinnodes.*status/);
  bench.cluster.halt("demo-val-0-0");
  await bench.converge();
  expect(bench.condition("Ready")).toMatchObject(REFUSED);
});

it("nothing is made for a new group whose StorageClass does not exist", async () => {
  const kinds = ["Secret", "PersistentVolumeClaim", "TimeCoinNode", "PodDisruptionBudget"] as const;
  const made = () => kinds.flatMap((kind) => bench.names(kind));
  const before = made();
  const template = { storage: { className: "fsat" } };
  await apply({ fullNodes: [{ name: "rpc", replicas: 1, template }] });
  expect(bench.condition("Accepted").message).toContain("StorageClass fsat does not exist");
  expect(made()).toEqual(before);
  await apply({});
  await apply({ fullNodes: [{ name: "rpc", replicas: 1 }] });
  expect(bench.condition("Ready").status).toBe("True");
});

const EVICTIONS = { verb: "evict", times: Number.POSITIVE_INFINITY } as const;

it("a budget that refuses an eviction for a minute is reported, until it gives way", async () => {
  const details = { causes: [{ reason: "DisruptionBudget" }] };
  bench.fake.faults.inject(EVICTIONS, {
    type: "status",
    status: 429,
    reason: "TooManyRequests",
    details,
  });
  await apply({ logLevel: "debug" });
  expect(bench.condition("DisruptionBlocked").status).toBe("False");
  bench.elapse(60_000);
  await bench.converge();
  expect(bench.condition("DisruptionBlocked")).toMatchObject({
    status: "True",
    reason: "EvictionRefused",
  });
  bench.fake.faults.clear();
  await bench.settle();
  expect(bench.condition("DisruptionBlocked").status).toBe("False");
});

it("a pod under two budgets is reported, and a budget that has nobody to keep still goes", async () => {
  const budgets = bench.names("PodDisruptionBudget");
  const claim = ["PersistentVolumeClaim", "demo-val-3-data"] as const;
  const whole = bench.object(...claim);
  bench.markDeleted(...claim);
  const message =
    "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.";
  bench.fake.faults.inject(EVICTIONS, { type: "status", status: 500, reason: "", message });
  await apply({ logLevel: "debug" });
  expect(bench.condition("Ready").message).toContain(message);
  expect(bench.names("PodDisruptionBudget")).not.toEqual(budgets);
  bench.change(...claim, (object) => whole ?? object);
  await bench.converge();
  expect(bench.names("PodDisruptionBudget")).toEqual(budgets);
});
