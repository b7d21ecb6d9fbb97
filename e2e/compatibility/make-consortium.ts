// Follows the consortium tutorial of a checkout, and records the namespace of one of its four parties.

import { disposableFolder } from "../../tools/cluster/cache.ts";
import type * as Tutorial from "../../tools/network/consortium-tutorial.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { fixturePaths } from "./fixtures.ts";
import { importTool } from "./other-checkout.ts";
import { type InstalledRelease, untilAtRest, writeRecording } from "./recording.ts";

export async function makeConsortium({
  release,
  checkout,
  cluster,
}: InstalledRelease): Promise<void> {
  const { ConsortiumTutorial, FOUNDERS, NETWORK } = await importTool<typeof Tutorial>(
    checkout,
    "network/consortium-tutorial.ts",
  );
  using folder = disposableFolder("consortium-fixture");
  const tutorial = new ConsortiumTutorial(cluster, folder.path);
  const kube = new KubeAccess(cluster, FOUNDERS[0]);
  if ((await kube.find("namespace", kube.namespace)) !== undefined) await tutorial.cleanUp();
  await kube.ensureNamespace();
  await tutorial.installOperators();
  await tutorial.applyNetworks();
  await tutorial.publishEntries();
  await tutorial.assemble();
  await tutorial.accept();
  await tutorial.waitForChain();
  await untilAtRest(new NetworkHandle(kube, NETWORK));
  await writeRecording(kube, fixturePaths(release).consortium);
  await tutorial.cleanUp();
}
