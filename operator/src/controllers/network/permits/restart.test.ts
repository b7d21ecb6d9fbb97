import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OperatorBench } from "../../../../test/operator-bench.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.applyNetwork();
  await bench.converge();
});
afterEach(() => bench.close());

const MORNING = "2026-11-22T08:00:00Z";
const NOON = "2026-11-22T12:00:00Z";
const ALL = [0, 1, 2, 3].map((number) => `demo-val-${number}-0`);

const annotationsOf = (pod: string) => bench.object("Pod", pod)?.metadata.annotations;

describe("spec.restartedAt", () => {
  it("restarts every member once for each new value, and nobody when it is taken away", async () => {
    bench.applyNetwork({ spec: { restartedAt: MORNING } });
    await bench.converge();
    expect(bench.cluster.evicted.toSorted()).toEqual(ALL);
    bench.applyNetwork();
    await bench.converge();
    expect(bench.cluster.evicted).toHaveLength(4);
    bench.applyNetwork({ spec: { restartedAt: NOON } });
    await bench.converge();
    expect(bench.cluster.evicted.slice(4).toSorted()).toEqual(ALL);
  });
});

describe("kubectl rollout restart", () => {
  const KUBECTL = "kubectl.kubernetes.io/restartedAt";
  const restart = (member: string, at: string) =>
    bench.patchForeign("StatefulSet", `demo-${member}`, {
      spec: { template: { metadata: { annotations: { [KUBECTL]: at } } } },
    });

  it("of one member restarts that member, once for each time", async () => {
    await restart("val-2", MORNING);
    await bench.converge();
    expect(bench.cluster.evicted).toEqual(["demo-val-2-0"]);
    // What the user asked for is no damage that the operator fixes.
    expect(bench.events.map(({ reason }) => reason)).not.toContain("DriftRepaired");
    expect(annotationsOf("demo-val-2-0")?.[KUBECTL]).toBe(MORNING);
    await restart("val-2", NOON);
    await bench.converge();
    expect(bench.cluster.evicted).toEqual(["demo-val-2-0", "demo-val-2-0"]);
  });

  it("of all members restarts them one after the other", async () => {
    for (const number of [0, 1, 2, 3]) await restart(`val-${number}`, NOON);
    await bench.reconcile();
    expect(bench.cluster.evicted).toEqual([]);
    await bench.converge();
    expect(bench.cluster.evicted.toSorted()).toEqual(ALL);
  });
});
