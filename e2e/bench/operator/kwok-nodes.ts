// Nodes without kubelets in a real cluster. kwok runs on this machine and says that their pods run; no process does. Only
// pods that ask for these nodes get there. Used by cost-benchmarks.ts.

import { spawn } from "node:child_process";
import { openSync } from "node:fs";
import { join } from "node:path";
import { endWithThisProcess } from "../../tools/child-processes.ts";
import { cachedFolder, logPath } from "../../tools/cluster/cache.ts";
import { runGo } from "../../tools/cluster/packages/go-toolchain.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import type { Progress } from "../../tools/progress.ts";

const KWOK_VERSION = "0.7.0";
const BUILD_MS = 3_600_000;
const REMOVE_MS = 1_800_000;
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
  const room = { cpu: "1000", memory: "1000Gi", pods: `${2 * PODS_A_NODE}` };
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels: { ...labels, "kubernetes.io/hostname": name } },
    spec: { taints: [{ key: MARK, effect: "NoSchedule" }] },
    status: { capacity: room, allocatable: room },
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

/** Nodes and volumes for so many pods while `use` runs. Afterwards they are gone, with all networks of the namespace. */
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

/** In this order: a claim stays while its network or its pod does, and only kwok ends such a pod. */
async function removeAll(kube: KubeAccess): Promise<void> {
  const remove = (...what: readonly string[]) =>
    kube.run(["delete", ...what], { timeoutMs: REMOVE_MS });
  for (const kind of ["timecoinnetworks", "persistentvolumeclaims"]) await remove(kind, "--all");
  const nodes = await kube.list("nodes", SELECTOR);
  await remove("persistentvolumes,storageclasses,nodes", "-l", SELECTOR);
  // Those of the cluster's DaemonSets.
  for (const { metadata } of nodes)
    await remove(
      "pods",
      "--namespace=kube-system",
      "--force",
      `--field-selector=spec.nodeName=${metadata.name}`,
    );
}
