// net.memory: how large four real daemons become: after 1,000 blocks, and while 40,000 payments that were
// signed before are sent to them as fast as they take them. net.backlog: the same payments while the chain is halted.

import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { compiledDaemon } from "../tools/processes/compiled-daemon.ts";
import { allReach, type LocalNetwork, withNetwork } from "../tools/processes/local-network.ts";
import { type Benchmark, type Measurement, NO_TARGET, type Say } from "./benchmark.ts";
import { OfferedLoad } from "./comparison/offered-load.ts";
import { paymentsOn } from "./comparison/timecoin-api.ts";

const VALIDATORS = 4;
const BLOCKS = 1_000;
const BLOCKS_MS = 300_000;
const START_MS = 60_000;
const SAMPLE_MS = 100;
const PAYMENTS = 40_000;
const INTERVAL_MS = 1_000;
/** Sending, and the wait for finality after it, may each take so long. */
const LONGEST_SECONDS = 300;
/** For so long a halted chain is offered payments. */
const HALTED_SECONDS = 20;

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

/** Payments that do not depend on each other, for the first `entries` nodes. */
async function loadOf(network: LocalNetwork, payments: number, entries: number) {
  const urls = network.nodes.slice(0, entries).map(({ plan }) => rpcUrlOf(plan));
  const load = new OfferedLoad(urls, await paymentsOn(network, urls, payments));
  load.prepare(payments);
  return load;
}

async function underPayments(payments: number, say: Say): Promise<number> {
  return await withRunningNetwork(INTERVAL_MS, async (network) => {
    const load = await loadOf(network, payments, VALIDATORS);
    say(`${payments} coins, ${Math.round(largest(network))} MiB`);
    let peak = 0;
    const timer = setInterval(() => {
      peak = Math.max(peak, largest(network));
    }, SAMPLE_MS);
    try {
      const seconds = LONGEST_SECONDS;
      await load.send({ mode: "window", size: payments, seconds, drainMs: seconds * 1_000 });
    } finally {
      clearInterval(timer);
    }
    return peak;
  });
}

/** Two validators are away while the payments come, so the node admits all that it can. Then the chain goes on. */
async function measureBacklog(say: Say, scale: number): Promise<Measurement> {
  return await withRunningNetwork(INTERVAL_MS, async (network) => {
    const payments = Math.round(PAYMENTS * scale);
    const load = await loadOf(network, payments, 1);
    // Restart, so that the peak is not that of making the coins.
    await Promise.all(network.nodes.map((node) => node.end("SIGTERM")));
    const [present, away] = [network.nodes.slice(0, 2), network.nodes.slice(2)];
    for (const node of present) node.start();
    await allReach(present, 1, START_MS);
    await load.send({ mode: "window", size: payments, seconds: HALTED_SECONDS });
    const { size } = await network.node(0).rpc<{ size: number }>("getmempoolinfo");
    const peakMiB = (): number =>
      Math.round(Math.max(...network.nodes.map((node) => node.peakResidentMiB())));
    const waitingMiB = peakMiB();
    say(`${size} wait: ${waitingMiB} MiB`);
    for (const node of away) node.start();
    // Sends nothing more, and waits for what was admitted.
    await load.send({ mode: "window", size: 0, seconds: 0, drainMs: LONGEST_SECONDS * 1_000 });
    return {
      figure: `peak ${waitingMiB} MiB while they wait, ${peakMiB()} MiB until they are final`,
      pass: scale === 1,
      detail: `of ${payments} payments the pool took ${size}; the largest daemon, resident`,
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
    pass: scale === 1,
    detail: "the largest of four daemons on loopback, resident",
  };
}

export const MEMORY_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "net.memory",
    target: NO_TARGET,
    what: "resident memory of four daemons after 1,000 blocks, and with 40,000 payments",
    measure: measureMemory,
  },
  {
    name: "net.backlog",
    target: NO_TARGET,
    what: "resident memory of four daemons that get 40,000 payments while their chain is halted",
    measure: measureBacklog,
  },
];
