// cluster.gitops: one network is changed by Helm 4, pruned, and restored by Velero. Whether a change has ended is
// judged by the pods and the chain, never by the conditions that kstatus reads. Then Prometheus scrapes that network with
// the configuration of the Prometheus Operator, and Flux manages a second network.

import { givenCluster } from "../../tools/cluster/cluster.ts";
import { helm } from "../../tools/cluster/helm.ts";
import {
  type ControllerPrograms,
  ensureControllers,
} from "../../tools/cluster/packages/controller-programs.ts";
import { ensureKstatus } from "../../tools/cluster/packages/kstatus-program.ts";
import { versions } from "../../tools/cluster/versions.ts";
import { ToolingError } from "../../tools/coded-error.ts";
import { loadVariant } from "../../tools/network/image-variants.ts";
import type { KubeAccess, KubeJson } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { RestoreGuide } from "../../tools/network/restore-guide.ts";
import { SMALL_TEMPLATE, smallNetwork } from "../../tools/network/small-network.ts";
import { Progress } from "../../tools/progress.ts";
import type { RunResult } from "../../tools/run-command.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { runExperiment, until } from "../chaos/networks.ts";
import { type Check, Checklist } from "../checklist.ts";
import { exactly, figure } from "../figure.ts";
import { startClusterPrometheus } from "../monitoring/cluster-prometheus.ts";
import { checkScrapes, generatePrometheusFiles } from "../monitoring/prometheus-operator.ts";
import { onCluster } from "../on-cluster.ts";
import { checkFlux } from "./flux-checks.ts";
import { KstatusWatch, kstatusOf } from "./kstatus-watch.ts";
import { backUpMember, untilEqual, WAIT_MS } from "./steps.ts";
import { ensureVeleroPrograms, Velero } from "./velero.ts";

const HELM_WAIT_MS = 300_000;
const NAME = "demo";
const RUNS = ["tcx/slow", "tct/save"];
/** The kinds that a prune looks at. The pods go with their StatefulSets. */
const PRUNED = "secret,pvc,configmap,service,serviceaccount,statefulset,pdb,networkpolicy,tcnode";

interface Trial {
  readonly kube: KubeAccess;
  readonly network: NetworkHandle;
  readonly kstatus: string;
  readonly list: Checklist;
  /** After the scaling, which adds one. */
  readonly validators: number;
}

interface Change {
  readonly what: string;
  readonly act: () => Promise<RunResult>;
  readonly ends: "Current" | "Failed";
  /** What runs at its end. */
  readonly validators: number;
  readonly tag: string;
}

/** Checks that the change has ended: all pods have its image, and all its validators vote. */
async function checkEnded(check: Check, network: NetworkHandle, change: Change): Promise<void> {
  const { what, validators, tag } = change;
  const images = (await network.pods()).map(({ spec }) => {
    const [node] = (spec?.["containers"] ?? []) as readonly { readonly image: string }[];
    return node?.image.replace(/@.*/, "").split(":").at(-1);
  });
  const statuses = [...(await network.nodeStatuses()).values()];
  const voters = statuses.filter(({ self }) => self.lastSignedHeight > 0).length;
  const wanted = Array.from({ length: validators }, () => tag);
  check(`${what}: the change has ended by then`, [images, voters], [wanted, validators]);
}

async function follow({ network, list }: Trial, watch: KstatusWatch, change: Change) {
  const { what, ends } = change;
  const { generation } = watch;
  const byKstatus = async (): Promise<void> => {
    const statuses = (await watch.untilEnd(generation, HELM_WAIT_MS)).map(({ status }) => status);
    list.check(`${what}: kstatus reports it`, [statuses[0], statuses.at(-1)], ["InProgress", ends]);
    if (ends === "Current") await checkEnded(list.check, network, change);
  };
  const byHelm = async (): Promise<void> => {
    const { exitCode, stderr } = await change.act();
    const isExpected = ends === "Current" ? exitCode === 0 : stderr.includes("status: Failed");
    list.check(
      `${what}: Helm returns with ${ends}`,
      isExpected || `exit code ${exitCode}: ${stderr}`,
    );
    if (ends === "Current") await checkEnded(list.check, network, change);
  };
  await Promise.all([byKstatus(), byHelm()]);
}

function valuesOf(product: InstalledProduct, replicas: number): string {
  const { spec } = smallNetwork(NAME, product, {
    chain: { id: NAME, profile: "Devnet", genesis: { create: { faultInjection: true } } },
    validators: { replicas, allowNoFaultTolerance: replicas < 4 },
    upgrade: { observe: "8s" },
    template: {
      ...SMALL_TEMPLATE,
      metadata: { labels: { team: "old" } },
      scheduling: { nodeSelector: { "kubernetes.io/os": "linux" } },
    },
  }) as { readonly spec: object };
  return JSON.stringify({ spec });
}

async function changeByHelm(trial: Trial, product: InstalledProduct): Promise<void> {
  const { kube, network, list, validators } = trial;
  const next = await loadVariant(kube.cluster, "next");
  const crashing = await loadVariant(kube.cluster, "crashing");
  const upgrade = ["upgrade", "--install", NAME, fromRoot("charts/timecoin-network"), "--values=-"];
  upgrade.push("--wait", `--timeout=${HELM_WAIT_MS}ms`, "--set-string");
  // The values keep the first number of validators.
  const options = { input: valuesOf(product, validators - 1), allowFailure: true };
  const withTag = (tag: string) => () => helm(kube, [...upgrade, `spec.image.tag=${tag}`], options);
  const { tag } = product;
  const scale = async () => {
    await kube.run(["scale", `tcn/${NAME}`, `--replicas=${validators}`]);
    return await withTag(tag)();
  };
  const base = { ends: "Current", validators, tag } as const;
  const newImage = { ...base, what: "new image", act: withTag(next), tag: next };
  const rollback = { ...newImage, what: "rollback", act: withTag(crashing) };
  await using watch = new KstatusWatch(trial.kstatus, kube);
  const create = { ...base, what: "create", act: withTag(tag), validators: validators - 1 };
  await follow(trial, watch, create);
  await follow(trial, watch, { ...base, what: "kubectl scale, then Helm", act: scale });
  await list.control("a withheld upgrade", (check) => checkEnded(check, network, newImage));
  await follow(trial, watch, newImage);
  await follow(trial, watch, { ...rollback, ends: "Failed" });
  const { exitCode, stderr } = await newImage.act();
  list.check("the good image ends the failure", exitCode === 0 || stderr);
  const { replicas } = ((await network.object())?.spec?.["validators"] ?? {}) as {
    replicas?: number;
  };
  list.check("the scale is kept", replicas, validators);
}

async function runExperimentAndTask({ kube, validators }: Trial): Promise<void> {
  const faults = [{ target: { count: 1 }, network: { delay: "100ms" } }];
  const steps = [{ name: "slow", for: "5s", faults }];
  await runExperiment(kube, "slow", { baseline: "2s", steps }, WAIT_MS);
  await backUpMember(kube, NAME, `val-${validators - 1}`);
  const isRecorded = async () =>
    (await exported(kube, RUNS)).every(({ metadata }) =>
      JSON.stringify(metadata.annotations).includes("completionTime"),
    );
  await untilEqual("both have a record of their end", isRecorded, true);
}

async function exported(kube: KubeAccess, what: readonly string[]): Promise<readonly KubeJson[]> {
  const { stdout } = await kube.run(["get", ...what, "-o", "json"]);
  return (JSON.parse(stdout) as { readonly items: readonly KubeJson[] }).items;
}

/** Name and UID of what cannot be made again. */
async function retained(kube: KubeAccess): Promise<readonly string[]> {
  const objects = await exported(kube, ["secret,pvc,configmap"]);
  return objects
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .filter(({ metadata }) => /-(keys|data|treasury|chaos|genesis)$|^saved$/.test(metadata.name))
    .map(({ metadata }) => `${metadata.name} ${metadata.uid}`);
}

async function resultsOf({ kube, kstatus }: Trial): Promise<readonly unknown[]> {
  const resultOf = async (object: KubeJson) => {
    const { verdict, checks, result, startTime, completionTime } = object.status ?? {};
    return [verdict, checks, result, startTime, completionTime, await kstatusOf(kstatus, object)];
  };
  return await Promise.all((await exported(kube, RUNS)).map(resultOf));
}

/** Returns the number of objects that must outlive the prune. */
async function pruneAndRestore(trial: Trial, guide: RestoreGuide): Promise<number> {
  const {
    kube,
    network,
    list: { check },
  } = trial;
  await network.waitForRest(WAIT_MS);
  const [kept, results] = [await retained(kube), await resultsOf(trial)];
  const { height, blockHash } = await network.nodeStatus(`${NAME}-val-0-0`);
  const instance = `app.kubernetes.io/instance=${NAME}`;
  await guide.backUpWithVelero();
  // First the network: from then on the deletion guard protects nothing.
  await helm(kube, ["uninstall", NAME], { allowFailure: true });
  await kube.run(["delete", PRUNED, "-l", instance, "--ignore-not-found"], { timeoutMs: WAIT_MS });
  await kube.run(["delete", ...RUNS, "--cascade=foreground"], { timeoutMs: WAIT_MS });
  await network.delete();
  check("a prune by the instance label leaves them all", await retained(kube), kept);
  await guide.restoreWithVelero();
  await network.waitForCondition("Ready", "True", WAIT_MS);
  await network.waitForHeight(height + 2, WAIT_MS);
  const hashNow = await network.rpc("getblockhash", [height]);
  check("restore: the chain goes on", [hashNow, await retained(kube)], [blockHash, kept]);
  for (const object of RUNS) await until(kube, object, "Complete", WAIT_MS);
  await removeFields(trial);
  const workers = [...(await kube.list("jobs")), ...(await kube.list("pods", "timecoin.dev/task"))];
  check("restore: experiment and task show their results", await resultsOf(trial), results);
  check("restore: neither runs again", workers.length, 0);
  return kept.length;
}

async function removeFields({ network, list, validators }: Trial): Promise<void> {
  await network.patch({ template: { metadata: null, scheduling: null } });
  await network.waitForRest(WAIT_MS);
  const pods = await network.pods();
  const clean = pods.filter(
    ({ metadata, spec }) => (metadata.labels?.["team"] ?? spec?.["nodeSelector"]) === undefined,
  );
  const what = "restore: a label and a nodeSelector that leave the spec leave the pods";
  list.check(what, [pods.length, clean.length], [validators, validators]);
}

async function demandHelm4(kube: KubeAccess): Promise<string> {
  const version = (await helm(kube, ["version", "--short"])).stdout.trim();
  if (version.startsWith("v4.")) return version;
  throw new ToolingError({
    code: "NETWORK_HELM",
    thing: "Helm 4",
    place: kube.cluster.helmPath,
    reason: `it is ${version}, which does not wait by kstatus`,
    action: "Put Helm 4 or micromamba on PATH, then run the same command again.",
  });
}

/** Returns a note on what has run. */
async function checkControllers(
  trial: Trial,
  product: InstalledProduct,
  programs: ControllerPrograms,
): Promise<string> {
  const { kube, list, validators } = trial;
  const files = await generatePrometheusFiles(kube, programs.prometheusOperator);
  const { url } = await startClusterPrometheus(kube, product, files);
  await checkScrapes(url, { namespace: kube.namespace, name: NAME, validators }, list.check);
  await kube.run(["delete", "pod,clusterrolebinding", "prometheus"]);
  await checkFlux(kube, product, programs.helmController, list.check);
  return `helm-controller ${versions.flux.helmController}, Prometheus Operator ${versions.prometheusOperator}`;
}

async function measure(say: Say, validators: number): Promise<SmallRun> {
  const progress = new Progress();
  const [kstatus, programs] = [await ensureKstatus(progress), await ensureVeleroPrograms(progress)];
  // A user's own cluster may already run both controllers, and Prometheus cannot be copied to its workers.
  const controllers =
    givenCluster(process.env) === undefined ? await ensureControllers(progress) : undefined;
  return await onCluster("gitops", async (kube, product) => {
    const version = await demandHelm4(kube);
    const list = new Checklist(say);
    const trial = { kube, network: new NetworkHandle(kube, NAME), kstatus, list, validators };
    await changeByHelm(trial, product);
    await runExperimentAndTask(trial);
    await using velero = await Velero.start(kube, programs);
    using guide = new RestoreGuide(kube, velero.command);
    // For each validator a key and a claim. Then treasury, chaos Secret, genesis and backup.
    const target = exactly(2 * validators + 4);
    const kept = figure(
      "objects kept through a prune",
      await pruneAndRestore(trial, guide),
      target,
    );
    const note =
      controllers === undefined
        ? "Flux and the Prometheus Operator run only on kind"
        : await checkControllers(trial, product, controllers);
    return list.result([kept], [`Helm ${version}, Velero ${versions.velero.server}`, note]);
  });
}

export const CLUSTER_GITOPS: Benchmark = {
  name: "cluster.gitops",
  target:
    "InProgress until create, scale and upgrade end, Failed after a rollback; a prune and a restore lose and repeat nothing; under Flux the values win over a manual change; Prometheus scrapes with the generated configuration",
  what: "a network under Helm 4 and kstatus, then a prune by label and a restore by Velero, then Flux and the Prometheus Operator",
  measure: (say) => measure(say, 5),
  small: (say) => measure(say, 4),
};
