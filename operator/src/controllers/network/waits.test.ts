// Where the operator waits for Kubernetes, a condition says for what.
import { afterEach, beforeEach, expect, it } from "vitest";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import type { KINDS } from "../../kube/kinds.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.applyNetwork();
});
afterEach(() => bench.close());

function holdForLong(kind: keyof typeof KINDS, name: string): void {
  bench.markDeleted(kind, name);
  bench.change(kind, name, (object) => ({
    ...object,
    metadata: { ...object.metadata, deletionTimestamp: rfc3339(0) },
  }));
}

it.each([
  ["Service", "demo-rpc"],
  ["StatefulSet", "demo-val-1"],
] as const)("a %s that a finalizer holds for long is reported", async (kind, name) => {
  await bench.converge();
  bench.markDeleted(kind, name);
  await bench.converge();
  expect(bench.condition("Ready").status).toBe("True");
  holdForLong(kind, name);
  await bench.converge();
  expect(bench.condition("Ready").message).toMatch(`${kind} ${name} is being deleted`);
  expect(bench.condition("Ready").message).toMatch("kubernetes.io/held");
  bench.remove(kind, name);
  await bench.converge();
  expect(bench.condition("Ready").status).toBe("True");
});

it("no pod is evicted whose StatefulSet is being deleted: it would make no other", async () => {
  await bench.converge();
  bench.markDeleted("StatefulSet", "demo-val-1");
  const metadata = { annotations: { "timecoin.dev/config": "rpc: {}" } };
  await bench.patchForeign("Pod", "demo-val-1-0", { metadata });
  await bench.converge();
  expect(bench.cluster.evicted).toEqual([]);
});

it.each([
  ["PersistentVolumeClaim", "demo-val-1-data"],
  ["Secret", "demo-val-1-keys"],
] as const)("a %s that is being deleted before the genesis is named", async (kind, name) => {
  await bench.reconcile();
  holdForLong(kind, name);
  bench.later(5_000);
  await bench.converge();
  expect(bench.condition("Accepted").message).toMatch(`${kind} ${name} is being deleted`);
  bench.remove(kind, name);
  bench.later(5_000);
  await bench.converge();
  expect(bench.condition("Ready").status).toBe("True");
});

it("a rollout that waits for the controller of StatefulSets says so", async () => {
  await bench.converge();
  bench.applyNetwork({ spec: { logLevel: "debug" } });
  for (let i = 0; i < 6; i++) await bench.reconcile();
  bench.elapse(60_000);
  await bench.reconcile();
  expect(bench.condition("DisruptionBlocked").reason).toBe("ControllerBehind");
});
