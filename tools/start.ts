// `npm start`: a cluster, and a TimeCoin network on it. Leaves both running; `npm run down` removes
// them.
import { withCacheLock } from "./cluster/cache-lock.ts";
import {
  type Cluster,
  type ClusterRequest,
  ensureCluster,
  givenCluster,
} from "./cluster/cluster.ts";
import { addClusterOptions, type ClusterOptions } from "./cluster/cluster-options.ts";
import { nodeImage, operatorImage } from "./network/product-images.ts";
import { writeShellSetup } from "./network/shell-setup.ts";
import { startConsortium } from "./network/start-consortium.ts";
import { type AppliedNetwork, applyNetwork, showNetwork } from "./network/start-network.ts";
import { formatFailure } from "./programs/coded-error.ts";
import { createCommand } from "./programs/command-line.ts";
import { Progress } from "./programs/progress.ts";

const command = addClusterOptions(createCommand("npm start --"))
  .description("Starts a cluster with a TimeCoin network. `npm run down` removes them.")
  .option("--consortium", "start four parties with an operator each; only on kind");

const progress = new Progress();

async function quickstart(request: ClusterRequest): Promise<void> {
  // DNS takes up to 45 s on a new cluster. Members need it only once they run, so install meanwhile.
  let applied: AppliedNetwork | undefined;
  const install = async (made: Cluster): Promise<void> => {
    applied = await applyNetwork(made, progress);
  };
  const cluster = await ensureCluster({ ...request, install });
  // Under the lock, a concurrent second start finds a complete network.
  await withCacheLock(progress, async () => {
    if (cluster.isKind) writeShellSetup(cluster);
    await showNetwork(applied ?? (await applyNetwork(cluster, progress)), progress);
  });
}

async function consortium(request: ClusterRequest): Promise<void> {
  if (givenCluster(process.env) !== undefined)
    command.error("--consortium runs only on kind: unset KUBE_CONTEXT and IMAGE_REPOSITORY");
  const cluster = await ensureCluster(request);
  await withCacheLock(progress, () => startConsortium(cluster, progress));
}

try {
  const options = command.parse().opts<ClusterOptions & { readonly consortium?: true }>();
  const { name, workers, yes } = options;
  const images = [nodeImage().spec, operatorImage().spec];
  const start = options.consortium ? consortium : quickstart;
  await start({ name, workers, yes, progress, images });
} catch (error) {
  progress.fail(formatFailure(error));
  // Also ends the steps that run in parallel with the failed one.
  process.exit(1);
}
