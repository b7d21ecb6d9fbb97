import { expect, it, onTestFinished } from "vitest";
import { assessed, healthyFacts } from "../../../test/facts-fixture.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { latencyCalls, latencyReconcile } from "./latency.ts";

const MINUTE_MS = 60_000;
const RULE = { peers: ["a"], delayMs: 40 };
const [put] = latencyCalls([RULE], [], 0);
const LISTED = [put?.path.replace("/faults/", "") ?? "", "chaos-1-0"].map((id) => ({
  id,
  endsAtMs: 60 * MINUTE_MS,
}));

it.each([
  ["leaves a rule that holds", [RULE], 29, []],
  ["renews it before it ends", [RULE], 31, ["PUT"]],
  ["ends the old rule before the new one begins", [{ ...RULE, delayMs: 50 }], 0, ["DELETE", "PUT"]],
  ["ends its own rules, and none of an experiment", [], 0, ["DELETE"]],
])("%s", (_, rules, minutes, methods) => {
  expect(latencyCalls(rules, LISTED, minutes * MINUTE_MS).map(({ method }) => method)).toEqual(
    methods,
  );
});

it("does not accept a region that the preset does not have", () => {
  const facts = healthyFacts({
    spec: { latency: { preset: "aws-13", regions: [{ name: "Tokio" }] } },
  });
  expect(assessed(facts).conditions.Accepted.message).toContain(
    "spec.latency: neither preset nor links know Tokio",
  );
});

async function failingBench(): Promise<OperatorBench> {
  const bench = await OperatorBench.start();
  onTestFinished(() => bench.close());
  const status = bench.cluster.status.bind(bench.cluster);
  bench.cluster.status = async (target) => {
    const response = await status(target);
    return response && { ...response, faults: LISTED };
  };
  const genesis = { create: { faultInjection: true } };
  bench.applyNetwork({ spec: { chain: { id: "demo-1", profile: "Testnet", genesis } } });
  await bench.converge();
  bench.forbid("get", /demo-chaos/);
  return bench;
}

it("tries a member that fails at most nine times in ten minutes", async () => {
  const bench = await failingBench();
  for (let i = 0; i < 200; i++) {
    await bench.reconcileWith(latencyReconcile, "demo");
    await bench.pauses.advance(3_000);
  }
  expect(bench.events.filter(({ note }) => note.startsWith("val-0 did not take"))).toHaveLength(9);
});

it("is not Ready once a member has failed for a minute, until it has its rules", async () => {
  const bench = await failingBench();
  const readyAfter = async (ms: number) => {
    await bench.pauses.advance(ms);
    await bench.reconcileWith(latencyReconcile, "demo");
    await bench.converge();
    return bench.condition("Ready");
  };
  expect(await readyAfter(0)).toMatchObject({ status: "True" });
  expect(await readyAfter(MINUTE_MS)).toMatchObject({ status: "False", reason: "LatencyNotSet" });
  expect((await readyAfter(0)).message).toContain("val-0 did not take spec.latency");
  Reflect.deleteProperty(bench.cluster, "status"); // the members list no old rule any more
  await bench.converge();
  expect(await readyAfter(0)).toMatchObject({ status: "True" });
});
