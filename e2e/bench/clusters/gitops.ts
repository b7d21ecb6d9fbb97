// cluster.gitops: one network lives through Helm 4, a prune and a restore by Velero. Whether a change has ended is
// judged by the pods and the chain, never by the conditions that kstatus reads.

import { ensureKstatus } from "../../tools/cluster/packages/kstatus-program.ts";
import { versions } from "../../tools/cluster/versions.ts";
import { ToolingError } from "../../tools/coded-error.ts";
import { loadVariant } from "../../tools/network/image-variants.ts";
import type { KubeAccess, KubeJson } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { RestoreGuide } from "../../tools/network/restore-guide.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { Progress } from "../../tools/progress.ts";
import { run } from "../../tools/run-command.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { onCluster } from "../on-cluster.ts";
import { type Check, Checklist, differs } from "./checklist.ts";
import { KstatusWatch, kstatusOf } from "./kstatus-watch.ts";
import { ensureVeleroPrograms, Velero } from "./velero.ts";

const WAIT_MS = 300_000;
const NAME = "demo";
const API = { apiVersion: "timecoin.dev/v1alpha1" };
const RUNS = ["tcx/slow", "tct/save"];
/** The kinds that a prune looks at. The pods go with their StatefulSets. */
const PRUNED = "secret,pvc,configmap,service,serviceaccount,statefulset,pdb,networkpolicy,tcnode";

interface Trial {
  readonly kube: KubeAccess;
  readonly network: NetworkHandle;
  readonly kstatus: string;
  readonly check: Check;
}

function helm({ cluster, namespace }: KubeAccess, args: readonly string[], input?: string) {
  const target = ["--kubeconfig", cluster.kubeconfigPath, "--kube-context", cluster.context];
  const options = { timeoutMs: 2 * WAIT_MS, allowFailure: true, input };
  return run(cluster.helmPath, [...args, ...target, "--namespace", namespace], options);
}

function upgrade(kube: KubeAccess, flags: readonly string[], input?: string) {
  const chart = fromRoot("charts", "timecoin-network");
  const wait = ["--wait", `--timeout=${WAIT_MS}ms`];
  return helm(kube, ["upgrade", "--install", NAME, chart, ...wait, ...flags], input);
}

interface Change {
  readonly what: string;
  readonly act: () => ReturnType<typeof helm>;
  readonly ends: "Current" | "Failed";
  /** What runs at its end. */
  readonly validators: number;
  readonly tag: string;
}

/** What is not as it is at the end of the change; "" if all is. */
async function unfinished({ network }: Trial, { validators, tag }: Change): Promise<string> {
  const images = (await network.pods()).map(({ spec }) => {
    const [node] = (spec?.["containers"] ?? []) as readonly { readonly image: string }[];
    return node?.image.replace(/@.*/, "").split(":").at(-1);
  });
  const voters = [...(await network.nodeStatuses()).values()].filter(
    ({ self }) => self.lastSignedHeight > 0,
  );
  const wanted = Array.from({ length: validators }, () => tag);
  return differs([images, voters.length], [wanted, validators]);
}

async function follow(trial: Trial, watch: KstatusWatch, change: Change): Promise<void> {
  const { what, ends } = change;
  const { generation } = watch;
  const byKstatus = async (): Promise<void> => {
    const statuses = (await watch.untilEnd(generation, WAIT_MS)).map(({ status }) => status);
    const left = ends === "Current" ? await unfinished(trial, change) : "";
    trial.check(
      `${what}: kstatus is InProgress in ${statuses.length - 1} versions, then ${ends}`,
      differs([statuses[0], statuses.at(-1)], ["InProgress", ends]) || left,
    );
  };
  const byHelm = async (): Promise<void> => {
    const { exitCode, stderr } = await change.act();
    if (ends === "Failed")
      return trial.check(
        `${what}: Helm fails`,
        stderr.includes("status: Failed") ? "" : `exit code ${exitCode}: ${stderr}`,
      );
    const fault = exitCode === 0 ? await unfinished(trial, change) : stderr;
    trial.check(`${what}: Helm returns at its end`, fault);
  };
  await Promise.all([byKstatus(), byHelm()]);
}

function valuesOf(product: InstalledProduct): string {
  const { spec } = smallNetwork(NAME, product, {
    chain: { id: NAME, profile: "Devnet", genesis: { create: { faultInjection: true } } },
    upgrade: { observe: "8s" },
  }) as { readonly spec: { readonly template: object } };
  const template = {
    ...spec.template,
    metadata: { labels: { team: "old" } },
    scheduling: { nodeSelector: { "kubernetes.io/os": "linux" } },
  };
  return JSON.stringify({ spec: { ...spec, template } });
}

async function changeByHelm(trial: Trial, product: InstalledProduct): Promise<void> {
  const { kube, network } = trial;
  const next = await loadVariant(kube.cluster, "next");
  const crashing = await loadVariant(kube.cluster, "crashing");
  // The values say 4 validators throughout.
  const withTag = (tag: string) =>
    upgrade(kube, ["--values", "-", "--set-string", `spec.image.tag=${tag}`], valuesOf(product));
  const scale = async () => {
    await kube.run(["scale", `tcn/${NAME}`, "--replicas", "5"]);
    return await withTag(product.tag);
  };
  const { tag } = product;
  const changes: readonly Change[] = [
    { what: "create", act: () => withTag(tag), ends: "Current", validators: 4, tag },
    { what: "kubectl scale, then helm upgrade", act: scale, ends: "Current", validators: 5, tag },
    { what: "new image", act: () => withTag(next), ends: "Current", validators: 5, tag: next },
    { what: "rollback", act: () => withTag(crashing), ends: "Failed", validators: 5, tag: next },
  ];
  const watch = new KstatusWatch(trial.kstatus, kube);
  try {
    for (const change of changes) await follow(trial, watch, change);
  } finally {
    await watch.close();
  }
  const { exitCode, stderr } = await withTag(next);
  trial.check("the good image ends the failure", exitCode === 0 ? "" : stderr);
  const { validators } = (await network.object())?.spec ?? {};
  trial.check("the scale is kept", differs((validators as { replicas: number }).replicas, 5));
}

async function runOnce({ kube }: Trial): Promise<void> {
  const fault = { target: { count: 1 }, network: { delay: "100ms" } };
  const steps = [{ name: "slow", for: "5s", faults: [fault] }];
  const spec = { baseline: "2s", steps };
  await kube.apply({ ...API, kind: "TimeCoinChaos", metadata: { name: "slow" }, spec });
  await untilComplete(kube, "tcx/slow");
  const backup = { member: "val-4", backup: { claimName: "saved" } };
  const task = { networkRef: { name: NAME }, action: "Snapshot", ...backup };
  await kube.apply({ ...API, kind: "TimeCoinTask", metadata: { name: "save" }, spec: task });
  await untilComplete(kube, "tct/save");
  await waitFor("both have a record of their end", WAIT_MS, async () => {
    const records = (await exported(kube, RUNS)).map(({ metadata }) => metadata.annotations);
    const isRecorded = records.every((each) => JSON.stringify(each).includes("completionTime"));
    return isRecorded ? { done: undefined } : { waiting: JSON.stringify(records) };
  });
}

const untilComplete = (kube: KubeAccess, ...objects: readonly string[]) =>
  kube.run(["wait", ...objects, "--for=condition=Complete", `--timeout=${WAIT_MS}ms`], {
    timeoutMs: 2 * WAIT_MS,
  });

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
  const { kube, network, check } = trial;
  await network.waitForRest(WAIT_MS);
  const [kept, results] = [await retained(kube), await resultsOf(trial)];
  const { height, blockHash } = await network.nodeStatus(`${NAME}-val-0-0`);
  const instance = `app.kubernetes.io/instance=${NAME}`;
  await guide.backUpWithVelero();
  // First the network: from then on the deletion guard protects nothing.
  await helm(kube, ["uninstall", NAME]);
  await kube.run(["delete", PRUNED, "-l", instance, "--ignore-not-found"], { timeoutMs: WAIT_MS });
  await kube.run(["delete", ...RUNS, "--cascade=foreground"], { timeoutMs: WAIT_MS });
  await network.delete();
  // For each validator a key and a claim. Then treasury, chaos Secret, genesis and backup.
  check(
    `a prune by the instance label leaves all ${kept.length} retained objects`,
    differs(kept.length, 14) || differs(await retained(kube), kept),
  );
  await guide.restoreWithVelero();
  await network.waitForCondition("Ready", "True", WAIT_MS);
  await network.waitForHeight(height + 2, WAIT_MS);
  const hashNow = await network.rpc("getblockhash", [height]);
  check("restore: the chain goes on", differs([hashNow, await retained(kube)], [blockHash, kept]));
  await untilComplete(kube, ...RUNS);
  await removeFields(trial);
  const workers = [...(await kube.list("jobs")), ...(await kube.list("pods", "timecoin.dev/task"))];
  check(
    "restore: experiment and task show their results, and do not run again",
    differs(await resultsOf(trial), results) || differs(workers.length, 0),
  );
}

async function removeFields({ kube, network, check }: Trial): Promise<void> {
  const spec = { template: { metadata: null, scheduling: null } };
  await kube.run(["patch", `tcn/${NAME}`, "--type=merge", "-p", JSON.stringify({ spec })]);
  await network.waitForRest(WAIT_MS);
  const pods = await network.pods();
  const stale = pods.filter(
    ({ metadata, spec }) => (metadata.labels?.["team"] ?? spec?.["nodeSelector"]) !== undefined,
  );
  check(
    "restore: a label and a nodeSelector that leave the spec leave the pods",
    differs([pods.length, stale.map(({ metadata }) => metadata.name)], [5, []]),
  );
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

async function measureGitops(say: Say): Promise<Measurement> {
  const progress = new Progress();
  const [kstatus, programs] = [await ensureKstatus(progress), await ensureVeleroPrograms(progress)];
  return await onCluster("gitops", async (kube, product) => {
    const version = await demandHelm4(kube);
    const list = new Checklist(say);
    const trial = { kube, network: new NetworkHandle(kube, NAME), kstatus, check: list.check };
    await changeByHelm(trial, product);
    await runOnce(trial);
    await using velero = await Velero.start(kube, programs);
    using guide = new RestoreGuide(kube, velero.command);
    await pruneAndRestore(trial, guide);
    return list.measurement(`Helm ${version}, Velero ${versions.velero.server}`);
  });
}

export const GITOPS_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "cluster.gitops",
    target:
      "InProgress until create, scale and upgrade end, Failed after a rollback; a prune and a restore lose and repeat nothing",
    what: "a network under Helm 4 and the kstatus library, then a prune by instance label and a restore by Velero",
    measure: measureGitops,
  },
];
