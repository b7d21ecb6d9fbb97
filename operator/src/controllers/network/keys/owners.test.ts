import { afterEach, beforeEach, expect, it } from "vitest";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  await apply(policy("Delete"));
});
afterEach(() => bench.close());

async function apply(spec: Partial<NetworkSpecInput>): Promise<void> {
  bench.applyNetwork({ spec });
  await bench.converge();
}

const policy = (deletionPolicy: "Retain" | "Delete") => ({
  template: { storage: { deletionPolicy } },
});

const owned = () =>
  (["PersistentVolumeClaim", "ConfigMap"] as const).flatMap((kind) =>
    bench
      .names(kind)
      .filter((name) => bench.object(kind, name)?.metadata.ownerReferences !== undefined),
  );

it("Retain holds if the same change ends the ttl", async () => {
  bench.makeOld();
  await apply({ ...policy("Retain"), ttl: "1h" });
  expect([bench.names("TimeCoinNetwork"), owned()]).toEqual([[], []]);
});

it("a network does not expire while it owns what is to be retained", async () => {
  bench.makeOld();
  bench.forbid("patch", /configmaps/);
  await apply({ ...policy("Retain"), ttl: "1h" });
  expect(bench.condition("Accepted").reason).toBe("Refused");
});

it("a change of the policy holds during a pause", async () => {
  await apply({ ...policy("Retain"), paused: true });
  expect(owned()).toEqual([]);
  await apply({ ...policy("Delete"), paused: true });
  expect(owned()).toHaveLength(5);
});

it("Retain holds for a claim whose apply is refused", async () => {
  bench.forbid("apply", /persistentvolumeclaims/);
  await apply(policy("Retain"));
  expect(owned()).toEqual([]);
});
