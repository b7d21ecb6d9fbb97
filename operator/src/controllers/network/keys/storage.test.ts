import { afterEach, beforeEach, expect, it } from "vitest";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

const storage = (size: string): Partial<NetworkSpecInput> => ({ template: { storage: { size } } });

const sizeOf = (claim: string) => {
  const spec = bench.object("PersistentVolumeClaim", claim)?.spec;
  return (spec as { resources: { requests: { storage: string } } }).resources.requests.storage;
};

it("a larger size grows every claim and restarts nobody", async () => {
  bench.applyNetwork({ spec: storage("1Gi") });
  await bench.converge();
  bench.applyNetwork({ spec: storage("2Gi") });
  await bench.converge();
  expect([0, 1, 2, 3].map((number) => sizeOf(`demo-val-${number}-data`))).toEqual(
    Array(4).fill("2Gi"),
  );
  expect(bench.cluster.evicted).toEqual([]);
  expect(bench.condition("Ready").status).toBe("True");
});

it("a group's own size is that of its claims, and the others keep theirs", async () => {
  const fullNodes = [{ name: "archive", replicas: 1, template: { storage: { size: "1Ti" } } }];
  bench.applyNetwork({ spec: { ...storage("1Gi"), fullNodes } });
  await bench.converge();
  expect(sizeOf("demo-archive-0-data")).toBe("1Ti");
  expect(sizeOf("demo-val-0-data")).toBe("1Gi");
});
