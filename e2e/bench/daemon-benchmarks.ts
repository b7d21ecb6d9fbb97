// daemon.cpu: the CPU time, of all threads, that a compiled daemon among four takes while it has nothing to do, and from
// its start until its first link. The compile cache is warm, as in the image.

import { setTimeout as sleep } from "node:timers/promises";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { withRunningDaemons } from "../harness/processes/compiled-daemon.ts";
import type { LocalNetwork, LocalNode } from "../harness/processes/local-network.ts";
import { type Benchmark, NO_TARGET } from "./benchmark.ts";
import { median } from "./comparison/median.ts";
import { total } from "./comparison/total.ts";
import { exactly, type Figure, figure, timed } from "./figure.ts";

const NO_BLOCKS = { validators: 4, emptyBlockIntervalMs: 3_600_000 };
const STARTS = 7;
const WAIT_MS = 60_000;
const POLL_MS = 10;
/** Until then V8 still compiles, and collects the garbage of the start. */
const SETTLE_MS = 30_000;
const REST_MS = 60_000;

async function untilLinks(node: LocalNode, count: number): Promise<void> {
  const poll = async () => {
    const links = await node.rpc<unknown[]>("getpeerinfo");
    return links.length === count ? { done: undefined } : { waiting: `${links.length} links` };
  };
  await waitFor(`${node.plan.name}: ${count} links`, WAIT_MS, poll, POLL_MS);
}

/** The CPU time of a daemon that has ended reads as 0. */
const runningFigure = ({ nodes }: LocalNetwork): Figure =>
  figure("running daemons", nodes.filter((node) => node.cpuMs() > 0).length, exactly(4));

async function figuresOf(network: LocalNetwork, scale: number): Promise<readonly Figure[]> {
  const { nodes } = network;
  await Promise.all(nodes.map((node) => untilLinks(node, 3)));
  const meanCpuMs = (): number => total(nodes.map((node) => node.cpuMs())) / nodes.length;
  await sleep(SETTLE_MS * scale);
  const beforeMs = meanCpuMs();
  await sleep(REST_MS * scale);
  const restMs = (1_000 * (meanCpuMs() - beforeMs)) / (REST_MS * scale);
  const running = runningFigure(network);
  const [witness, starter] = [network.node(0), network.node(3)];
  const startsMs: number[] = [];
  while (startsMs.length < STARTS * scale) {
    await starter.end("SIGTERM");
    await untilLinks(witness, 2);
    starter.start();
    await untilLinks(witness, 3);
    startsMs.push(starter.cpuMs());
  }
  return [
    running,
    timed("from its start to a link, median", median(startsMs), undefined, "ms"),
    timed("between blocks", restMs, undefined, "ms a second"),
  ];
}

export const DAEMON_BENCHMARK: Benchmark = {
  name: "daemon.cpu",
  target: NO_TARGET,
  what: "CPU time of one daemon among four",
  measure: (_say, scale) =>
    withRunningDaemons(NO_BLOCKS, 0, async (network) => ({
      figures: await figuresOf(network, scale),
    })),
};
