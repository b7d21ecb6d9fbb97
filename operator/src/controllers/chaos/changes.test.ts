// Rollouts, joins and leaves that the runner of an experiment asks for, beside the members that it holds down.
import type { Changes } from "@timecoin/chaos/plan/runner-protocol";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ExperimentBench, RUNNING } from "../../../test/experiment-bench.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";

let bench: OperatorBench;
let chaos: ExperimentBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  chaos = new ExperimentBench(bench);
});
afterEach(() => bench.close());

function applyNetwork(replicas: number, spec: Partial<NetworkSpecInput> = {}): void {
  const genesis = { create: { faultInjection: true } };
  const chain = { id: "demo-1", profile: "Testnet", genesis } as const;
  const policy = "AllowQuorumLoss";
  bench.applyNetwork({ spec: { chain, validators: { replicas }, chaos: { policy }, ...spec } });
}

const stepsOf = (changes: readonly string[]) =>
  changes.map((change) => ({
    name: change.toLowerCase(),
    for: "1m",
    change,
    faults: [{ target: { count: 1 }, process: { action: "Kill" } }],
  }));

async function start(validators: number, ...changes: readonly string[]): Promise<void> {
  applyNetwork(validators);
  await bench.converge();
  await chaos.start("a", { steps: stepsOf(changes) });
  bench.cluster.stalls.length = 0;
}

/** As the runner does it: first the members go down, then it asks for the change. */
async function ask(changes: Changes, killed: readonly string[], beats: number): Promise<void> {
  const down = killed.map((member) => ({ member, action: "Kill" as const }));
  chaos.answer = { ...RUNNING, ...chaos.answer, down };
  await chaos.steps("a", 4);
  chaos.answer = { ...RUNNING, down, changes };
  await chaos.steps("a", beats);
}

/** A wait is reported only then. */
async function afterAMinute(type: string) {
  bench.elapse(60_000);
  await chaos.steps("a", 3);
  return bench.condition(type).reason;
}

const ROLLOUT: Changes = { open: "Rollout", rollouts: 1, guests: 0 };
const JOIN: Changes = { open: "Join", rollouts: 0, guests: 1 };
const voters = () => bench.cluster.chainOf("demo")?.voters.length;

it("restarts six of seven beside a killed one, once each, and the chain never halts", async () => {
  await start(7, "Rollout");
  await ask(ROLLOUT, ["val-1"], 80);
  const everyPod = [0, 1, 2, 3, 4, 5, 6].map((number) => `demo-val-${number}-0`);
  expect([bench.cluster.evicted.toSorted(), bench.cluster.stalls]).toEqual([everyPod, []]);
  bench.remove("TimeCoinChaos", "a");
  await bench.converge();
  expect([bench.cluster.evicted.length, bench.condition("Ready").status]).toEqual([7, "True"]);
});

it("makes a change in a step that has a load and no faults", async () => {
  applyNetwork(4);
  await bench.converge();
  const steps = [{ name: "roll", for: "1m", change: "Rollout", load: { ratePerSecond: 50 } }];
  await chaos.start("a", { load: { ratePerSecond: 5 }, steps });
  await ask(ROLLOUT, [], 60);
  expect(bench.cluster.evicted).toHaveLength(4);
});

it("stops nobody, and lets nobody vote, if the faults leave no margin", async () => {
  await start(4, "Rollout", "Join");
  await ask(ROLLOUT, ["val-1"], 15);
  expect(bench.cluster.evicted).toEqual(["demo-val-1-0"]);
  expect(await afterAMinute("DisruptionBlocked")).toBe("QuorumReserve");
  await ask({ ...JOIN, rollouts: 1 }, ["val-1"], 30);
  expect([voters(), bench.cluster.stalls]).toEqual([4, []]);
  expect(await afterAMinute("ScaleRefused")).toBe("QuorumReserve");
});

it("lets a guest join, be killed and leave", async () => {
  await start(4, "Join", "Leave");
  await ask(JOIN, [], 40);
  expect(voters()).toBe(5);
  await ask({ rollouts: 0, guests: 1 }, ["val-4"], 1);
  expect(bench.cluster.evicted).toEqual(["demo-val-4-0"]);
  await ask({ open: "Leave", rollouts: 0, guests: 0 }, [], 40);
  expect([voters(), bench.names("StatefulSet").length, bench.cluster.stalls]).toEqual([4, 4, []]);
  expect(chaos.conditionOf("a", "Complete")?.reason).toBe("Running");
});

it("takes a guest away after its experiment, and adds no more than the steps say", async () => {
  await start(4, "Join");
  await ask({ ...JOIN, guests: 3 }, [], 40);
  expect(bench.names("StatefulSet")).toHaveLength(5);
  bench.remove("TimeCoinChaos", "a");
  await chaos.steps("a", 20);
  expect([voters(), bench.names("StatefulSet").length]).toEqual([4, 4]);
});

/** A guest joins, val-0 is ejected, and the experiment ends. */
async function ejectBesideGuest(validators: number): Promise<void> {
  await start(validators, "Join");
  const chain = bench.cluster.chainOf("demo");
  const own = String(bench.object("TimeCoinNode", "demo-val-0")?.status?.["publicKey"]);
  await ask(JOIN, [], 40);
  chain?.ejected.add(own);
  await chaos.steps("a", 3);
  bench.remove("TimeCoinChaos", "a");
  await chaos.steps("a", 20);
}

const workloads = (...numbers: readonly number[]) => numbers.map((number) => `demo-val-${number}`);

it("takes the guest away, and not a validator of the network that was ejected", async () => {
  await ejectBesideGuest(5);
  expect(bench.names("StatefulSet")).toEqual(workloads(0, 1, 2, 3, 4));
});

it("keeps a guest that the chain needs until the ejected one is replaced, and says so", async () => {
  await ejectBesideGuest(4);
  expect(await afterAMinute("ScaleRefused")).toBe("BelowMinimum");
  expect(bench.condition("ScaleRefused").message).toContain("val-4 stays until the ejected ones");
  const members = [{ name: "val-0", state: "Leave" } as const];
  applyNetwork(4, { validators: { replicas: 4, members } });
  await chaos.steps("a", 60);
  expect(bench.names("StatefulSet")).toEqual(workloads(1, 2, 3, 5));
});

it("lets the guest leave and no other, also if the validators are in groups", async () => {
  const groups = ["eu", "us", "asia"].map((name) => ({ name }));
  applyNetwork(4, { validators: { replicas: 4, groups } });
  await bench.converge();
  const before = bench.names("StatefulSet");
  await chaos.start("a", { steps: stepsOf(["Join", "Leave"]) });
  await ask(JOIN, [], 30);
  expect(voters()).toBe(5);
  await ask({ open: "Leave", rollouts: 0, guests: 0 }, [], 30);
  expect(bench.names("StatefulSet")).toEqual(before);
});

it("makes no change that the experiment does not have", async () => {
  await start(4, "Join");
  await ask(ROLLOUT, [], 15);
  expect(bench.cluster.evicted).toEqual([]);
});

it("ends if the owner changes the spec", async () => {
  await start(4, "Rollout");
  applyNetwork(4, { logLevel: "debug" });
  await chaos.steps("a", 3);
  expect(chaos.conditionOf("a", "Complete")?.reason).toBe("PermitLost");
});

it("needs the owner's policy for a Join", async () => {
  applyNetwork(4, { chaos: { policy: "WithinBudget" } });
  chaos.put("TimeCoinChaos", "a", { spec: { steps: stepsOf(["Join"]) } });
  await chaos.reconcile("a");
  expect(chaos.conditionOf("a", "Accepted")?.reason).toBe("PolicyForbids");
});
