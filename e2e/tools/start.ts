// `npm start`: a cluster, and a TimeCoin network on it. Leaves both running; `npm run down` removes
// them. Options: --consortium (four parties with an operator each), --name, --workers, --yes (install
// packages without asking).
import { withCacheLock } from "./cluster/cache-lock.ts";
import {
  type Cluster,
  type ClusterRequest,
  ensureCluster,
  givenCluster,
} from "./cluster/cluster.ts";
import { formatFailure } from "./coded-error.ts";
import { parseOptions, usageFailure } from "./command-line.ts";
import { nodeImage, operatorImage } from "./network/product-images.ts";
import { writeShellSetup } from "./network/shell-setup.ts";
import { startConsortium } from "./network/start-consortium.ts";
import { type AppliedNetwork, applyNetwork, showNetwork } from "./network/start-network.ts";
import { Progress } from "./progress.ts";

const USAGE = "npm start -- [--consortium] [--name NAME] [--workers N] [--yes]";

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
    throw usageFailure(
      "--consortium runs only on kind: unset KUBE_CONTEXT and IMAGE_REPOSITORY",
      USAGE,
    );
  const cluster = await ensureCluster(request);
  await withCacheLock(progress, () => startConsortium(cluster, progress));
}

try {
  const { values } = parseOptions(
    {
      options: {
        consortium: { type: "boolean", default: false },
        name: { type: "string" },
        workers: { type: "string", default: "0" },
        yes: { type: "boolean", default: false },
        help: { type: "boolean", short: "h", default: false },
      },
    },
    USAGE,
  );
  const { name, yes } = values;
  const images = [nodeImage().spec, operatorImage().spec];
  const start = values.consortium ? consortium : quickstart;
  if (values.help) console.log(`Usage: ${USAGE}`);
  else await start({ name, yes, workers: Number(values.workers), progress, images });
} catch (error) {
  progress.fail(formatFailure(error));
  // Also ends the steps that run in parallel with the failed one.
  process.exit(1);
}
