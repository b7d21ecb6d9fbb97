// operator.upgrade: the operator is upgraded, downgraded and upgraded again under a running network. With the operator of
// the previous release, no pod may restart. To test a rollout too, a second network runs under this checkout's operator
// and a copy with another pod template.

import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { type InstalledProduct, installOperator } from "../../tools/network/operator-release.ts";
import { fromRoot, operatorImage } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/progress.ts";
import type { Benchmark, SmallRun } from "../benchmark.ts";
import { onRelease } from "../clusters/on-release.ts";
import { PREVIOUS_RELEASE } from "../earlier-checkout.ts";
import { exactly, type Figure, figure } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import {
  gapFigure,
  OWN_CLUSTER,
  operatorRolledOut,
  SpreadNetwork,
  touchedPods,
  waitUntil,
} from "./workers.ts";

const NAMESPACE = "upgrade-figures";
const TEMPLATE = "operator/src/desired/member/pod-template.ts";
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

/** Installs this checkout's operator and that of `earlier` in turn. Returns the restarted pods of each step. */
async function alternate(network: SpreadNetwork, earlier: string, steps: number) {
  const isKept = await network.rememberData();
  const [gaps, restarts]: [number[], number[]] = [[], []];
  for (let i = 0; i < steps; i++) {
    const before = await network.lives();
    gaps.push(await network.gapDuring(() => settleUnder(network, i % 2 ? earlier : fromRoot())));
    restarts.push(touchedPods(before, await network.lives()).length);
  }
  return { restarts, figures: [gapFigure(10, ...gaps), await isKept()] };
}

const fromPreviousRelease = (steps: number): Promise<readonly Figure[]> =>
  onRelease(PREVIOUS_RELEASE, NAMESPACE, async (kube, old, checkout) => {
    const network = new SpreadNetwork(kube, "demo");
    await network.start(old);
    const { restarts, figures } = await alternate(network, checkout, steps);
    const restarted = figure("most pods restarted in a step", Math.max(...restarts), exactly(0));
    return [restarted, ...figures].map((one) => ({
      ...one,
      name: `previous release: ${one.name}`,
    }));
  });

async function fromOtherTemplate(
  kube: KubeAccess,
  product: InstalledProduct,
  steps: number,
): Promise<SmallRun> {
  using earlier = mkdtempDisposableSync(join(tmpdir(), "timecoin-earlier-"));
  writeEarlierOperator(earlier.path);
  await installOperator(kube.cluster, new Progress(), earlier.path);
  const network = new SpreadNetwork(kube, "demo");
  await network.start(product);
  const replaced = (count: number) => figure("pods replaced in each step", count, exactly(4));
  const withoutUpgrade = touchedPods(await network.lives(), await network.lives());
  const control = { fault: "no upgrade", figure: replaced(withoutUpgrade.length) };
  const { restarts, figures } = await alternate(network, earlier.path, steps);
  return { figures: [replaced(Math.min(...restarts)), ...figures], control };
}

async function measure(steps: number, cluster?: typeof OWN_CLUSTER): Promise<SmallRun> {
  const ofRelease = await fromPreviousRelease(steps);
  const run = await onCluster(NAMESPACE, (...on) => fromOtherTemplate(...on, steps), cluster);
  return { ...run, figures: [...ofRelease, ...run.figures] };
}

export const UPGRADE_BENCHMARK: Benchmark = {
  name: "operator.upgrade",
  target:
    "a step restarts no pod, or all four if the template changes; no gap over 10 s; the same keys, claims and genesis",
  what: "the operator is upgraded, downgraded and upgraded again: from the previous release, and from a build with another pod template",
  measure: () => measure(3, OWN_CLUSTER),
  small: () => measure(1),
};
