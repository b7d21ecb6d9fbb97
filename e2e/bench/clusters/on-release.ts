// A namespace on the cluster of `npm start`, under the operator of an earlier release. The release comes from the git
// history of this checkout, and uses today's libraries and base image.

import { mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ensureCluster } from "../../../tools/cluster/cluster.ts";
import { baseImageNames } from "../../../tools/cluster/versions.ts";
import { KubeAccess } from "../../../tools/network/kube-access.ts";
import { type InstalledProduct, installOperator } from "../../../tools/network/operator-release.ts";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { Progress } from "../../../tools/programs/progress.ts";
import { run } from "../../../tools/programs/run-command.ts";
import { installOperatorOf } from "../../compatibility/other-checkout.ts";
import { chosenClusterName } from "../on-cluster.ts";
import { operatorRolledOut, type SpreadNetwork, waitUntil } from "../operator/workers.ts";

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
  for (const program of ["node", "operator"]) {
    const file = join(folder.path, program, "Dockerfile");
    writeFileSync(
      file,
      readFileSync(file, "utf8").replaceAll(/^FROM node:\S+/gm, `FROM ${baseImageNames.node}`),
    );
  }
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

/**
 * Installs the operator of a checkout, and waits until it has seen the network and has nothing left to do.
 * @returns that checkout's node image.
 */
export async function switchOperator(
  network: SpreadNetwork,
  checkout: string,
): Promise<InstalledProduct> {
  const product = await installOperatorOf(checkout, network.kube.cluster, new Progress());
  await operatorRolledOut(network.kube);
  const installedMs = Date.now();
  await waitUntil("the operator has seen the network", async () => {
    return Date.parse(String((await network.object())?.status?.["observedAt"])) > installedMs;
  });
  await network.waitUntilHealthy();
  return product;
}
