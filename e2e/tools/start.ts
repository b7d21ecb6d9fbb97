// `npm start`: a cluster, and a TimeCoin network on it. Leaves both running; `npm run down` removes
// them. Options: --name, --workers, --yes (install packages without asking).
import { withCacheLock } from "./cluster/cache-lock.ts";
import { type Cluster, ensureCluster } from "./cluster/cluster.ts";
import { formatFailure } from "./coded-error.ts";
import { parseOptions } from "./command-line.ts";
import { nodeImage, operatorImage } from "./network/product-images.ts";
import { type AppliedNetwork, applyNetwork, showNetwork } from "./network/start-network.ts";
import { Progress } from "./progress.ts";

const progress = new Progress();
try {
  const { values } = parseOptions(
    {
      options: {
        name: { type: "string" },
        workers: { type: "string", default: "0" },
        yes: { type: "boolean", default: false },
      },
    },
    "npm start -- [--name NAME] [--workers N] [--yes]",
  );
  const { name, yes } = values;
  const workers = Number(values.workers);
  const images = [nodeImage().spec, operatorImage().spec];
  // DNS takes up to 45 s on a new cluster. Members need it only once they run, so install meanwhile.
  let applied: AppliedNetwork | undefined;
  const install = async (made: Cluster): Promise<void> => {
    applied = await applyNetwork(made, progress);
  };
  const cluster = await ensureCluster({ name, yes, workers, progress, images, install });
  // Under the lock, a concurrent second start finds a complete network.
  await withCacheLock(progress, async () => {
    await showNetwork(applied ?? (await applyNetwork(cluster, progress)), progress);
  });
} catch (error) {
  progress.fail(formatFailure(error));
  // Also ends the steps that run in parallel with the failed one.
  process.exit(1);
}
