// The modules of another checkout, and its operator and images on a cluster.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Cluster } from "../../tools/cluster/cluster.ts";
import type { InstalledProduct, installOperator } from "../../tools/network/operator-release.ts";
import type { Progress } from "../../tools/programs/progress.ts";

/** @param file a module's path in the checkout. */
export const importFrom = <Module>(checkout: string, file: string): Promise<Module> =>
  import(pathToFileURL(join(checkout, file)).href);

/** @param file a module's path below the checkout's tools, which 0.3.0 keeps in its folder e2e. */
export const importTool = <Module>(checkout: string, file: string): Promise<Module> =>
  importFrom(checkout, join(existsSync(join(checkout, "tools")) ? "" : "e2e", "tools", file));

/** Uses the checkout's own tooling: only that knows which of its files go into its images. */
export async function installOperatorOf(
  checkout: string,
  cluster: Cluster,
  progress: Progress,
): Promise<InstalledProduct> {
  const file = "network/operator-release.ts";
  const theirs = await importTool<{ installOperator: typeof installOperator }>(checkout, file);
  return await theirs.installOperator(cluster, progress);
}
