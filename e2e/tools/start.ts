// `npm start`: a cluster, and a TimeCoin network on it. Leaves both running; `npm run down` removes
// them. Options: --name, --workers, --yes (install packages unasked).
import { withCacheLock } from "./cluster/cache-lock.ts";
import { type Cluster, ensureCluster } from "./cluster/cluster.ts";
import { formatFailure } from "./coded-error.ts";
import { parseOptions } from "./command-line.ts";
import { ensureOperator } from "./network/operator-release.ts";
import { nodeImage, operatorImage } from "./network/product-images.ts";
import { startNetwork } from "./network/start-network.ts";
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
  // The operator needs no DNS, which takes a new cluster 20 s or more.
  const install = async (made: Cluster) => await ensureOperator(made, progress);
  const cluster = await ensureCluster({ name, yes, workers, progress, images, install });
  // A user who starts a second time meanwhile finds a network that works, not a half one.
  await withCacheLock(progress, async () => await startNetwork(cluster, progress));
} catch (error) {
  progress.fail(formatFailure(error));
  // What still runs beside the step that failed ends here, too.
  process.exit(1);
}
