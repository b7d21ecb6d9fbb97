// Experiments with `via: ChaosMesh` on the fake API server. e2e/release/chaos-mesh.test.ts has the real Chaos Mesh.
import { afterEach, beforeEach, expect, it } from "vitest";
import { ExperimentBench, RUNNING } from "../../../test/experiment-bench.ts";
import { NAMESPACE } from "../../../test/kube-harness.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { NETWORK_CHAOS } from "../../kube/kinds.ts";
import { meshStateOf } from "./chaos-mesh.ts";

const target = { count: 1 };
const CUT = { target, partition: {}, via: "ChaosMesh" };
const SLOW = { target, network: { delay: "100ms", direction: "Egress" }, via: "ChaosMesh" };
const SPEC = { steps: [{ name: "hit", for: "5s", faults: [CUT, SLOW] }] };
const WISH = { serial: 1, place: 0, members: ["val-1"] };
const path = /networkchaos/;

let bench: OperatorBench;
let lab: ExperimentBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  lab = new ExperimentBench(bench);
  const genesis = { create: { faultInjection: true } };
  bench.applyNetwork({ spec: { chain: { id: "demo-1", profile: "Testnet", genesis } } });
  await bench.settle();
});
afterEach(() => bench.close());

const objects = () => bench.fake.table.all(NETWORK_CHAOS);
const pods = (...ordinals: number[]) => ({
  mode: "all",
  selector: { pods: { [NAMESPACE]: ordinals.map((ordinal) => `demo-val-${ordinal}-0`) } },
});

async function wish(...mesh: (typeof WISH)[]): Promise<void> {
  lab.answer = { ...RUNNING, mesh };
  await lab.steps("a", 2);
}

it("makes one object for each wish, of named pods and with an end, and deletes it with the wish", async () => {
  await lab.start("a", SPEC);
  await wish(WISH, { serial: 2, place: 1, members: ["val-2"] });
  const [duration, delay] = ["55000ms", { latency: "100ms", jitter: "0ms" }];
  expect(objects().map(({ spec }) => spec)).toEqual([
    { action: "partition", direction: "both", ...pods(1), target: pods(0, 2, 3), duration },
    { action: "delay", direction: "to", delay, ...pods(2), target: pods(0, 1, 2, 3), duration },
  ]);
  expect(objects()[0]?.metadata.ownerReferences).toMatchObject([{ kind: "TimeCoinChaos" }]);
  expect(bench.fake.seenBy("create").filter(({ url }) => path.test(url))).toHaveLength(2);
  await wish(WISH);
  expect(objects().map((object) => meshStateOf(object).serial)).toEqual([1]);
});

it.each([
  { members: ["val-1", "other"] },
  { members: [] },
  { members: ["val-0", "val-1", "val-2", "val-3"] },
  { place: 2 },
])("makes nothing of a wish beyond spec and permit: %j", async (change) => {
  await lab.start("a", SPEC);
  await wish({ ...WISH, ...change });
  expect([objects(), lab.statusOf("a").verdict]).toEqual([[], "Inconclusive"]);
});

it.each([
  [404, "NotFound", "is not installed"],
  [403, "Forbidden", "chaosMesh: true"],
])("is refused before a runner starts, at %i", async (status, reason, text) => {
  bench.fake.faults.inject({ path }, { type: "status", status, reason });
  lab.put("TimeCoinChaos", "a", { spec: SPEC });
  await lab.steps("a", 5);
  expect(lab.conditionOf("a", "Accepted")).toMatchObject({
    status: "False",
    reason: "NoChaosMesh",
  });
  expect(lab.conditionOf("a", "Accepted")?.message).toContain(text);
  expect(bench.names("Job")).toEqual([]);
});

it("asks nothing of Chaos Mesh for another experiment", async () => {
  await lab.start("a", {
    steps: [{ name: "hit", for: "5s", faults: [{ target, partition: {} }] }],
  });
  expect(lab.conditionOf("a", "Complete")?.reason).toBe("Running");
  expect(bench.fake.seen.filter(({ url }) => path.test(url))).toEqual([]);
});

it("reports a webhook that is away, and tries again", async () => {
  await lab.start("a", SPEC);
  const away = { status: 500, reason: "InternalError", message: "failed calling webhook" };
  bench.fake.faults.inject({ verb: "create", path }, { type: "status", ...away });
  await wish(WISH);
  expect(bench.events.find(({ reason }) => reason === "ChaosMeshFailed")?.note).toContain(
    "webhook",
  );
  expect(objects()).toHaveLength(1);
});

it("ends the faults of a run that has lost its permit", async () => {
  await lab.start("a", SPEC);
  await wish(WISH);
  bench.change("TimeCoinNetwork", "demo", (network) => ({
    ...network,
    spec: { ...network.spec, chaos: { policy: "Forbidden" } },
  }));
  await lab.steps("a", 2);
  expect([objects(), lab.statusOf("a").verdict]).toEqual([[], "Inconclusive"]);
});

it("reads what Chaos Mesh says", () => {
  const stateOf = (status = {}) =>
    meshStateOf({ apiVersion: "", kind: "", metadata: { name: "a-12" }, status });
  const conditions = (status: string) => [
    { type: "Selected", status: "True" },
    { type: "AllInjected", status },
  ];
  const experiment = { containerRecords: [{}, { events: [{ type: "Failed", message: "no tc" }] }] };
  expect([
    stateOf(),
    stateOf({ conditions: conditions("True") }),
    stateOf({ conditions: conditions("False"), experiment }),
  ]).toEqual([
    { serial: 12, isInjected: false, problem: "" },
    { serial: 12, isInjected: true, problem: "" },
    { serial: 12, isInjected: false, problem: "no tc" },
  ]);
});
