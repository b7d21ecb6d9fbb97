// operator.api-cost: what fifty real members cost the API server and the operator.

import { setTimeout as delay } from "node:timers/promises";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../../tools/network/operator-release.ts";
import { PreparedVolumes } from "../../harness/network/prepared-volumes.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { atMost, below, exactly, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { NAME, Payer, stressNetwork } from "../stress/stress-network.ts";
import { operatorMetrics, residentMbOf, sentBetween } from "./operator-metrics.ts";

const STARTED_MS = 1_800_000;
const WATCHED_MS = 300_000;

/** Creates the network of `npm run stress` on prepared volumes, and runs `use` once it is Ready. */
async function withStressNetwork<T>(
  kube: KubeAccess,
  product: InstalledProduct,
  validators: number,
  use: (network: NetworkHandle) => Promise<T>,
): Promise<T> {
  const volumes = await PreparedVolumes.make(kube, validators);
  try {
    const network = new NetworkHandle(kube, NAME);
    const size = { validators, fullNodes: 0 };
    await kube.apply(stressNetwork(size, new Payer(), { product, isPrepared: true }));
    await network.waitForCondition("Ready", "True", STARTED_MS);
    return await use(network);
  } finally {
    await volumes.remove();
  }
}

const measureCost = (say: Say, members: number, watchedMs: number): Promise<Measurement> =>
  onCluster("cost-figures", async (kube, product) => {
    const read = async () => ({ text: await operatorMetrics(kube), atMs: performance.now() });
    const readsFigure = (reads: number, tookMs: number) =>
      timed(
        "reads per member and minute afterwards",
        (60_000 * reads) / members / tookMs,
        below(0.2),
      );
    const before = await read();
    return await withStressNetwork(kube, product, members, async (network) => {
      await network.waitForRest(STARTED_MS);
      const made = await read();
      await delay(watchedMs);
      const rested = await read();
      const { writes } = sentBetween(before.text, made.text, say);
      const mb = Math.max(residentMbOf(made.text), residentMbOf(rested.text));
      return {
        figures: [
          figure("members", (await network.pods()).length, exactly(members)),
          // A slow start has more changes of status to write.
          timed("writes per member until Ready", writes / members, atMost(8)),
          readsFigure(sentBetween(made.text, rested.text, say).reads, rested.atMs - made.atMs),
          timed("memory of the operator", mb, atMost(120), "MB"),
        ],
      };
    });
  });

export const API_COST_BENCHMARK: Benchmark = {
  name: "operator.api-cost",
  target:
    "at most 8 writes per member, under 0.2 reads per member and minute besides watches, at most 120 MB",
  what: "a network of 50 validators is created, and is then idle for 5 minutes",
  measure: (say, scale) =>
    measureCost(say, Math.max(4, Math.round(50 * scale)), WATCHED_MS * scale),
};
