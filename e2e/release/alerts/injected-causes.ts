// The alerts whose cause an experiment can inject. Each experiment names them, so its verdict is a second check.

import { setTimeout as pause } from "node:timers/promises";
import type { ExperimentInput } from "@timecoin/chaos/plan/experiment";
import { queryPrometheus } from "../../harness/monitoring/prometheus.ts";
import { SHORT_WINDOW_SECONDS } from "./cluster-prometheus.ts";
import { fail, SMALL_REQUESTS, type Stage, WAIT_MS, WatchedNetwork } from "./watched-network.ts";

/** The network whose dashboards are checked. */
export const LOADED_NAMESPACE = "alerts-crashes";

const FOR_EXPERIMENTS = {
  chain: { id: "demo", profile: "Devnet", genesis: { create: { faultInjection: true } } },
  chaos: { policy: "AllowQuorumLoss" },
};
/** Other networks share the cores, and these experiments are about alerts. */
const LOOSE_LIMITS = {
  baseline: "2s",
  recovery: { within: "2m" },
  slo: { noProgress: "60s", catchUp: "2m" },
};

type Fault = ExperimentInput["steps"][number]["faults"][number];
const on = (...members: string[]) => ({ target: { members } });
const kill = (...members: string[]): Fault => ({ ...on(...members), process: { action: "Kill" } });
const step = (seconds: number, ...faults: Fault[]) => ({
  steps: [{ name: "fault", for: `${seconds}s`, faults }],
});

async function begin({ kube }: WatchedNetwork, name: string, spec: ExperimentInput): Promise<void> {
  const head = { apiVersion: "timecoin.dev/v1alpha1", kind: "TimeCoinChaos", metadata: { name } };
  await kube.apply({ ...head, spec: { ...LOOSE_LIMITS, ...spec } });
}

/** Waits for the experiment's end, and returns its verdict and message. */
async function verdictOf({ kube }: WatchedNetwork, name: string): Promise<string> {
  const wait = ["wait", `tcx/${name}`, "--for=condition=Complete", `--timeout=${WAIT_MS}ms`];
  await kube.run(wait, { timeoutMs: 2 * WAIT_MS });
  const path = '{.status.verdict}: {.status.conditions[?(@.type=="Passed")].message}';
  return (await kube.run(["get", `tcx/${name}`, "-o", `jsonpath=${path}`])).stdout;
}

async function expectVerdict(network: WatchedNetwork, name: string, wanted: string): Promise<void> {
  const verdict = await verdictOf(network, name);
  if (!verdict.startsWith(wanted)) throw new Error(`experiment ${name} is ${verdict}`);
}

/** Symptoms that an experiment has muted stay in the rules' windows, and would make the next one Inconclusive. */
const rest = (): Promise<void> => pause(SHORT_WINDOW_SECONDS * 1_000);

/**
 * A network that starts on the shared cores can cause a symptom here before the fault does, such as a slow fsync.
 * The experiment is then rightly Inconclusive, and is repeated once.
 */
async function expectPassed(
  network: WatchedNetwork,
  name: string,
  spec: ExperimentInput,
): Promise<void> {
  const verdict = await verdictOf(network, name);
  if (!/^Inconclusive.*before the first fault/.test(verdict))
    return await expectVerdict(network, name, "Passed");
  network.stage.say(`repeating ${name}, which is ${verdict}`);
  await rest();
  await begin(network, `${name}-again`, spec);
  await expectVerdict(network, `${name}-again`, "Passed");
}

async function proveBy(
  network: WatchedNetwork,
  spec: ExperimentInput,
  { firing, silent = [] }: { firing: readonly string[]; silent?: readonly string[] },
): Promise<void> {
  const name = String(firing[0]).toLowerCase();
  const named = (names: readonly string[]) => names.map((alert) => `TimeCoin${alert}`);
  const alerts = {
    prometheus: network.stage.prometheus.serviceUrl,
    firing: named(firing),
    silent: named(silent),
    fireWithin: firing.includes("FinalitySlow") ? "60s" : "10s",
    // The recovery may take 2m, and its symptoms then stay in the rules' windows for up to 1m.
    clearWithin: "3m",
    matchers: [{ name: "times", value: "short" }],
  };
  await network.prove({
    alerts: firing,
    member: "val-1",
    cause: () => begin(network, name, { ...spec, alerts }),
    fix: () => expectPassed(network, name, { ...spec, alerts }),
  });
  await rest();
}

export async function crashes(stage: Stage): Promise<void> {
  const network = new WatchedNetwork(stage, LOADED_NAMESPACE);
  await network.start(FOR_EXPERIMENTS);
  await proveBy(network, step(100, kill("val-1")), {
    firing: ["NoMargin", "ValidatorNotSigning", "MemberDown"],
    silent: ["ChainHalted", "SignatureRefused"],
  });
  const halt = { ...step(90, kill("val-1", "val-2")), allowQuorumLoss: true };
  await proveBy(
    network,
    { ...halt, load: { ratePerSecond: 30 } },
    { firing: ["ChainHalted", "PaymentsRefused", "FinalitySlow"], silent: ["ValidatorEjected"] },
  );
  await mutedHalt(network, halt);
  const loss: Fault = {
    target: { all: true },
    network: { lossPermille: 380, direction: "Egress" },
  };
  await proveBy(network, step(120, loss), { firing: ["RoundsFail"] });
  // For the dashboards, which mark planned stops.
  await network.whileFenced("val-1", () => pause(15_000));
}

/** The same halt, in an experiment that names no alert, and fails because no member is back within a millisecond. */
async function mutedHalt(network: WatchedNetwork, halt: ExperimentInput): Promise<void> {
  const fromMs = Date.now();
  await network.prove({
    alerts: ["ExperimentFailed"],
    cause: () => begin(network, "muted", { ...halt, slo: { catchUp: "1ms" } }),
    fix: () => expectVerdict(network, "muted", "Failed"),
  });
  const query = `ALERTS{namespace="${network.kube.namespace}", area="liveness", times="short", alertstate="firing"}`;
  const range = { fromMs: fromMs + 15_000, toMs: Date.now(), stepMs: 3_000 };
  const [unmuted] = await queryPrometheus(network.stage.prometheus.url, query, range);
  if (unmuted !== undefined)
    fail(network.stage, `an experiment did not mute ${unmuted.labels["alertname"]}`);
}

const skewedClock = (network: WatchedNetwork): Promise<void> =>
  proveBy(network, step(65, { ...on("val-1"), clock: { skew: "-2s" } }), { firing: ["ClockOff"] });

export async function badMachines(stage: Stage): Promise<void> {
  const network = new WatchedNetwork(stage, "alerts-machines");
  await network.start({ ...FOR_EXPERIMENTS, validators: { replicas: 5 } });
  await skewedClock(network);
  const lateVotes = { delay: "950ms", jitter: "600ms", direction: "Egress" } as const;
  await proveBy(network, step(80, { ...on("val-1"), network: lateVotes }), {
    firing: ["ValidatorMissesBlocks"],
    silent: ["ValidatorNotSigning"],
  });
  // Not first, because the start of all networks slows every fsync.
  const slowDisk: Fault = { ...on("val-1"), disk: { action: "Slow", delay: "400ms" } };
  await proveBy(network, step(65, slowDisk), { firing: ["DiskSlow"] });
  await proveBy(network, step(90, { ...on("val-1"), partition: {} }), {
    firing: ["MemberBehind"],
    silent: ["ChainHalted", "MemberDown"],
  });
  // This experiment does not name the alert, which fires because nothing mutes an alert of safety.
  const doubleVote: Fault = { ...on("val-1"), byzantine: { behaviour: "DoubleVote" } };
  await network.prove({
    alerts: ["ValidatorEjected"],
    cause: () => begin(network, "double-vote", step(15, doubleVote)),
    fix: () => expectVerdict(network, "double-vote", "Passed"),
  });
}

/** One of two validators is killed, so no block empties the small mempool of the other. */
export async function fullMempool(stage: Stage): Promise<void> {
  const network = new WatchedNetwork(stage, "alerts-mempool");
  await network.start({
    ...FOR_EXPERIMENTS,
    validators: { replicas: 2, allowNoFaultTolerance: true },
    template: { resources: SMALL_REQUESTS, settings: { mempool: { maxTxs: 20 } } },
  });
  // The load goes on after the step. On the shared cores, a higher rate would keep the members saturated.
  const spec = { ...step(90, kill("val-0")), allowQuorumLoss: true, load: { ratePerSecond: 2 } };
  await proveBy(network, spec, { firing: ["MemberSaturated"] });
  await network.delete();
}
