// What every benchmark on a cluster starts from: the cluster of npm start or one of its own, the operator of this
// checkout on it, and an empty namespace that is removed at the end.

import { type ClusterRequest, ensureCluster } from "../../tools/cluster/cluster.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { ensureOperator, type InstalledProduct } from "../../tools/network/operator-release.ts";
import { nodeImage, operatorImage } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/programs/progress.ts";

/** Kind clusters that only benchmarks and the tests of e2e/release use. */
export const BENCHMARK_CLUSTERS = {
  alerts: "timecoin-alerts",
  mesh: "mesh",
  platform: "timecoin-platform",
  production: "timecoin-production",
  rehearsal: "rehearsal",
  releaseTests: "timecoin-checks",
  workers: "timecoin-ops",
} as const;

/** The tests of e2e/release set the first variable, because local nodes refuse an unknown one that begins with TIMECOIN_. */
export const chosenClusterName = (): string | undefined =>
  process.env["BENCHMARK_CLUSTER_NAME"] ?? process.env["TIMECOIN_CLUSTER_NAME"];

export async function onCluster<T>(
  namespace: string,
  measure: (kube: KubeAccess, product: InstalledProduct) => Promise<T>,
  request: Pick<ClusterRequest, "name" | "workers" | "isIpv6" | "isOldest"> = {},
): Promise<T> {
  const progress = new Progress();
  const images = [nodeImage().spec, operatorImage().spec];
  const name = chosenClusterName();
  const cluster = await ensureCluster({ name, ...request, yes: true, progress, images });
  const product = await ensureOperator(cluster, progress);
  const kube = new KubeAccess(cluster, namespace);
  const remove = () =>
    kube.run(["delete", "namespace", namespace, "--ignore-not-found"], { timeoutMs: 600_000 });
  // An interrupted run may have left it.
  await remove();
  await kube.ensureNamespace();
  try {
    return await measure(kube, product);
  } finally {
    await remove();
  }
}
