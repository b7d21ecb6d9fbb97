import { afterEach, beforeEach, expect, it } from "vitest";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { KINDS } from "../../kube/kinds.ts";

let bench: OperatorBench;
beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.cluster.schedule = (pod) => `under-${pod}`;
});
afterEach(() => bench.close());

/** Labels the workers of val-0, val-1 and so on. */
function placeIn(...zones: readonly string[]): void {
  for (const [i, zone] of zones.entries()) {
    const labels = { "topology.kubernetes.io/zone": zone };
    const metadata = { name: `under-demo-val-${i}-0`, uid: `worker-${i}`, labels };
    const object = { apiVersion: "v1", kind: "Node", metadata };
    bench.fake.table.put({ kind: KINDS.Node, object, ownership: new Map() });
  }
}

async function anHourLater(): Promise<void> {
  bench.later(3_600_000);
  await bench.converge();
}

it("reports a zone with a third of the validators, also while its workers cannot be read", async () => {
  placeIn("a", "b", "c", "b");
  bench.applyNetwork();
  await bench.converge();
  const crowded = {
    status: "False",
    reason: "DomainTooLarge",
    message: expect.stringContaining("zone b runs 2 of 4 validators"),
  };
  expect(bench.condition("FaultTolerant")).toMatchObject(crowded);
  expect(bench.fake.seen.filter(({ url }) => url.includes("/nodes/"))).toHaveLength(4);
  placeIn("a", "b", "c", "d");
  bench.forbid("get", /\/nodes\//);
  await anHourLater();
  expect(bench.condition("FaultTolerant")).toMatchObject(crowded);
  expect(bench.condition("Ready").status).toBe("True");
  bench.fake.faults.clear();
  await anHourLater();
  expect(bench.condition("FaultTolerant").reason).toBe("ReserveHeld");
});
