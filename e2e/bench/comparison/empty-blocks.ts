// The trial without transactions: what a block a second costs.

import { setTimeout as sleep } from "node:timers/promises";
import { atMost } from "../figure.ts";
import { blocksOf, type Chain, type DecidedBlock, intervalMsOf } from "./chain.ts";
import { median } from "./median.ts";
import { total } from "./total.ts";
import type { Trial, TrialRun, Values } from "./trial.ts";
import { withChain } from "./with-chain.ts";

const SETTLE_MS = 15_000;

interface Window {
  readonly seconds: number;
  readonly cpuMs: number;
  readonly sentBytes: number;
  readonly residentMiB: readonly number[];
  readonly blocks: readonly DecidedBlock[];
}

const cpuMsOf = (chain: Chain): number => total(chain.nodes.map((node) => node.cpuMs()));

/** What happens during the run's seconds, once the network has settled. */
async function watched(
  { contender, validators, seconds }: TrialRun,
  blockMs: number,
): Promise<Window> {
  return await withChain(contender, { validators, blockMs }, SETTLE_MS, async (chain) => {
    const [sentBytes, height] = [await chain.sentBytes(), await chain.height()];
    const [startMs, startCpuMs] = [performance.now(), cpuMsOf(chain)];
    await sleep(seconds * 1_000);
    const [elapsedMs, cpuMs] = [performance.now() - startMs, cpuMsOf(chain) - startCpuMs];
    const blocks = await blocksOf(chain, height, await chain.height());
    return {
      seconds: elapsedMs / 1_000,
      cpuMs,
      sentBytes: (await chain.sentBytes()) - sentBytes,
      residentMiB: chain.nodes.map((node) => node.residentMiB()),
      blocks,
    };
  });
}

async function measureIdle(run: TrialRun): Promise<Values> {
  const { seconds, cpuMs, sentBytes, residentMiB, blocks } = await watched(run, 1_000);
  const pace = intervalMsOf(blocks);
  return {
    cpu: (cpuMs / seconds) * (pace / 1_000),
    pace,
    idleMemory: median(residentMiB),
    sent: sentBytes / 1_000 / run.validators / seconds,
  };
}

export const IDLE_TRIAL: Trial = {
  name: "idle",
  validators: [4, 16, 50],
  quantities: {
    cpu: {
      what: "CPU of all nodes",
      unit: "ms",
      ratio: { what: "CPU against CometBFT's", target: atMost(0.3) },
    },
    idleMemory: {
      what: "memory of a node",
      unit: "MiB",
      // Measured sizes, which must not rise.
      target: { 4: atMost(107), 16: atMost(110), 31: atMost(116), 50: atMost(117) },
    },
  },
  measure: measureIdle,
};
