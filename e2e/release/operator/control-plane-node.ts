// Administers the control plane's node: stops Kubernetes components, and restores etcd to an older state.

import { docker } from "../../../tools/cluster/docker.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { OWN_CLUSTER, waitUntil } from "../../bench/operator/workers.ts";

type Part = "etcd" | "kube-apiserver" | "kube-controller-manager" | "kube-scheduler";

const ALL: readonly Part[] = [
  "kube-apiserver",
  "etcd",
  "kube-controller-manager",
  "kube-scheduler",
];
const MANIFESTS = "/etc/kubernetes/manifests";
const ETCD = "/var/lib/etcd";
const COPY = "/root/etcd-before";

const on = async (node: string, command: readonly string[], allowFailure = false) =>
  await docker(["exec", node, ...command], { timeoutMs: 120_000, allowFailure });

const CONTROL_PLANE = `${OWN_CLUSTER.name}-control-plane`;

export const onNode = async (...command: readonly string[]): Promise<string> =>
  (await on(CONTROL_PLANE, command)).stdout;

/** Does something while parts of the control plane do not run. Ends once the API server responds again. */
export async function withoutParts<T>(
  kube: KubeAccess,
  parts: readonly Part[],
  act: () => Promise<T>,
): Promise<T> {
  for (const part of parts) await onNode("mv", `${MANIFESTS}/${part}.yaml`, "/root/");
  try {
    for (const part of parts) {
      await waitUntil(`${part} ends`, async () => {
        const { exitCode } = await on(CONTROL_PLANE, ["pgrep", "-f", `^${part} `], true);
        return exitCode !== 0;
      });
    }
    return await act();
  } finally {
    for (const part of parts) await onNode("mv", `/root/${part}.yaml`, `${MANIFESTS}/`);
    await waitUntil("the API server responds", async () => {
      const { exitCode } = await kube.run(["get", "--raw", "/readyz"], { allowFailure: true });
      return exitCode === 0;
    });
  }
}

/**
 * Puts the state of etcd back to what it was before `meanwhile`. All parts of Kubernetes start again with it, as its
 * guide for a restore requires. The operator does not.
 */
export async function restoreAfter(
  kube: KubeAccess,
  meanwhile: () => Promise<void>,
): Promise<void> {
  await withoutParts(kube, ALL, () => onNode("cp", "-a", ETCD, COPY));
  await meanwhile();
  await withoutParts(kube, ALL, async () => {
    await onNode("rm", "-rf", `${ETCD}/member`);
    await onNode("mv", `${COPY}/member`, `${ETCD}/`);
    await onNode("rm", "-r", COPY);
  });
  for (const { metadata } of await kube.list("nodes"))
    await on(metadata.name, ["systemctl", "restart", "kubelet"]);
  // Their caches hold pods that no longer exist, and they would block traffic to the new ones.
  for (const kind of ["daemonset", "deployment"]) {
    await kube.run(["--namespace", "kube-system", "rollout", "restart", kind]);
  }
}
