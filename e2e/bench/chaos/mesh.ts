// chaos.mesh: experiments with `via: ChaosMesh` against the real Chaos Mesh. Its daemon is privileged, so this runs on a
// kind cluster of its own, which is removed afterwards.

import type { ExperimentInput } from "@timecoin/chaos/plan/experiment";
import { deleteCluster, givenCluster } from "../../tools/cluster/cluster.ts";
import { ToolingError } from "../../tools/coded-error.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { OPERATOR_NAMESPACE } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/progress.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark } from "../benchmark.ts";
import { helm, installChaosMesh, MESH_NAMESPACE } from "./mesh-release.ts";
import { onChaosCluster, type Ran, type Run } from "./networks.ts";
import { measurementOf, missed, type Row } from "./rows.ts";

type Step = ExperimentInput["steps"][number];

const CLUSTER = "mesh";
const WAIT_MS = 180_000;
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

/** `words` must appear in the reasons. */
function rowOf(name: string, ran: Ran, outcome: Ran["outcome"], words = ""): Row {
  const proofs = ran.steps
    .flatMap(({ injections }) => injections)
    .map(({ metric, before, during, after }) => `${metric}: ${before}, ${during}, ${after}`);
  return {
    name,
    seen: [ran.outcome, ...(ran.reasons.length > 0 ? ran.reasons : proofs)].join("; "),
    misses: missed({
      [`it is not ${outcome}`]: ran.outcome === outcome,
      [`it does not say "${words}"`]: ran.reasons.join().includes(words),
    }),
  };
}

/** Waits until there is one NetworkChaos with this condition; without a condition, until there is none. */
const untilMesh = (kube: KubeAccess, condition?: string): Promise<unknown> =>
  waitFor(
    `NetworkChaos ${condition ?? "gone"}`,
    WAIT_MS,
    async () => {
      const path = `{range .items[*]}({.status.conditions[?(@.type=="${condition}")].status}){end}`;
      const { stdout } = await kube.run(["get", "networkchaos", "-o", `jsonpath=${path}`]);
      return stdout === (condition === undefined ? "" : "(True)")
        ? { done: 0 }
        : { waiting: stdout };
    },
    1_000,
  );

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

async function refusedRows(kube: KubeAccess, run: Run): Promise<Row[]> {
  const forbidden = await run("forbidden", experiment(CUT));
  const release = ["timecoin-operator", fromRoot("charts/timecoin-operator")];
  const values = ["--reuse-values", "--set", "chaosMesh=true"];
  await helm(kube.cluster, ["upgrade", ...release, "-n", OPERATOR_NAMESPACE, ...values]);
  const missing = await run("missing", experiment(CUT));
  return [
    rowOf("the chart's default", forbidden, "Inconclusive", "Set chaosMesh: true"),
    rowOf("allowed, and not installed", missing, "Inconclusive", "is not installed"),
  ];
}

async function partitionRows(kube: KubeAccess, run: Run): Promise<Row[]> {
  const load = { ratePerSecond: 5 };
  const one = await run("one", { ...experiment(CUT, { repeat: 2 }), load });
  const halves = experiment({ ...CUT, target: { count: 2 } });
  const half = await run("half", { ...halves, load, allowQuorumLoss: true });
  await acceptAll(kube, "-I");
  const idle = await run("idle", experiment(CUT));
  await acceptAll(kube, "-D");
  return [
    rowOf("one of four is cut off, twice", one, "Passed"),
    rowOf("two are cut off from two", half, "Passed"),
    rowOf("injected, and without effect", idle, "Inconclusive", "a fault had no effect"),
  ];
}

/** The waits are the checks: the fault must end in both cases. */
async function endingRows(kube: KubeAccess, run: Run): Promise<Row[]> {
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
  return [
    rowOf("an abort ends the fault", aborted, "Inconclusive", "spec.abort"),
    rowOf("without an operator its duration ends it", alone, "Inconclusive", "was stopped"),
  ];
}

/** A kernel without netem cannot delay. Chaos Mesh then never lets go of the object, so it is removed as docs/chaos/faults.md says. */
async function delayRows(kube: KubeAccess, run: Run): Promise<Row[]> {
  const slow = await run("slow", experiment(SLOW));
  if (slow.outcome === "Passed") return [rowOf("a delay", slow, "Passed")];
  const force = "chaos-mesh.chaos-mesh.org/cleanFinalizer=forced";
  await kube.run(["annotate", "networkchaos", "-l", "timecoin.dev/experiment=slow", force]);
  await untilMesh(kube);
  await kube.run(["delete", "podnetworkchaos", "--all"]);
  return [
    rowOf("a delay, on a kernel without netem", slow, "Inconclusive", "unable to set tcs"),
    rowOf("a partition after that", await run("again", experiment(CUT)), "Passed"),
  ];
}

export const CHAOS_MESH_BENCHMARK: Benchmark = {
  name: "chaos.mesh",
  target:
    "refused if Chaos Mesh is missing or not allowed; Passed if its fault has an effect, otherwise Inconclusive; no fault remains",
  what: "4 validators and the real Chaos Mesh, built from its Go module, on a kind cluster of its own",
  measure: async (say, scale) => {
    if (givenCluster(process.env) !== undefined) {
      const reason = "chaos.mesh installs a privileged daemon, so it runs only on its own cluster";
      const place = "the environment";
      throw new ToolingError({ code: "CLUSTER_SETTING", thing: "KUBE_CONTEXT", place, reason });
    }
    const rowsOn = async (kube: KubeAccess, run: Run): Promise<readonly Row[]> => {
      const rows = await refusedRows(kube, run);
      await installChaosMesh(kube.cluster, new Progress());
      for (const more of [partitionRows, endingRows, delayRows])
        rows.push(...(await more(kube, run)));
      return rows;
    };
    try {
      const rows = await onChaosCluster(
        say,
        (withNetwork, kube) => withNetwork(4, (run) => rowsOn(kube, run)),
        { name: CLUSTER },
      );
      return measurementOf(rows, scale);
    } finally {
      await deleteCluster(CLUSTER);
    }
  },
};
