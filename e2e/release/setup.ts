// Runs before each file of this folder that uses real time. These tests drain workers, stop the operator and delete the CRDs, so they never
// use the user's own cluster or that of `npm start`. Each file gets new clusters: an interrupted one may have left a
// frozen worker or an old operator behind, and even an idle cluster takes CPU time.

import { afterAll, beforeAll } from "vitest";
import { deleteCluster } from "../../tools/cluster/cluster.ts";
import { BENCHMARK_CLUSTERS } from "../bench/on-cluster.ts";

delete process.env["KUBE_CONTEXT"];
delete process.env["IMAGE_REPOSITORY"];
process.env["BENCHMARK_CLUSTER_NAME"] = BENCHMARK_CLUSTERS.releaseTests;

/** A test with a cluster of its own deletes that one itself. */
async function deleteSharedClusters(): Promise<void> {
  await deleteCluster(BENCHMARK_CLUSTERS.releaseTests);
  await deleteCluster(BENCHMARK_CLUSTERS.workers);
}

beforeAll(deleteSharedClusters);
afterAll(deleteSharedClusters);
