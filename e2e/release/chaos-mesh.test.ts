// Experiments with `via: ChaosMesh` against the real Chaos Mesh. Its daemon is privileged, so this runs on a
// kind cluster of its own, which is removed afterwards.

import type { ExperimentInput } from "@timecoin/chaos/plan/experiment";
import { expect, it } from "vitest";
import { helm } from "../../tools/cluster/helm.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { OPERATOR_NAMESPACE } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { chaosNetworks, type Result, type Run } from "../bench/chaos/networks.ts";
import { onTemporaryCluster, untilEqual } from "../bench/clusters/steps.ts";
import { BENCHMARK_CLUSTERS } from "../bench/on-cluster.ts";
import { installChaosMesh, MESH_NAMESPACE } from "./chaos/mesh-release.ts";

type Step = ExperimentInput["steps"][number];

const CUT = { target: { count: 1 }, partition: {}, via: "ChaosMesh" } as const;
const SLOW = {
  target: { count: 1 },
  network: { delay: "200ms", direction: "Egress" },
  via: "ChaosMesh",
} as const;

const experiment = (fault: Step["faults"][number], step: Partial<Step> = {}): ExperimentInput => ({
  baseline: "2s",
  steps: [{ name: "hit", for: "8s", faults: [fault], ...step }],
});

interface Trial {
  readonly kube: KubeAccess;
  readonly run: Run;
}

/** Without a `reason` the experiment must have Passed. With one it must be Inconclusive for that reason. */
function expectOutcome(what: string, { outcome, reasons }: Result, reason?: string): void {
  const isNamed = reasons.join().includes(reason ?? "");
  expect
    .soft(isNamed ? outcome : reasons, what)
    .toEqual(reason === undefined ? "Passed" : "Inconclusive");
}

/** Waits until there is one NetworkChaos with this condition; without a condition, until there is none. */
function untilMesh(kube: KubeAccess, condition?: string): Promise<unknown> {
  const path = `{range .items[*]}({.status.conditions[?(@.type=="${condition}")].status}){end}`;
  const read = async () => (await kube.run(["get", "networkchaos", `-o=jsonpath=${path}`])).stdout;
  const wanted = condition === undefined ? "" : "(True)";
  return untilEqual(`NetworkChaos ${condition ?? "gone"}`, read, wanted, 180_000);
}

/** Adds (-I) or removes (-D) a first rule in each member that accepts all. Chaos Mesh does not notice it. */
async function acceptAll(kube: KubeAccess, flag: "-I" | "-D"): Promise<void> {
  const script = `for uid; do
    pid=$(grep -lE "$uid" /proc/[0-9]*/cgroup 2>/dev/null | head -1 | cut -d/ -f3)
    for chain in INPUT OUTPUT; do nsenter -t "$pid" -n iptables ${flag} $chain -j ACCEPT || exit 1; done
  done`;
  const pods = await kube.list("pods", "timecoin.dev/member");
  const uids = pods.map(({ metadata }) => metadata.uid.replaceAll("-", "."));
  const mesh = new KubeAccess(kube.cluster, MESH_NAMESPACE);
  await mesh.run(["exec", "daemonset/chaos-daemon", "--", "sh", "-c", script, "sh", ...uids]);
}

async function checkRefusals({ kube, run }: Trial): Promise<void> {
  const forbidden = await run("forbidden", experiment(CUT));
  expectOutcome("the chart's default", forbidden, "Set chaosMesh: true");
  const release = ["timecoin-operator", fromRoot("charts/timecoin-operator"), "--wait"];
  const system = new KubeAccess(kube.cluster, OPERATOR_NAMESPACE);
  await helm(system, ["upgrade", ...release, "--reuse-values", "--set", "chaosMesh=true"]);
  const missing = await run("missing", experiment(CUT));
  expectOutcome("allowed, and not installed", missing, "is not installed");
}

async function checkPartitions({ kube, run }: Trial): Promise<void> {
  const load = { ratePerSecond: 5 };
  const one = await run("one", { ...experiment(CUT, { repeat: 2 }), load });
  expectOutcome("one of four is cut off", one);
  const halves = { ...experiment({ ...CUT, target: { count: 2 } }), load, allowQuorumLoss: true };
  expectOutcome("two are cut off from two", await run("half", halves));
  await acceptAll(kube, "-I");
  const idle = await run("idle", experiment(CUT));
  await acceptAll(kube, "-D");
  expectOutcome("injected, and without effect", idle, "a fault had no effect");
  expect(one.steps.filter(({ injections }) => injections[0]?.hasBitten)).not.toEqual([]);
}

/** The fault must end in both cases, or a wait fails. */
async function checkEndings({ kube, run }: Trial): Promise<void> {
  const abort = async (): Promise<void> => {
    await untilMesh(kube, "AllInjected");
    await kube.run(["patch", "tcx", "aborted", "--type=merge", "-p", '{"spec":{"abort":true}}']);
    await untilMesh(kube);
  };
  const [aborted] = await Promise.all([run("aborted", experiment(CUT, { for: "10m" })), abort()]);
  const system = new KubeAccess(kube.cluster, OPERATOR_NAMESPACE);
  const leave = async (): Promise<void> => {
    await untilMesh(kube, "AllInjected");
    await system.run(["scale", "deployment/timecoin-operator", "--replicas=0"]);
    await untilMesh(kube, "AllRecovered");
    await system.run(["scale", "deployment/timecoin-operator", "--replicas=1"]);
    await untilMesh(kube);
  };
  const [alone] = await Promise.all([run("alone", experiment(CUT, { for: "15s" })), leave()]);
  expectOutcome("an abort ends the fault", aborted, "spec.abort");
  expectOutcome("without an operator its duration ends it", alone, "was stopped");
}

/** A kernel without netem cannot delay. Chaos Mesh then never releases the object, so it is removed as docs/guides/testing/experiments.md#inject-faults-with-chaos-mesh describes. */
async function checkDelay({ kube, run }: Trial): Promise<void> {
  const slow = await run("slow", experiment(SLOW));
  if (slow.outcome === "Passed") return expectOutcome("a delay", slow);
  expectOutcome("a delay, on a kernel without netem", slow, "unable to set tcs");
  const force = "chaos-mesh.chaos-mesh.org/cleanFinalizer=forced";
  await kube.run(["annotate", "networkchaos", "-l", "timecoin.dev/experiment=slow", force]);
  await untilMesh(kube);
  await kube.run(["delete", "podnetworkchaos", "--all"]);
  expectOutcome("a partition after that", await run("again", experiment(CUT)));
}

it("injects and ends faults through Chaos Mesh, and is Inconclusive if they have no effect", async () => {
  const checkAll = async (trial: Trial): Promise<void> => {
    await checkRefusals(trial);
    await installChaosMesh(trial.kube.cluster, new Progress());
    await checkPartitions(trial);
    await checkEndings(trial);
    await checkDelay(trial);
  };
  await onTemporaryCluster({ name: BENCHMARK_CLUSTERS.mesh }, "chaos-bench", (kube, product) =>
    chaosNetworks(kube, product, console.error)(4, (run) => checkAll({ kube, run })),
  );
});
