// net.memory: how large four real daemons become: after 1,000 blocks, and while 40,000 payments that were
// signed before are sent to them as fast as they take them. net.backlog: the same payments while the chain is halted.

import { setTimeout as sleep } from "node:timers/promises";
import { compiledDaemon } from "../tools/processes/compiled-daemon.ts";
import { allReach, type LocalNetwork, withNetwork } from "../tools/processes/local-network.ts";
import { type Part, SpreadCoins } from "../tools/processes/spread-coins.ts";
import type { Benchmark, Measurement, Say } from "./benchmark.ts";

const VALIDATORS = 4;
const BLOCKS = 1_000;
const BLOCKS_MS = 300_000;
const START_MS = 60_000;
const SAMPLE_MS = 100;
const QUIET_MIB = 150;
const PEAK_MIB = 300;
const PAYMENTS = 40_000;
const SPLITS = 100;
const CLIENTS = 16;
const INTERVAL_MS = 1_000;
/** A full pool refuses; what it refused is sent again. */
const RETRY_MS = 500;

const largest = (network: LocalNetwork): number =>
  Math.max(...network.nodes.map((node) => node.residentMiB()));

async function withRunningNetwork<T>(
  emptyBlockIntervalMs: number,
  use: (network: LocalNetwork) => Promise<T>,
): Promise<T> {
  return await withNetwork(
    { validators: VALIDATORS, emptyBlockIntervalMs, entry: compiledDaemon() },
    async (network) => {
      await network.startAndReach(1, START_MS);
      return await use(network);
    },
  );
}

async function afterBlocks(blocks: number): Promise<number> {
  return await withRunningNetwork(50, async (network) => {
    await network.node(0).waitForHeight(blocks, BLOCKS_MS);
    return largest(network);
  });
}

async function sendAll(network: LocalNetwork, coins: SpreadCoins, parts: Part[]): Promise<void> {
  const signed = parts.map((part) => coins.spread(part, 1).tx);
  const client = async (index: number): Promise<void> => {
    for (let tx = signed.pop(); tx !== undefined; tx = signed.pop()) {
      const again = tx;
      await coins.send(tx, index % network.nodes.length).catch(async () => {
        signed.push(again);
        await sleep(RETRY_MS);
      });
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, (_, index) => client(index)));
  await coins.poolsEmpty();
}

async function underPayments(payments: number, say: Say): Promise<number> {
  return await withRunningNetwork(INTERVAL_MS, async (network) => {
    const coins = new SpreadCoins(network);
    const splits = Math.max(1, Math.round((SPLITS * payments) / PAYMENTS));
    const first = await coins.split(coins.coin(0), splits);
    const parts: Part[] = [];
    for (const part of first) parts.push(...(await coins.split(part, PAYMENTS / SPLITS)));
    say(`${parts.length} coins, ${Math.round(largest(network))} MiB`);
    let peak = 0;
    const timer = setInterval(() => {
      peak = Math.max(peak, largest(network));
    }, SAMPLE_MS);
    try {
      await sendAll(network, coins, parts);
    } finally {
      clearInterval(timer);
    }
    return peak;
  });
}

/** Two validators are away while the payments come, so the mempool fills up. Then the chain goes on. */
async function measureBacklog(say: Say, scale: number): Promise<Measurement> {
  return await withRunningNetwork(INTERVAL_MS, async (network) => {
    const coins = new SpreadCoins(network);
    const parts = await coins.many(Math.round(PAYMENTS * scale));
    // Restart, so that the peak is not that of making the coins.
    await Promise.all(network.nodes.map((node) => node.end("SIGTERM")));
    const [present, away] = [network.nodes.slice(0, 2), network.nodes.slice(2)];
    for (const node of present) node.start();
    await allReach(present, 1, START_MS);
    const signed = parts.map((part) => coins.spread(part, 1).tx);
    const client = async (): Promise<void> => {
      for (let tx = signed.pop(); tx !== undefined; tx = signed.pop()) {
        await coins.send(tx).catch(() => undefined);
      }
    };
    await Promise.all(Array.from({ length: CLIENTS }, client));
    const { size } = await network.node(0).rpc<{ size: number }>("getmempoolinfo");
    const peakMiB = (): number =>
      Math.round(Math.max(...network.nodes.map((node) => node.peakResidentMiB())));
    const waitingMiB = peakMiB();
    say(`${size} wait: ${waitingMiB} MiB`);
    for (const node of away) node.start();
    await coins.poolsEmpty();
    return {
      figure: `peak ${waitingMiB} MiB while they wait, ${peakMiB()} MiB until they are final`,
      pass: scale === 1 && peakMiB() < PEAK_MIB,
      detail: `of ${parts.length} payments the pool took ${size}; the largest daemon, resident`,
    };
  });
}

async function measureMemory(say: Say, scale: number): Promise<Measurement> {
  const blocks = Math.max(10, Math.round(BLOCKS * scale));
  const quiet = await afterBlocks(blocks);
  say(`${blocks} blocks: ${Math.round(quiet)} MiB`);
  const payments = Math.round(PAYMENTS * scale);
  const peak = await underPayments(payments, say);
  return {
    figure: `${Math.round(quiet)} MiB after ${blocks} blocks, peak ${Math.round(peak)} MiB with ${payments} payments`,
    pass: scale === 1 && quiet < QUIET_MIB && peak < PEAK_MIB,
    detail: "the largest of four daemons on loopback, resident",
  };
}

export const MEMORY_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "net.memory",
    target: `< ${QUIET_MIB} MiB after 1,000 blocks, peak < ${PEAK_MIB} MiB with 40,000 payments`,
    what: "resident memory of four daemons",
    measure: measureMemory,
  },
  {
    name: "net.backlog",
    target: `peak < ${PEAK_MIB} MiB`,
    what: "resident memory of four daemons that get 40,000 payments while their chain is halted",
    measure: measureBacklog,
  },
];
