// Experiments beside an API server that fails for one kind, and beside objects that cannot be read.
import type { RunnerAnswer } from "@timecoin/chaos/plan/runner-protocol";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ExperimentBench, RUNNING } from "../../../test/experiment-bench.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import type { JsonObject } from "../../kube/types.ts";

const KILLING: RunnerAnswer = { ...RUNNING, down: [{ member: "val-1", action: "Kill" }] };
const BROKEN = { type: "status", status: 503, reason: "ServiceUnavailable" } as const;
const times = Number.POSITIVE_INFINITY;

let bench: OperatorBench;
let chaos: ExperimentBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  chaos = new ExperimentBench(bench);
  const genesis = { create: { faultInjection: true } };
  bench.applyNetwork({ spec: { chain: { id: "demo-1", profile: "Testnet", genesis } } });
  await bench.settle();
  const faults = [{ target: { count: 1 }, process: { action: "Kill" } }];
  chaos.put("TimeCoinChaos", "a", { spec: { steps: [{ name: "hit", for: "5s", faults }] } });
});
afterEach(() => bench.close());

const statusOf = () => chaos.statusOf("a");
const complete = () => chaos.conditionOf("a", "Complete");
const addToNetwork = (fields: JsonObject) =>
  bench.change("TimeCoinNetwork", "demo", (network) => ({
    ...network,
    spec: { ...network.spec, ...fields },
  }));

async function beats(count: number, eachMs = 0): Promise<void> {
  for (let i = 0; i < count; i++) {
    await bench.pauses.advance(eachMs);
    await Promise.allSettled([chaos.reconcile("a")]);
    await Promise.allSettled([bench.reconcile()]);
    bench.cluster.turn();
  }
}

async function untilRunning(): Promise<void> {
  await beats(5);
  chaos.startRunner("a");
  await beats(1);
}

it("one failure of a webhook ends no experiment", async () => {
  bench.fake.faults.inject({ path: /jobs/ }, { ...BROKEN, message: "failed calling webhook" });
  await beats(6);
  expect(complete()?.reason).toBe("Starting");
});

it("a Job that cannot be made for long ends the experiment, and frees the network", async () => {
  bench.fake.faults.inject({ path: /jobs/, times }, BROKEN);
  await beats(10, 10_000);
  expect([statusOf().verdict, complete()?.reason]).toEqual(["Inconclusive", "RunnerFailed"]);
  expect(complete()?.message).toContain("503");
  expect(bench.object("TimeCoinNetwork", "demo")?.status).not.toHaveProperty("experiment");
});

/** Answers the dry run of the runner's pod as a ResourceQuota does. */
const refuseRunner = (message: string) =>
  bench.fake.faults.inject(
    { verb: "create", path: /\/pods(\?|$)/, times },
    { type: "status", status: 403, reason: "Forbidden", message },
  );

it("a runner that a quota can never admit ends the experiment at once, with the field to set", async () => {
  refuseRunner("failed quota: q: must specify limits.cpu for: runner");
  await beats(5);
  expect([statusOf().verdict, bench.names("Job")]).toEqual(["Inconclusive", []]);
  expect(complete()?.message).toMatch(/must specify .* set spec.template.resources.limits.cpu/);
  expect(bench.object("TimeCoinNetwork", "demo")?.status).not.toHaveProperty("experiment");
});

it("a runner waits for a full quota, and both it and a rollout say why they wait", async () => {
  refuseRunner("exceeded quota: q, requested: pods=1");
  await beats(5);
  bench.change("TimeCoinChaos", "a", (object) => ({
    ...object,
    status: { ...object.status, startTime: rfc3339(Date.now() - 20_000) },
  }));
  addToNetwork({ logLevel: "debug" });
  await beats(2);
  expect(complete()).toMatchObject({
    reason: "Starting",
    message: expect.stringContaining("exceeded quota: q"),
  });
  expect(bench.condition("Progressing").message).toContain("the verdict of experiment a");
});

it("a runner takes the members' CPU limit, and requests no more", async () => {
  const resources = { requests: { cpu: "50m" }, limits: { cpu: "80m" } };
  addToNetwork({ template: { resources } });
  await bench.converge();
  await beats(5);
  expect(JSON.stringify(bench.object("Job", statusOf().job ?? ""))).toContain(
    '{"requests":{"cpu":"80m","memory":"256Mi"},"limits":{"cpu":"80m","memory":"1Gi"}}',
  );
});

it("a report that cannot be stored for long is reported, and its verdict is kept", async () => {
  await untilRunning();
  bench.fake.faults.inject({ path: /configmaps/, times }, BROKEN);
  const result = { reasons: [], checks: [], injected: "AllBit", files: {} } as const;
  chaos.answer = { ...RUNNING, result: { ...result, verdict: "Failed", reasons: [], checks: [] } };
  await beats(5, 10_000);
  expect(complete()?.message).toContain("503");
  bench.fake.faults.clear();
  await beats(1, 240_000);
  expect(statusOf().verdict).toBe("Failed");
});

it("a Job that cannot be deleted after the verdict is reported, and deleted once it can be", async () => {
  await untilRunning();
  bench.forbid("delete", /jobs/);
  chaos.answer = { ...RUNNING, error: { isRefusal: false, message: "it broke" } };
  await beats(2);
  expect(bench.events.find(({ reason }) => reason === "RunnerNotEnded")?.note).toContain("403");
  bench.fake.faults.clear();
  await beats(1, 60_000);
  expect(bench.names("Job")).toEqual([]);
});

it("an experiment that its runner refuses is invalid", async () => {
  await untilRunning();
  const message = "CHAOS_EXPERIMENT: steps.0: the target has no member";
  chaos.answer = { ...RUNNING, error: { isRefusal: true, message } };
  await beats(2);
  expect(statusOf().verdict).toBe("Inconclusive");
  expect(statusOf().conditions?.find(({ type }) => type === "Accepted")).toMatchObject({
    reason: "InvalidExperiment",
    message,
  });
});

it("a refused eviction of a member is not sent at every reconcile", async () => {
  await untilRunning();
  bench.forbid("evict", /pods/);
  chaos.answer = KILLING;
  await beats(6);
  expect(bench.fake.seenBy("evict").filter(({ url }) => url.includes("-val-"))).toHaveLength(1);
});

it("a network that cannot be read is named, and gets back the member that was held down", async () => {
  await untilRunning();
  chaos.answer = KILLING;
  await beats(4);
  addToNetwork({ logLevel: "trace" });
  await beats(2);
  expect(complete()?.message).toMatch(/network demo cannot be read.*spec.logLevel/);
  expect(bench.names("Pod")).toContain("demo-val-1-0");
});

it("a network of another class that cannot be read is left to its operator", async () => {
  addToNetwork({ logLevel: "trace", operatorClass: "other" });
  await beats(1);
  expect(bench.object("TimeCoinChaos", "a")?.status).toBeUndefined();
});

it("a status that cannot be read ends the experiment, and starts no run", async () => {
  bench.change("TimeCoinChaos", "a", (object) => ({ ...object, status: { step: "one" } }));
  await beats(5);
  expect([statusOf().verdict, bench.names("Job")]).toEqual(["Inconclusive", []]);
  expect(complete()?.message).toContain("status.step");
});

it("a run that waits for the keys of a member says so", async () => {
  bench.forbid("apply", /timecoinnodes.*status/);
  bench.change("TimeCoinNode", "demo-val-1", (node) => ({ ...node, status: {} }));
  await beats(5);
  expect(complete()?.message).toContain("does not show its keys");
});
