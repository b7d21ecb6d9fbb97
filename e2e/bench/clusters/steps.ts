// Steps that several benchmarks on a cluster share.

import { isDeepStrictEqual } from "node:util";
import {
  type ClusterRequest,
  deleteCluster,
  givenCluster,
} from "../../../tools/cluster/cluster.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import type { NetworkHandle } from "../../../tools/network/network-handle.ts";
import { ToolingError } from "../../../tools/programs/coded-error.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { until } from "../chaos/networks.ts";
import { onCluster } from "../on-cluster.ts";

export const WAIT_MS = 600_000;

/** Refuses to run on the user's cluster, for this reason. */
export function demandKind(reason: string): void {
  if (givenCluster(process.env) === undefined) return;
  const setting = { thing: "KUBE_CONTEXT", place: "the environment", reason };
  throw new ToolingError({ code: "BENCHMARK_USAGE", ...setting });
}

/** Runs `measure` on a new kind cluster, which is removed at the end. */
export async function onTemporaryCluster<T>(
  request: ClusterRequest & { readonly name: string },
  ...[namespace, measure]: Parameters<typeof onCluster<T>>
): Promise<T> {
  try {
    return await onCluster(namespace, measure, request);
  } finally {
    await deleteCluster(request.name);
  }
}

/** Waits until `read` returns `wanted`. */
export function untilEqual(
  what: string,
  read: () => Promise<unknown>,
  wanted: unknown,
  timeoutMs = WAIT_MS,
) {
  const probe = async () => {
    const value = await read();
    return isDeepStrictEqual(value, wanted) ? { done: value } : { waiting: JSON.stringify(value) };
  };
  return waitFor(what, timeoutMs, probe, 1_000);
}

/** Waits until there are exactly `members` pods, and each has the block at `height`. */
export function untilAllHave(network: NetworkHandle, members: number, height: number) {
  const behind = async () =>
    (await network.waitForMembers(members, WAIT_MS)).filter((one) => one.height < height).length;
  return untilEqual(`no member is below height ${height}`, behind, 0);
}

/** Runs the task `save`, which copies the member's chain to the claim `saved`. */
export async function backUpMember(kube: KubeAccess, network: string, member: string) {
  const backup = { claimName: "saved" };
  await kube.apply({
    apiVersion: "timecoin.dev/v1alpha1",
    kind: "TimeCoinTask",
    metadata: { name: "save" },
    spec: { networkRef: { name: network }, action: "Snapshot", member, backup },
  });
  await until(kube, "tct/save", "Succeeded", WAIT_MS);
}
