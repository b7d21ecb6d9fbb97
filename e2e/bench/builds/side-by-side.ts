// Two builds of the daemon in one network, under the load of the comparison. They execute the same blocks at the same
// time, so the machine's noise meets both alike (docs/benchmarks/method.md#two-builds-side-by-side).

import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import { leaderOrder } from "@timecoin/protocol/ledger/proposer";
import { metricSamples, metricSum } from "@timecoin/runtime/pure/prometheus-text";
import { lastLines } from "../../../tools/programs/run-command.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import {
  type LocalNetwork,
  LocalNode,
  topHeight,
  withNetwork,
} from "../../harness/processes/local-network.ts";
import { BLOCK_MS } from "../comparison/capacities.ts";
import { observerOf } from "../comparison/json-post.ts";
import { countFinal, OfferedLoad, refusedIn } from "../comparison/offered-load.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { total } from "../comparison/total.ts";
import { isCandidateAt, pairedObserver, whyNotDivisible } from "./pairs.ts";

/** Part of the method, so that both builds do the same work whichever rules are their newest. */
const RULES_VERSION = 2;
const WAIT_MS = 300_000;
/** A load ends when its payments are used up. This only ends one that is stuck. */
const LOAD_SECONDS = 1_200;
/** A node is at rest if it takes less than a tenth of a core for this long. Empty blocks take a hundredth. */
const REST_MS = 400;
const MAX_RESTS = 25;
/** Workers may start only at a rate that a busy machine seldom reaches, so the warm-up is repeated for them. */
const MAX_WARM_UPS = 4;

export interface Build {
  readonly entry: string;
  /** Its `verifyThreads`. */
  readonly workers?: number | undefined;
}

export interface Work {
  readonly validators: number;
  /** Payments that are sent and not yet final. */
  readonly window: number;
  /** Payments before the measured ones, while V8 compiles the code and workers start. */
  readonly warmUp: number;
  readonly payments: number;
}

/** Each validator handles each payment, so these take about equally long with any number of validators. */
export const workFor = (validators: number, share = 1): Work => ({
  validators,
  window: Math.ceil(16_000 / validators),
  warmUp: Math.ceil(48_000 / validators),
  payments: Math.ceil((share * 280_000) / validators),
});

interface Builds {
  readonly candidate: Build;
  readonly baseline: Build;
}

export type SideBySideOptions = Work & Builds;

/** What one node took for a payment. */
export interface Cost {
  readonly cpuUs: number;
  readonly mainUs: number;
  /** Its worker threads when the measured load began or ended, whichever were fewer. */
  readonly workers: number;
}

export interface SideBySide {
  readonly candidate: readonly Cost[];
  readonly baseline: readonly Cost[];
  readonly final: number;
  readonly refusedCalls: number;
  /** Those with payments. */
  readonly blocks: number;
  readonly seconds: number;
}

type Time = "cpuUs" | "mainUs";

export const meanOf = (costs: readonly Cost[], time: Time): number =>
  total(costs.map((cost) => cost[time])) / costs.length;

export const ratioOf = ({ candidate, baseline }: SideBySide, time: Time): number =>
  meanOf(candidate, time) / meanOf(baseline, time);

const buildAt = (position: number, { candidate, baseline }: Builds): Build =>
  isCandidateAt(position) ? candidate : baseline;

/** The nodes in the order in which they lead during the first two epochs. Later orders are random. */
function nodesOf(network: LocalNetwork, options: Builds): readonly LocalNode[] {
  const { genesis, directory } = network;
  const validators = genesis.validators.map((validator) => ({ ...validator, power: 1 }));
  return leaderOrder(validators, genesisHashOf(genesis), sha256).map(
    (index, position) =>
      new LocalNode(network.node(index).plan, directory, buildAt(position, options)),
  );
}

function start(node: LocalNode, { workers }: Build): void {
  // Each build begins its sign state itself, in the format that it knows.
  rmSync(node.dataDirectory, { recursive: true });
  node.start("--init", ...(workers === undefined ? [] : [`--verify-threads=${workers}`]));
}

const workersOf = async (node: LocalNode): Promise<number> =>
  metricSum(await node.metrics(), "timecoin_verify_threads");

async function lacksWorkers(nodes: readonly LocalNode[], builds: Builds): Promise<boolean> {
  const running = await Promise.all(nodes.map(workersOf));
  return running.some((count, position) => count === 0 && buildAt(position, builds).workers);
}

/** Waits for the work that lags behind a load: slower nodes, the history index, and LevelDB's compactions. */
async function untilRest(nodes: readonly LocalNode[]): Promise<void> {
  const height = await topHeight(nodes);
  await waitFor(`all nodes have indexed block ${height}`, WAIT_MS, async () => {
    const texts = await Promise.all(nodes.map((node) => node.metrics()));
    const heights = ["timecoin_block_height", "timecoin_history_height"].flatMap((name) =>
      metricSamples(texts.join("\n"), name).map(({ value }) => value),
    );
    // A node without a history reports 0, or nothing.
    const lowest = Math.min(...heights.filter((one) => one > 0));
    return lowest >= height ? { done: undefined } : { waiting: `height ${lowest}` };
  });
  for (let rests = 0; rests < MAX_RESTS; rests++) {
    const before = nodes.map((node) => node.cpuMs());
    await sleep(REST_MS);
    if (nodes.every((node, index) => node.cpuMs() - (before[index] ?? 0) < REST_MS / 10)) return;
  }
}

/** Returns the function that gives the node's cost since this call. */
async function meterOf(node: LocalNode): Promise<(payments: number) => Promise<Cost>> {
  const [atFirst, cpuMs, mainMs] = [await workersOf(node), node.cpuMs(), node.mainCpuMs()];
  return async (payments) => ({
    cpuUs: (1_000 * (node.cpuMs() - cpuMs)) / payments,
    mainUs: (1_000 * (node.mainCpuMs() - mainMs)) / payments,
    workers: Math.min(atFirst, await workersOf(node)),
  });
}

async function measure(
  { genesisText, payerKeyText }: LocalNetwork,
  nodes: readonly LocalNode[],
  options: SideBySideOptions,
): Promise<SideBySide> {
  const { window, warmUp, payments } = options;
  const urls = nodes.map(({ plan }) => rpcUrlOf(plan));
  const rpc = pairedObserver(urls.map(observerOf));
  const paying = { genesisText, payerKeyText, node: () => ({ rpc }) };
  const load = new OfferedLoad(urls, await paymentsOn(paying, urls, 2 * window));
  const send = async (count: number) => {
    const offer = { size: window, seconds: LOAD_SECONDS, drainMs: WAIT_MS };
    const outcome = await load.send({ mode: "window", ...offer });
    const final = countFinal(outcome);
    if (final < count) throw new Error(`${final} of ${count} payments became final`);
    const seconds = (performance.now() - outcome.startMs) / 1_000;
    const blocks = outcome.blocks.filter((block) => block.count > 0).length;
    return { final, seconds, blocks, refusedCalls: refusedIn(outcome) };
  };
  for (let warmUps = 0; warmUps < MAX_WARM_UPS; warmUps++) {
    load.prepare(warmUp);
    await send(warmUp);
    if (!(await lacksWorkers(nodes, options))) break;
  }
  load.prepare(payments);
  await untilRest(nodes);
  const meters = await Promise.all(nodes.map(meterOf));
  const sent = await send(payments);
  await untilRest(nodes);
  const costs = await Promise.all(meters.map((costOf) => costOf(sent.final)));
  return {
    ...sent,
    candidate: costs.filter((_, position) => isCandidateAt(position)),
    baseline: costs.filter((_, position) => !isCandidateAt(position)),
  };
}

/** Runs a new network. */
export function sideBySide(options: SideBySideOptions): Promise<SideBySide> {
  const { validators } = options;
  const reason = whyNotDivisible(validators);
  if (reason !== undefined) throw new RangeError(reason);
  const plan = { validators, rulesVersion: RULES_VERSION, emptyBlockIntervalMs: BLOCK_MS } as const;
  return withNetwork(plan, async (network) => {
    const nodes = nodesOf(network, options);
    try {
      for (const [position, node] of nodes.entries()) start(node, buildAt(position, options));
      await Promise.all(nodes.map(untilFirstBlocks));
      return await measure(network, nodes, options);
    } finally {
      await Promise.all(nodes.map((node) => node.end("SIGKILL")));
    }
  });
}

/** A daemon that refuses a flag ends at once, and its log says why. */
async function untilFirstBlocks(node: LocalNode): Promise<void> {
  let hasEnded = false;
  void node.ended().then(() => (hasEnded = true));
  await waitFor(`${node.plan.name} has a block`, WAIT_MS, async () =>
    hasEnded || ((await node.status())?.height ?? 0) > 1
      ? { done: undefined }
      : { waiting: "no block" },
  );
  if (hasEnded) throw new Error(`${node.plan.name} has ended: ${lastLines(node.log()).join("\n")}`);
}
