// Nodes without kubelets in a real cluster. kwok runs on this machine and reports their pods as running, but no process
// runs. Only pods that select these nodes are scheduled there.

import { spawn } from "node:child_process";
import { openSync } from "node:fs";
import { join } from "node:path";
import { endWithThisProcess } from "../../tools/child-processes.ts";
import { cachedFolder, logPath } from "../../tools/cluster/cache.ts";
import { runGo } from "../../tools/cluster/packages/go-toolchain.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import type { Progress } from "../../tools/progress.ts";
import { waitFor } from "../../tools/wait-for.ts";

const KWOK_VERSION = "0.7.0";
const BUILD_MS = 3_600_000;
const REMOVE_MS = 600_000;
const REQUEST_MS = 120_000;
const MARK = "timecoin.dev/kwok";
const SELECTOR = `${MARK}=true`;
const labels = { [MARK]: "true" };
const PODS_A_NODE = 100;
const CLASS = "kwok";

/** The template of a network whose members go to these nodes. */
export const KWOK_TEMPLATE = {
  scheduling: {
    nodeSelector: labels,
    tolerations: [{ key: MARK, operator: "Exists", effect: "NoSchedule" }],
  },
  storage: { size: "1Gi", className: CLASS, deletionPolicy: "Delete" },
};

/** Its path. It is built from its Go module once, which takes minutes. Errors: CLUSTER_GO_MISSING, CLUSTER_GO_BUILD. */
export async function kwokProgram(progress: Progress): Promise<string> {
  const build = async (directory: string): Promise<void> => {
    await progress.step("kwok", `building version ${KWOK_VERSION}`, async () => {
      // Without inlining it compiles sooner.
      const flags = ["-v", "-gcflags=all=-dwarf=false -l", "-gcflags=std=-dwarf=false"];
      const args = ["install", ...flags, `sigs.k8s.io/kwok/cmd/kwok@v${KWOK_VERSION}`];
      const env = { GOBIN: directory };
      await runGo({ args, cwd: directory, timeoutMs: BUILD_MS, log: "kwok-build", env });
    });
  };
  return join((await cachedFolder("kwok", KWOK_VERSION, build)).path, "kwok");
}

function nodeOf(index: number): object {
  const name = `kwok-${index}`;
  const capacity = { cpu: "1000", memory: "1000Gi", pods: `${2 * PODS_A_NODE}` };
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels: { ...labels, "kubernetes.io/hostname": name } },
    spec: { taints: [{ key: MARK, effect: "NoSchedule" }] },
    status: { capacity, allocatable: capacity },
  };
}

/** Nothing ever mounts it. */
const volumeOf = (index: number): object => ({
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name: `kwok-${index}`, labels },
  spec: {
    capacity: { storage: "1Gi" },
    accessModes: ["ReadWriteOnce"],
    storageClassName: CLASS,
    hostPath: { path: "/nonexistent" },
  },
});

const STORAGE_CLASS = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: CLASS, labels },
  provisioner: "kubernetes.io/no-provisioner",
};

/** Nodes and volumes for this many pods while `use` runs. Afterwards they are gone, with all networks of the namespace. */
export async function withKwokNodes<T>(
  kube: KubeAccess,
  { program, pods }: { readonly program: string; readonly pods: number },
  use: () => Promise<T>,
): Promise<T> {
  const log = openSync(logPath("kwok"), "w");
  const args = [
    `--kubeconfig=${kube.cluster.kubeconfigPath}`,
    `--manage-nodes-with-label-selector=${SELECTOR}`,
    "--node-lease-duration-seconds=40",
  ];
  const kwok = spawn(program, args, { stdio: ["ignore", log, log] });
  endWithThisProcess(kwok);
  try {
    await removeAll(kube);
    const nodes = Array.from({ length: Math.ceil(pods / PODS_A_NODE) }, (_, i) => nodeOf(i));
    const volumes = Array.from({ length: pods }, (_, i) => volumeOf(i));
    const list = { apiVersion: "v1", kind: "List", items: [STORAGE_CLASS, ...nodes, ...volumes] };
    await kube.run(["create", "-f", "-"], { input: JSON.stringify(list), timeoutMs: REMOVE_MS });
    return await use();
  } finally {
    await removeAll(kube).finally(() => kwok.kill());
  }
}

/**
 * In this order: a claim stays while its network or its pod does. Each kind goes in one request, because kubectl and the
 * garbage collector would delete thousands of objects one by one.
 */
async function removeAll(kube: KubeAccess): Promise<void> {
  const own = (group: string, kind: string) => `/${group}/namespaces/${kube.namespace}/${kind}?`;
  const marked = (group: string, kind: string) =>
    `/${group}/${kind}?labelSelector=${encodeURIComponent(SELECTOR)}&`;
  const nodes = await kube.list("nodes", SELECTOR);
  const claims = own("api/v1", "persistentvolumeclaims");
  const volumes = marked("api/v1", "persistentvolumes");
  const collections = [
    own("apis/timecoin.dev/v1alpha1", "timecoinnetworks"),
    own("apis/apps/v1", "statefulsets"),
    own("api/v1", "pods"),
    claims,
    volumes,
    own("apis/apps/v1", "controllerrevisions"),
    own("apis/timecoin.dev/v1alpha1", "timecoinnodes"),
    marked("apis/storage.k8s.io/v1", "storageclasses"),
    marked("api/v1", "nodes"),
    // Those of the cluster's DaemonSets.
    ...nodes.map(
      ({ metadata }) =>
        `/api/v1/namespaces/kube-system/pods?fieldSelector=spec.nodeName%3D${metadata.name}&`,
    ),
  ];
  const remove = (collection: string) =>
    kube.run(["delete", "--raw", `${collection}gracePeriodSeconds=0`], { timeoutMs: REQUEST_MS });
  const isEmpty = async (collection: string) => {
    const { stdout } = await kube.run(["get", "--raw", `${collection}limit=1`]);
    return (JSON.parse(stdout) as { readonly items: readonly unknown[] }).items.length === 0;
  };
  for (const collection of collections) {
    await waitFor(`${collection} is deleted`, REMOVE_MS, async () => {
      await remove(collection);
      // Kubernetes takes the finalizers of these away while the rest is deleted.
      const isDone = collection === claims || collection === volumes || (await isEmpty(collection));
      return isDone ? { done: undefined } : { waiting: "some are left" };
    });
  }
  const areGone = async () =>
    (await isEmpty(volumes)) ? { done: undefined } : { waiting: "some are left" };
  await waitFor("the volumes are gone", REMOVE_MS, areGone, 2_000);
}
