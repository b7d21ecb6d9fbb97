// operator.races: disruptions of pods and workers while the operator works. The chain must continue through each, and
// afterwards every validator must sign again without manual help.

import { setTimeout as delay } from "node:timers/promises";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { MISHAPS } from "./mishaps.ts";
import { onOwnCluster, SpreadNetwork } from "./workers.ts";

const INTERVAL_MS = 10_000;
/** Gives a disruption time to take effect before recovery is checked. */
const BETWEEN_MS = 5_000;

async function measureRaces(say: Say, scale: number): Promise<Measurement> {
  const mishaps = MISHAPS.slice(0, Math.ceil(MISHAPS.length * scale));
  return await onOwnCluster("race-figures", async (kube, product) => {
    const network = new SpreadNetwork(kube, "demo");
    await network.start(product);
    const longest: number[] = [];
    for (const { what, happens } of mishaps) {
      const height = await network.height();
      const startedMs = performance.now();
      await happens(network, product);
      await delay(BETWEEN_MS);
      await network.waitUntilHealthy();
      const longestMs = await network.longestIntervalMs(height);
      const tookMs = performance.now() - startedMs;
      say(`${what}: longest interval ${seconds(longestMs)}, well after ${seconds(tookMs)}`);
      longest.push(longestMs);
    }
    const worstMs = Math.max(...longest);
    return {
      figure: `longest interval ${seconds(worstMs)}`,
      pass: scale === 1 && worstMs <= INTERVAL_MS,
      detail: `${mishaps.length} mishaps, each followed by a network in which all validators sign`,
    };
  });
}

export const OPERATOR_RACES_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.races",
    target: "no interval over 10 s, and all validators sign after each",
    what: "drain, rollout and restart at once; evictions, a frozen worker, a missing image, a quota, a sidecar",
    measure: measureRaces,
  },
];
