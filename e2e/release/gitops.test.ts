// One network is changed by Helm 4, pruned, and restored by Velero. Whether a change has ended is
// judged by the pods and the chain, never by the conditions that kstatus reads. Then Prometheus scrapes that network with
// the configuration of the Prometheus Operator, and Flux manages a second network.

import { expect, it } from "vitest";
import { helm } from "../../tools/cluster/helm.ts";
import {
  type ControllerPrograms,
  ensureControllers,
} from "../../tools/cluster/packages/controller-programs.ts";
import { ensureKstatus } from "../../tools/cluster/packages/kstatus-program.ts";
import type { KubeAccess, KubeJson } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { ToolingError } from "../../tools/programs/coded-error.ts";
import { Progress } from "../../tools/programs/progress.ts";
import type { RunResult } from "../../tools/programs/run-command.ts";
import { runExperiment, until } from "../bench/chaos/networks.ts";
import { backUpMember, untilEqual, WAIT_MS } from "../bench/clusters/steps.ts";
import { onCluster } from "../bench/on-cluster.ts";
import { loadVariant } from "../harness/network/image-variants.ts";
import { RestoreGuide } from "../harness/network/restore-guide.ts";
import { SMALL_TEMPLATE, smallNetwork } from "../harness/network/small-network.ts";
import { startClusterPrometheus } from "./alerts/cluster-prometheus.ts";
import { checkFlux } from "./gitops/flux-checks.ts";
import { KstatusWatch, kstatusOf } from "./gitops/kstatus-watch.ts";
import { checkScrapes, generatePrometheusFiles } from "./gitops/prometheus-operator.ts";
import { ensureVeleroPrograms, Velero } from "./restore/velero.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
const HELM_WAIT_MS = 300_000;
const NAME = "demo";
const RUNS = ["tcx/slow", "tct/save"];
/** The kinds that a prune looks at. The pods go with their StatefulSets. */
const PRUNED = "secret,pvc,configmap,service,serviceaccount,statefulset,pdb,networkpolicy,tcnode";

interface Trial {
  readonly kube: KubeAccess;
  readonly network: NetworkHandle;
  readonly kstatus: string;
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
async function checkEnded(network: NetworkHandle, change: Change): Promise<void> {
  const { what, validators, tag } = change;
  const images = (await network.pods()).map(({ spec }) => {
    const [node] = (spec?.["containers"] ?? []) as readonly { readonly image: string }[];
    return node?.image.replace(/@.*/, "").split(":").at(-1);
  });
  const statuses = [...(await network.nodeStatuses()).values()];
  const voters = statuses.filter(({ self }) => self.lastSignedHeight > 0).length;
  const wanted = Array.from({ length: validators }, () => tag);
  expect
    .soft([images, voters], `${what}: the change has ended by then`)
    .toEqual([wanted, validators]);
}

async function follow({ network }: Trial, watch: KstatusWatch, change: Change) {
  const { what, ends } = change;
  const { generation } = watch;
  const byKstatus = async (): Promise<void> => {
    const statuses = (await watch.untilEnd(generation, HELM_WAIT_MS)).map(({ status }) => status);
    expect
      .soft([statuses[0], statuses.at(-1)], `${what}: kstatus reports it`)
      .toEqual(["InProgress", ends]);
    if (ends === "Current") await checkEnded(network, change);
  };
  const byHelm = async (): Promise<void> => {
    const { exitCode, stderr } = await change.act();
    const isExpected = ends === "Current" ? exitCode === 0 : stderr.includes("status: Failed");
    expect
      .soft(isExpected || `exit code ${exitCode}: ${stderr}`, `${what}: Helm returns with ${ends}`)
      .toBe(true);
    if (ends === "Current") await checkEnded(network, change);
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
  const { kube, network, validators } = trial;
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
  await follow(trial, watch, newImage);
  await follow(trial, watch, { ...rollback, ends: "Failed" });
  const { exitCode, stderr } = await newImage.act();
  expect.soft(exitCode === 0 || stderr, "the good image ends the failure").toBe(true);
  const { replicas } = ((await network.object())?.spec?.["validators"] ?? {}) as {
    replicas?: number;
  };
  expect.soft(replicas, "the scale is kept").toEqual(validators);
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

async function pruneAndRestore(trial: Trial, guide: RestoreGuide): Promise<void> {
  const { kube, network } = trial;
  await network.waitForRest(WAIT_MS);
  const [kept, results] = [await retained(kube), await resultsOf(trial)];
  // For each validator a key and a claim. Then treasury, chaos Secret, genesis and backup.
  expect(kept).toHaveLength(2 * trial.validators + 4);
  const { height, blockHash } = await network.nodeStatus(`${NAME}-val-0-0`);
  const instance = `app.kubernetes.io/instance=${NAME}`;
  await guide.backUpWithVelero();
  // First the network: from then on the deletion guard protects nothing.
  await helm(kube, ["uninstall", NAME], { allowFailure: true });
  await kube.run(["delete", PRUNED, "-l", instance, "--ignore-not-found"], { timeoutMs: WAIT_MS });
  await kube.run(["delete", ...RUNS, "--cascade=foreground"], { timeoutMs: WAIT_MS });
  await network.delete();
  expect.soft(await retained(kube), "a prune by the instance label leaves them all").toEqual(kept);
  await guide.restoreWithVelero();
  await network.waitForCondition("Ready", "True", WAIT_MS);
  await network.waitForHeight(height + 2, WAIT_MS);
  const hashNow = await network.rpc("getblockhash", [height]);
  expect
    .soft([hashNow, await retained(kube)], "restore: the chain goes on")
    .toEqual([blockHash, kept]);
  for (const object of RUNS) await until(kube, object, "Complete", WAIT_MS);
  await removeFields(trial);
  const workers = [...(await kube.list("jobs")), ...(await kube.list("pods", "timecoin.dev/task"))];
  expect
    .soft(await resultsOf(trial), "restore: experiment and task show their results")
    .toEqual(results);
  expect.soft(workers.length, "restore: neither runs again").toEqual(0);
}

async function removeFields({ network, validators }: Trial): Promise<void> {
  await network.patch({ template: { metadata: null, scheduling: null } });
  await network.waitForRest(WAIT_MS);
  const pods = await network.pods();
  const clean = pods.filter(
    ({ metadata, spec }) => (metadata.labels?.["team"] ?? spec?.["nodeSelector"]) === undefined,
  );
  const what = "restore: a label and a nodeSelector that leave the spec leave the pods";
  expect.soft([pods.length, clean.length], what).toEqual([validators, validators]);
}

async function demandHelm4(kube: KubeAccess): Promise<void> {
  const version = (await helm(kube, ["version", "--short"])).stdout.trim();
  if (version.startsWith("v4.")) return;
  throw new ToolingError({
    code: "NETWORK_HELM",
    thing: "Helm 4",
    place: kube.cluster.helmPath,
    reason: `it is ${version}, which does not wait by kstatus`,
    action: "Put Helm 4 or micromamba on PATH, then run the same command again.",
  });
}

async function checkControllers(
  trial: Trial,
  product: InstalledProduct,
  programs: ControllerPrograms,
): Promise<void> {
  const { kube, validators } = trial;
  const files = await generatePrometheusFiles(kube, programs.prometheusOperator);
  const { url } = await startClusterPrometheus(kube, product, files);
  await checkScrapes(url, { namespace: kube.namespace, name: NAME, validators });
  await kube.run(["delete", "pod,clusterrolebinding", "prometheus"]);
  await checkFlux(kube, product, programs.helmController);
}

it("follows changes by Helm, outlives a prune and a restore, and works under Flux and the Prometheus Operator", async () => {
  const progress = new Progress();
  const [kstatus, programs] = [await ensureKstatus(progress), await ensureVeleroPrograms(progress)];
  const controllers = await ensureControllers(progress);
  await onCluster("gitops", async (kube, product) => {
    await demandHelm4(kube);
    const trial = {
      kube,
      network: new NetworkHandle(kube, NAME),
      kstatus,
      validators: SCALE < 1 ? 4 : 5,
    };
    await changeByHelm(trial, product);
    await runExperimentAndTask(trial);
    await using velero = await Velero.start(kube, programs);
    using guide = new RestoreGuide(kube, velero.command);
    await pruneAndRestore(trial, guide);
    await checkControllers(trial, product, controllers);
  });
});
