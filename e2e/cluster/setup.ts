// What every cluster test starts from: the cluster of the run, the operator installed on it, and a
// namespace of its own, removed at the end.

import { afterAll, beforeAll } from "vitest";
import { ensureCluster } from "../tools/cluster/cluster.ts";
import { KubeAccess } from "../tools/network/kube-access.ts";
import { ensureOperator, type InstalledProduct } from "../tools/network/operator-release.ts";
import { Progress } from "../tools/progress.ts";

export { smallNetwork } from "../tools/network/small-network.ts";

export interface ClusterFixture {
  readonly kube: KubeAccess;
  readonly product: InstalledProduct;
}

/** The fixture of a test file; usable inside its tests. */
export function useCluster(namespace: string): () => ClusterFixture {
  let fixture: ClusterFixture | undefined;
  beforeAll(async () => {
    const progress = new Progress();
    const name = process.env["TIMECOIN_CLUSTER_NAME"];
    const cluster = await ensureCluster({ name, yes: true, progress });
    const product = await ensureOperator(cluster, progress);
    const kube = new KubeAccess(cluster, namespace);
    await kube.ensureNamespace();
    fixture = { kube, product };
  });
  afterAll(async () => {
    await fixture?.kube.run(["delete", "namespace", namespace, "--wait=true"], {
      timeoutMs: 180_000,
    });
  });
  return () => {
    if (fixture === undefined) throw new Error("the cluster fixture is not ready");
    return fixture;
  };
}
