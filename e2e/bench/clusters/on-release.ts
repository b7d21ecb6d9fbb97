// A namespace on the cluster of `npm start`, under the operator of an earlier release. The release comes from the git
// history of this checkout, and uses today's libraries.

import { mkdtempDisposableSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installOperatorOf } from "../../compatibility/other-checkout.ts";
import { ensureCluster } from "../../tools/cluster/cluster.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { type InstalledProduct, installOperator } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/progress.ts";
import { run } from "../../tools/run-command.ts";
import { chosenClusterName } from "../on-cluster.ts";

const LIMIT = { timeoutMs: 600_000 };

/** `measure` gets the release's node image and checkout, and must install today's operator before it returns. */
export async function onRelease<T>(
  commit: string,
  namespace: string,
  measure: (kube: KubeAccess, old: InstalledProduct, checkout: string) => Promise<T>,
): Promise<T> {
  const progress = new Progress();
  const name = chosenClusterName();
  const kube = new KubeAccess(await ensureCluster({ name, yes: true, progress }), namespace);
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-release-"));
  // A clone, not an archive: the images carry their commit, and are built only once.
  await run(
    "git",
    ["clone", "--quiet", "--shared", "--no-checkout", fromRoot(), folder.path],
    LIMIT,
  );
  await run("git", ["-C", folder.path, "checkout", "--quiet", "--detach", commit], LIMIT);
  symlinkSync(fromRoot("node_modules"), join(folder.path, "node_modules"));
  try {
    await kube.ensureNamespace();
    const old = await installOperatorOf(folder.path, kube.cluster, progress);
    return await measure(kube, old, folder.path);
  } catch (error) {
    await installOperator(kube.cluster, progress);
    throw error;
  } finally {
    await kube.run(["delete", "namespace", namespace, "--ignore-not-found"], LIMIT);
  }
}
