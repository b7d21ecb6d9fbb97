// What every cluster test starts from: the cluster, the operator on it, and an empty namespace of its own.

import { afterAll, beforeAll } from "vitest";
import { withCacheLock } from "../../tools/cluster/cache-lock.ts";
import { type Cluster, ensureCluster } from "../../tools/cluster/cluster.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { ensureOperator, type InstalledProduct } from "../../tools/network/operator-release.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { DirectAccess } from "./direct-access.ts";

export { smallNetwork } from "../harness/network/small-network.ts";

/** The longest time without progress in a test's namespace. A step that only waits for blocks shows none. */
export const WAIT_MS = 180_000;

const DELETE = { timeoutMs: WAIT_MS };

export interface ClusterFixture {
  readonly kube: KubeAccess;
  readonly product: InstalledProduct;
}

/** Creates a namespace. What an earlier run left in it is deleted first. */
export async function emptyNamespace(cluster: Cluster, namespace: string): Promise<KubeAccess> {
  const kube = new DirectAccess(cluster, namespace);
  await kube.run(["delete", "namespace", namespace, "--ignore-not-found"], DELETE);
  await kube.ensureNamespace();
  return kube;
}

/**
 * Frees the CPU that a namespace uses. On kind its volumes stay until the cluster is deleted, because the
 * provisioner starts a pod to remove each one.
 */
export async function releaseNamespace(kube: KubeAccess): Promise<void> {
  const objects = kube.cluster.isKind ? ["tcx,tct,tcn,pods", "--all"] : ["ns", kube.namespace];
  await kube.run(["delete", ...objects, "--wait=false", "--ignore-not-found"], DELETE);
}

async function install(): Promise<{ cluster: Cluster; product: InstalledProduct }> {
  const progress = new Progress();
  const name = process.env["TIMECOIN_CLUSTER_NAME"];
  const cluster = await ensureCluster({ name, yes: true, progress });
  // Without the lock, files that start together would each install the operator.
  const product = await withCacheLock(progress, () => ensureOperator(cluster, progress));
  return { cluster, product };
}

/** The files of one worker share it. */
let installed: ReturnType<typeof install> | undefined;

/** The fixture of a test file, for use inside its tests. */
export function useCluster(namespace: string): () => ClusterFixture {
  let fixture: ClusterFixture | undefined;
  beforeAll(async () => {
    const { cluster, product } = await (installed ??= install());
    fixture = { kube: await emptyNamespace(cluster, namespace), product };
  });
  afterAll(async () => {
    if (fixture !== undefined) await releaseNamespace(fixture.kube);
  });
  return () => {
    if (fixture === undefined) throw new Error("the cluster fixture is not ready");
    return fixture;
  };
}
