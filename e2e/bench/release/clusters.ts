// Each release check gets new kind clusters. An interrupted check may leave a frozen worker or an old operator behind,
// and even an idle cluster takes CPU time from the next measurement.

import { deleteCluster } from "../../tools/cluster/cluster.ts";
import { BENCHMARK_CLUSTERS } from "../on-cluster.ts";

/** Keeps the checks off the user's own cluster, and off the cluster of `npm start`. */
export const CLUSTER_ENV: NodeJS.ProcessEnv = {
  BENCHMARK_CLUSTER_NAME: BENCHMARK_CLUSTERS.releaseChecks,
  KUBE_CONTEXT: undefined,
  IMAGE_REPOSITORY: undefined,
};

export async function deleteBenchmarkClusters(): Promise<void> {
  for (const name of Object.values(BENCHMARK_CLUSTERS)) await deleteCluster(name);
}
