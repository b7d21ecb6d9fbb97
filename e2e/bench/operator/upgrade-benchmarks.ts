// operator.upgrade: the operator is upgraded, downgraded and upgraded again under a running network. The releases so far
// replace no pod (cluster.upgrade checks that), so the earlier operator is this one with a change in its pod template.

import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { type InstalledProduct, installOperator } from "../../tools/network/operator-release.ts";
import { fromRoot, operatorImage } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/progress.ts";
import type { Benchmark } from "../benchmark.ts";
import { exactly, figure } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { gapFigure, OWN_CLUSTER, operatorRolledOut, SpreadNetwork, waitUntil } from "./workers.ts";

const TEMPLATE = "operator/src/desired/pod-template.ts";
const ANNOTATIONS = "...template.metadata.annotations,";

/** Copies the operator's sources and charts, and gives its pods one more annotation. */
function writeEarlierOperator(folder: string): void {
  const { dockerfile, inputs } = operatorImage().spec;
  for (const path of [dockerfile, ...inputs, "charts"])
    cpSync(fromRoot(path), join(folder, path), { recursive: true });
  const source = readFileSync(fromRoot(TEMPLATE), "utf8");
  if (!source.includes(ANNOTATIONS)) throw new Error(`${TEMPLATE} has no "${ANNOTATIONS}"`);
  writeFileSync(join(folder, TEMPLATE), source.replace(ANNOTATIONS, '$& earlier: "true",'));
}

/** Installs an operator, and waits until it has seen the network and has nothing left to do. Returns this checkout's node image. */
export async function settleUnder(
  network: SpreadNetwork,
  checkout: string,
): Promise<InstalledProduct> {
  const product = await installOperator(network.kube.cluster, new Progress(), checkout);
  await operatorRolledOut(network.kube);
  const installedMs = Date.now();
  await waitUntil("the operator has seen the network", async () => {
    return Date.parse(String((await network.object())?.status?.["observedAt"])) > installedMs;
  });
  await network.waitUntilHealthy();
  return product;
}

/** Installs the two operators in turn, `steps` times. */
async function alternate(kube: KubeAccess, product: InstalledProduct, steps: number) {
  using earlier = mkdtempDisposableSync(join(tmpdir(), "timecoin-earlier-"));
  writeEarlierOperator(earlier.path);
  await installOperator(kube.cluster, new Progress(), earlier.path);
  const network = new SpreadNetwork(kube, "demo");
  await network.start(product);
  const isKept = await network.rememberData();
  const uids = async () => (await network.pods()).map(({ metadata }) => metadata.uid);
  let before = await uids();
  const newPods = async () => (await uids()).filter((uid) => !before.includes(uid)).length;
  const replaced = (count: number) => figure("pods replaced in each step", count, exactly(4));
  const control = { fault: "no upgrade", figure: replaced(await newPods()) };
  const [gaps, counts]: [number[], number[]] = [[], []];
  for (let i = 0; i < steps; i++) {
    gaps.push(
      await network.gapDuring(() => settleUnder(network, i % 2 ? earlier.path : fromRoot())),
    );
    counts.push(await newPods());
    before = await uids();
  }
  const figures = [replaced(Math.min(...counts)), gapFigure(10, ...gaps), await isKept()];
  return { figures, control };
}

export const UPGRADE_BENCHMARK: Benchmark = {
  name: "operator.upgrade",
  target: "each step replaces all four pods; no gap over 10 s; the same keys, claims and genesis",
  what: "the operator is upgraded, downgraded and upgraded again, each time with another pod template",
  measure: () => onCluster("upgrade-figures", (...on) => alternate(...on, 3), OWN_CLUSTER),
  small: () => onCluster("upgrade-figures", (...on) => alternate(...on, 1)),
};
