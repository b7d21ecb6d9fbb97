// The working set of pods, as `kubectl top` would show it: read from the kubelets, because most clusters on one machine
// have no metrics server.

import type { KubeAccess, KubeJson } from "../../../tools/network/kube-access.ts";

interface Summary {
  readonly pods: readonly {
    readonly podRef: { readonly uid: string };
    readonly memory?: { readonly workingSetBytes?: number };
  }[];
}

const MIB = 1024 * 1024;

/** Of each of these pods that a kubelet has measured, in MiB. */
export async function podMemoryMiB(
  kube: KubeAccess,
  pods: readonly KubeJson[],
): Promise<readonly number[]> {
  const wanted = new Set(pods.map(({ metadata }) => metadata.uid));
  const nodes = await kube.list("nodes");
  const memory: number[] = [];
  for (const { metadata } of nodes) {
    const path = `/api/v1/nodes/${metadata.name}/proxy/stats/summary`;
    const summary = JSON.parse((await kube.run(["get", "--raw", path])).stdout) as Summary;
    for (const { podRef, memory: used } of summary.pods) {
      if (wanted.has(podRef.uid)) memory.push((used?.workingSetBytes ?? 0) / MIB);
    }
  }
  return memory;
}
