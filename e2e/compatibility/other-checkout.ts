// The modules of another checkout, and its operator and images on a cluster.

import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Cluster } from "../tools/cluster/cluster.ts";
import type { InstalledProduct, installOperator } from "../tools/network/operator-release.ts";
import type { Progress } from "../tools/progress.ts";

/** @param file a module's path in the checkout. */
export const importFrom = <Module>(checkout: string, file: string): Promise<Module> =>
  import(pathToFileURL(join(checkout, file)).href);

/** Uses the checkout's own tooling: only that knows which of its files go into its images. */
export async function installOperatorOf(
  checkout: string,
  cluster: Cluster,
  progress: Progress,
): Promise<InstalledProduct> {
  const tooling = "e2e/tools/network/operator-release.ts";
  const theirs = await importFrom<{ installOperator: typeof installOperator }>(checkout, tooling);
  return await theirs.installOperator(cluster, progress);
}
