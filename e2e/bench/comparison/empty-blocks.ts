// The trials without transactions: what a block a second costs, and how fast blocks can come.

import { setTimeout as sleep } from "node:timers/promises";
import { blocksOf, type Chain, type DecidedBlock, intervalMsOf } from "./chain.ts";
import { total } from "./counters.ts";
import { median } from "./median.ts";
import type { Trial, TrialRun } from "./trial.ts";
import { withChain } from "./with-chain.ts";

const SETTLE_MS = 15_000;
/** A node must not need a second round for more blocks than these. */
const MAX_LATE_SHARE = 0.01;

interface Window {
  readonly seconds: number;
  readonly cpuMs: number;
  readonly sentBytes: number;
  readonly residentMiB: readonly number[];
  readonly blocks: readonly DecidedBlock[];
}

const cpuMsOf = (chain: Chain): number => total(chain.nodes.map((node) => node.cpuMs()));

/** What happens in so many seconds once the network has settled. */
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

async function measureIdle(run: TrialRun): Promise<Readonly<Record<string, number>>> {
  const { seconds, cpuMs, sentBytes, residentMiB, blocks } = await watched(run, 1_000);
  const pace = intervalMsOf(blocks);
  return {
    cpu: (cpuMs / seconds) * (pace / 1_000),
    pace,
    idleMemory: median(residentMiB),
    sent: sentBytes / 1_000 / run.validators / seconds,
  };
}

async function measureFastest(run: TrialRun): Promise<Readonly<Record<string, number>>> {
  const { blocks } = await watched(run, 0);
  const late = blocks.filter(({ round }) => round > 0).length;
  if (late > MAX_LATE_SHARE * blocks.length) {
    throw new Error(`${late} of ${blocks.length} blocks needed more than one round`);
  }
  return { interval: intervalMsOf(blocks) };
}

export const IDLE_TRIAL: Trial = {
  name: "idle",
  validators: [4, 16, 50],
  figures: {
    cpu: {
      what: "CPU time of all nodes for an empty block, one a second",
      unit: "ms",
      ratioTarget: 0.3,
    },
    pace: { what: "time between these blocks", unit: "ms" },
    idleMemory: {
      what: "resident memory of a node, a block a second",
      unit: "MiB",
      // Measured sizes, which must not rise.
      targets: { 4: 107, 16: 110, 31: 116, 50: 117 },
    },
    sent: { what: "sent to peers by a node, a block a second", unit: "kB/s" },
  },
  measure: measureIdle,
};

export const FASTEST_TRIAL: Trial = {
  name: "fastest",
  validators: [4, 16],
  figures: {
    interval: {
      what: "time between empty blocks, as fast as they come",
      unit: "ms",
    },
  },
  measure: measureFastest,
};
