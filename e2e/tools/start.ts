// `npm start`: a cluster, and a TimeCoin network on it. Leaves both running; `npm run down` removes
// them. Options: --name, --workers, --yes (install packages unasked).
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
  // DNS takes a new cluster up to 45 s. The members need it only once they run.
  let applied: AppliedNetwork | undefined;
  const install = async (made: Cluster): Promise<void> => {
    applied = await applyNetwork(made, progress);
  };
  const cluster = await ensureCluster({ name, yes, workers, progress, images, install });
  // A user who starts a second time meanwhile finds a network that works, not a half one.
  await withCacheLock(progress, async () => {
    await showNetwork(applied ?? (await applyNetwork(cluster, progress)), progress);
  });
} catch (error) {
  progress.fail(formatFailure(error));
  // What still runs beside the step that failed ends here, too.
  process.exit(1);
}
