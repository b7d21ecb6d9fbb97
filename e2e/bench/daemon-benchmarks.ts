// daemon.start and daemon.rest: the CPU time that one compiled daemon among four takes until its first link, and while
// it has nothing to do.

import { setTimeout as sleep } from "node:timers/promises";
import { compiledDaemon } from "../tools/processes/compiled-daemon.ts";
import {
  type LocalNetwork,
  type LocalNode,
  withNetwork,
} from "../tools/processes/local-network.ts";
import { waitFor } from "../tools/wait-for.ts";
import { type Benchmark, type Measurement, NO_TARGET, type Say } from "./benchmark.ts";
import { median } from "./comparison/median.ts";

const STARTS = 7;
const WAIT_MS = 60_000;
const POLL_MS = 10;
/** Until then V8 still compiles, and collects the garbage of the start. */
const SETTLE_MS = 30_000;
const REST_MS = 60_000;
const NO_BLOCKS = { emptyBlockIntervalMs: 3_600_000 };

async function untilLinks(node: LocalNode, count: number): Promise<void> {
  const look = async () => {
    const links = await node.rpc<unknown[]>("getpeerinfo").catch(() => []);
    return links.length === count ? { done: undefined } : { waiting: `${links.length} links` };
  };
  await waitFor(`${node.plan.name}: ${count} links`, WAIT_MS, look, POLL_MS);
}

async function withLinkedNetwork<T>(use: (network: LocalNetwork) => Promise<T>): Promise<T> {
  return await withNetwork(
    { validators: 4, ...NO_BLOCKS, entry: compiledDaemon() },
    async (network) => {
      network.startAll();
      await Promise.all(network.nodes.map((node) => untilLinks(node, 3)));
      return await use(network);
    },
  );
}

const measureStart = (say: Say, scale: number): Promise<Measurement> =>
  withLinkedNetwork(async (network) => {
    const [witness, starter] = [network.node(0), network.node(3)];
    const samples: number[] = [];
    while (samples.length < STARTS * scale) {
      await starter.end("SIGTERM");
      await untilLinks(witness, 2);
      starter.start();
      await untilLinks(witness, 3);
      samples.push(starter.cpuMs());
      say(`${samples.at(-1)} ms`);
    }
    return {
      figure: `${median(samples)} ms`,
      pass: scale === 1,
      detail: `the median of ${samples.length} starts, all threads, with a warm compile cache as in the image`,
    };
  });

const measureRest = (_say: Say, scale: number): Promise<Measurement> =>
  withLinkedNetwork(async ({ nodes }) => {
    const cpuMs = (): number => nodes.reduce((sum, node) => sum + node.cpuMs(), 0) / nodes.length;
    await sleep(SETTLE_MS * scale);
    const beforeMs = cpuMs();
    await sleep(REST_MS * scale);
    const eachSecondMs = (1_000 * (cpuMs() - beforeMs)) / (REST_MS * scale);
    return {
      figure: `${eachSecondMs.toFixed(1)} ms a second`,
      pass: scale === 1,
      detail: "the mean of four linked validators that make no block, all threads",
    };
  });

export const DAEMON_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "daemon.start",
    target: NO_TARGET,
    what: "CPU time of a daemon from exec to a link with a peer",
    measure: measureStart,
  },
  {
    name: "daemon.rest",
    target: NO_TARGET,
    what: "CPU time of a daemon between blocks",
    measure: measureRest,
  },
];
