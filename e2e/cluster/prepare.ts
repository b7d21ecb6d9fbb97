// Prepares the cluster of `npm test`, in the step that the argument names. A test file that runs without these steps
// creates and loads what it lacks.

import { withCacheLock } from "../../tools/cluster/cache-lock.ts";
import { ensureCluster, fetchClusterParts } from "../../tools/cluster/cluster.ts";
import { ensureEngine } from "../../tools/cluster/engine.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { ensureOperator } from "../../tools/network/operator-release.ts";
import { nodeImage, operatorImage } from "../../tools/network/product-images.ts";
import { formatFailure } from "../../tools/programs/coded-error.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { variantSpec } from "../harness/network/image-variants.ts";
import { PreparedVolumes } from "../harness/network/prepared-volumes.ts";

/** More than the claims of 1 GiB in all tests. The provisioner would start a pod for each. */
const VOLUMES = 60;

const progress = new Progress();

/** With the operator and every image of the tests. The images go in one archive, so their base is copied once. */
async function createCluster(): Promise<void> {
  const variants = (["snapshots", "pulled", "crashing"] as const).map(variantSpec);
  await ensureCluster({
    name: process.env["TIMECOIN_CLUSTER_NAME"],
    yes: true,
    progress,
    images: [nodeImage().spec, operatorImage().spec, ...variants],
    install: async (cluster) => {
      // On one node, a second DNS server would only take CPU requests from the pods of the tests.
      const scale = ["scale", "deployment/coredns", "--replicas=1"];
      await new KubeAccess(cluster, "kube-system").run(scale);
      await ensureOperator(cluster, progress);
      await PreparedVolumes.make(new KubeAccess(cluster, "default"), VOLUMES, "standard");
    },
  });
}

try {
  const step = process.argv[2];
  if (step === "engine") await withCacheLock(progress, () => ensureEngine(progress, true));
  else if (step === "parts") await fetchClusterParts(progress);
  else await createCluster();
} catch (error) {
  progress.fail(formatFailure(error));
  // This also ends the steps that run beside the failed one.
  process.exit(1);
}
