// The operator on a cluster, by its own charts: the CRD chart first, then the operator, which waits
// until it is ready. Installing again changes nothing unless an image or a chart changed.

import { basename, join } from "node:path";
import { logPath } from "../cluster/cache.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { kubectl } from "../cluster/kubectl.ts";
import type { Progress } from "../progress.ts";
import { run } from "../run-command.ts";
import { fromRoot, nodeImage, operatorImage, type ProductImage } from "./product-images.ts";

export const OPERATOR_NAMESPACE = "timecoin-system";

/** The node image's name and tag as pods of this cluster use them. */
export interface InstalledProduct {
  readonly repository: string;
  readonly tag: string;
}

/** Builds and loads both images, installs CRDs and operator; these two of another checkout, where one is named. */
export async function installOperator(
  cluster: Cluster,
  progress: Progress,
  checkout: string = fromRoot(),
): Promise<InstalledProduct> {
  const provide = async ({ spec }: ProductImage): Promise<string> => {
    await cluster.buildImage(spec);
    return await cluster.loadImage(spec.image);
  };
  const provideBoth = async () =>
    [await provide(nodeImage()), await provide(operatorImage(checkout))] as const;
  const helm = async (chart: string, args: readonly string[]) =>
    await installChart({ cluster, progress }, join(checkout, "charts", chart), args);
  const [, [nodeName, operatorName]] = await Promise.all([
    helm("timecoin-crds", []),
    provideBoth(),
  ]);
  const image = splitImage(operatorName);
  await helm("timecoin-operator", [
    "--set-string",
    `image.repository=${image.repository},image.tag=${image.tag},watchNamespace=*`,
    "--wait",
    "--timeout",
    "180s",
  ]);
  return splitImage(nodeName);
}

async function installChart(
  { cluster, progress }: { readonly cluster: Cluster; readonly progress: Progress },
  folder: string,
  args: readonly string[],
): Promise<void> {
  const chart = basename(folder);
  const log = logPath(`helm-${chart}`);
  await forgetKilled(cluster, chart);
  await progress.step("helm", `installing ${chart}`, async () => {
    await run(
      cluster.helmPath,
      [
        "upgrade",
        "--install",
        chart,
        folder,
        "--kubeconfig",
        cluster.kubeconfigPath,
        "--kube-context",
        cluster.context,
        "--namespace",
        OPERATOR_NAMESPACE,
        "--create-namespace",
        ...args,
      ],
      {
        timeoutMs: 240_000,
        logFile: log,
        failure: {
          code: "NETWORK_HELM",
          action: `Read ${log} and \`kubectl -n ${OPERATOR_NAMESPACE} get pods,events\`, then run the same command again.`,
        },
      },
    );
  });
}

/**
 * A helm that was killed leaves a record that keeps every later one from its work. On a cluster of this cache nobody
 * else installs; on one of the user's somebody may be at it, and helm's own words tell.
 */
async function forgetKilled(cluster: Cluster, release: string): Promise<void> {
  if (!cluster.isKind) return;
  const pending = "status in (pending-install,pending-upgrade,pending-rollback)";
  const records = ["secret", "-l", `owner=helm,name=${release},${pending}`];
  await kubectl(cluster, ["--namespace", OPERATOR_NAMESPACE, "delete", ...records], {
    timeoutMs: 30_000,
  });
}

function splitImage(name: string): InstalledProduct {
  const at = name.lastIndexOf(":");
  return { repository: name.slice(0, at), tag: name.slice(at + 1) };
}
