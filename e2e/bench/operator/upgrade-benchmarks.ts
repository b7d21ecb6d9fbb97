// operator.upgrade: the operator is upgraded, downgraded and upgraded again under a running network. The earlier
// version precedes the last change of operator/test/golden, so that members are replaced each time.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type InstalledProduct, installOperator } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/progress.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { checkOutBefore } from "../earlier-checkout.ts";
import { onOwnCluster, operatorRolledOut, SETTLED_MS, SpreadNetwork } from "./workers.ts";

const INTERVAL_MS = 10_000;

/** Installs an operator, and waits until it has seen the network and has nothing left to do. Returns this checkout's node image. */
export async function settleUnder(
  network: SpreadNetwork,
  checkout: string,
): Promise<InstalledProduct> {
  const { cluster } = network.kube;
  const product = await installOperator(cluster, new Progress(), checkout);
  await operatorRolledOut(network.kube);
  const installedMs = Date.now();
  await waitFor("the operator has seen the network", SETTLED_MS, async () => {
    const { observedAt = "" } = ((await network.object())?.status ?? {}) as { observedAt?: string };
    return Date.parse(observedAt) > installedMs ? { done: undefined } : { waiting: observedAt };
  });
  await network.waitUntilHealthy();
  return product;
}

async function measureUpgrade(say: Say): Promise<Measurement> {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-before-"));
  try {
    const commit = await checkOutBefore(folder, "--", "operator/test/golden");
    return await onOwnCluster("upgrade-figures", async (kube, product) => {
      const network = new SpreadNetwork(kube, "demo");
      await installOperator(kube.cluster, new Progress(), folder);
      await network.start(product);
      const fingerprint = await network.fingerprint();
      const longest: number[] = [];
      for (const [what, checkout] of [
        ["upgraded", fromRoot()],
        [`taken back to ${commit}`, folder],
        ["upgraded again", fromRoot()],
      ] as const) {
        const height = await network.height();
        const before = new Set((await network.pods()).map(({ metadata }) => metadata.uid));
        await settleUnder(network, checkout);
        const replaced = (await network.pods()).filter(({ metadata }) => !before.has(metadata.uid));
        const longestMs = await network.longestIntervalMs(height);
        say(`${what}: ${replaced.length} pods replaced, longest interval ${seconds(longestMs)}`);
        longest.push(longestMs);
      }
      const isKept = (await network.fingerprint()) === fingerprint;
      const worstMs = Math.max(...longest);
      return {
        figure: `longest interval ${seconds(worstMs)}, ${isKept ? "nothing" : "something"} lost`,
        pass: isKept && worstMs <= INTERVAL_MS,
        detail: `from ${commit} to this checkout, back, and up again; each time all validators signed afterwards`,
      };
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export const OPERATOR_UPGRADE_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.upgrade",
    target: "no interval over 10 s, and the same keys, claims and genesis afterwards",
    what: "the operator is upgraded, taken back and upgraded again under a running network",
    measure: measureUpgrade,
  },
];
