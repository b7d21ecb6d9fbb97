// Builds of the daemon side by side, each in a network of its own under its newest rules. All networks get the same
// rounds of payments at the same time, so the machine's noise meets them alike. The markers of the warm-up end during
// the measurement, so a measured payment includes the deletion of one marker
// (docs/benchmarks/method.md#two-builds-side-by-side).

import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { UNNAMED_MARKER_MS } from "@timecoin/protocol/types/limits";
import { metricSamples, metricSum } from "@timecoin/runtime/pure/prometheus-text";
import { lastLines } from "../../../tools/programs/run-command.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { LocalNetwork, type LocalNode, topHeight } from "../../harness/processes/local-network.ts";
import { BLOCK_MS } from "../comparison/capacities.ts";
import { observerOf } from "../comparison/json-post.ts";
import { countFinal, OfferedLoad } from "../comparison/offered-load.ts";
import { LIFETIME_MS } from "../comparison/signed-payments.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { total } from "../comparison/total.ts";
import type { Daemon } from "./built-daemon.ts";

const WAIT_MS = 300_000;
/** Each validator handles each payment, so a round of this many for all together takes about equally long in any network. */
const ROUND_CHECKS = 16_000;
/** A round of the warm-up has this long to become final. Its markers end a minute later. */
const WARM_UP_LIFETIME_MS = 25_000;
/** Until the measurement, a round follows this often, because idle workers stop after 30 s. */
const KEEP_WARM_MS = 10_000;
/** A node is at rest if it takes less than a tenth of a core for this long. Empty blocks take a hundredth. */
const REST_MS = 400;
const MAX_RESTS = 25;
/** The measurement begins this long before the first marker ends. */
const LEAD_MS = 2_000;

export interface Build extends Daemon {
  /** Its `verifyThreads`. */
  readonly workers?: number | undefined;
}

export interface Work {
  readonly validators: number;
  /** Of the warm-up, and as many of the measurement. A slow machine ends the warm-up sooner. */
  readonly rounds: number;
}

/** What a network took for a payment. Times are means over its nodes. */
export interface Cost {
  readonly payments: number;
  readonly cpuUs: number;
  readonly mainUs: number;
  readonly deletedMarkers: number;
  /** Its nodes whose worker threads ran both when the measurement began and when it ended. */
  readonly nodesWithWorkers: number;
}

/** The network of one build, with its load. */
interface Side {
  readonly nodes: readonly LocalNode[];
  readonly load: OfferedLoad;
}

const metricOf = (nodes: readonly LocalNode[], name: string): Promise<number[]> =>
  Promise.all(nodes.map(async (node) => metricSum(await node.metrics(), name)));

const countMarkers = async ({ nodes }: Side): Promise<number> =>
  Math.max(...(await metricOf(nodes, "timecoin_payment_markers")));

const mostMarkers = async (sides: readonly Side[]): Promise<number> =>
  Math.max(...(await Promise.all(sides.map(countMarkers))));

/** Waits for the work that lags behind a load: slower nodes, the history index, and LevelDB's compactions. */
async function untilRest({ nodes }: Side): Promise<void> {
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

/** Returns the function that gives the network's cost since this call. */
async function meterOf(side: Side): Promise<(payments: number) => Promise<Cost>> {
  const { nodes } = side;
  const read = async () => ({
    workers: await metricOf(nodes, "timecoin_verify_threads"),
    markers: await countMarkers(side),
    cpuMs: total(nodes.map((node) => node.cpuMs())),
    mainMs: total(nodes.map((node) => node.mainCpuMs())),
  });
  const first = await read();
  return async (payments) => {
    const last = await read();
    const each = (sumMs: number): number => (1_000 * sumMs) / nodes.length / payments;
    const created = last.markers === 0 ? 0 : payments;
    return {
      payments,
      cpuUs: each(last.cpuMs - first.cpuMs),
      mainUs: each(last.mainMs - first.mainMs),
      deletedMarkers: (first.markers + created - last.markers) / payments,
      nodesWithWorkers: last.workers.filter((count, at) => count > 0 && first.workers[at]).length,
    };
  };
}

/** Signs a round for each network, sends all at once, and waits until all are final. */
async function payRound(sides: readonly Side[], size: number): Promise<void> {
  for (const { load } of sides) load.prepare(size);
  const offer = { mode: "window", size, seconds: WAIT_MS / 1_000, drainMs: WAIT_MS } as const;
  for (const outcome of await Promise.all(sides.map(({ load }) => load.send(offer)))) {
    const final = countFinal(outcome);
    const codes = [...outcome.refusals.keys()].join(", ") || "none";
    if (final < size)
      throw new Error(`${final} of ${size} payments became final; refusals: ${codes}`);
  }
}

/** Waits until a network has at most this many markers. Reading metrics costs CPU time, so all are read alike. */
const untilMarkers = (sides: readonly Side[], most: number): Promise<undefined> =>
  waitFor(
    "the markers of the warm-up are deleted",
    WAIT_MS,
    async () => {
      const count = await mostMarkers(sides);
      return count <= most ? { done: undefined } : { waiting: `${count} markers` };
    },
    BLOCK_MS,
  );

async function measure(
  networks: readonly LocalNetwork[],
  { validators, rounds }: Work,
): Promise<readonly Cost[]> {
  const size = Math.ceil(ROUND_CHECKS / validators);
  let lifetimeMs = WARM_UP_LIFETIME_MS;
  const expiry = (): number => Date.now() + lifetimeMs;
  const sides = await Promise.all(networks.map((network) => fund(network, 2 * size, expiry)));
  const beginMs = expiry() + UNNAMED_MARKER_MS - LEAD_MS;
  let done = 0;
  for (; done < rounds && expiry() < beginMs; done++) await payRound(sides, size);
  lifetimeMs = LIFETIME_MS;
  while (Date.now() + WARM_UP_LIFETIME_MS < beginMs)
    await Promise.all([payRound(sides, size), sleep(KEEP_WARM_MS)]);
  await Promise.all(sides.map(untilRest));
  await sleep(Math.max(0, beginMs - Date.now()));
  const markers = await mostMarkers(sides);
  const meters = await Promise.all(sides.map(meterOf));
  for (let round = 0; round < done; round++) await payRound(sides, size);
  await untilMarkers(sides, markers);
  await Promise.all(sides.map(untilRest));
  return await Promise.all(meters.map((costOf) => costOf(done * size)));
}

async function fund(network: LocalNetwork, coins: number, expiry: () => number): Promise<Side> {
  const { genesisText, payerKeyText, rpcUrls, nodes } = network;
  const rpc = observerOf(rpcUrlOf(network.node(0).plan));
  const paying = { genesisText, payerKeyText, node: () => ({ rpc }) };
  const payments = await paymentsOn(paying, rpcUrls, coins, { expiry });
  return { nodes, load: new OfferedLoad(rpcUrls, payments) };
}

/** Runs a new network for each build, and returns their costs in the same order. */
export async function sideBySide(builds: readonly Build[], work: Work): Promise<readonly Cost[]> {
  await using running = new AsyncDisposableStack();
  const networks: LocalNetwork[] = [];
  for (const { entry, rulesVersion, workers } of builds) {
    const parameters = { rulesVersion, emptyBlockIntervalMs: BLOCK_MS };
    const network = await LocalNetwork.create(work.validators, parameters, { entry });
    networks.push(running.adopt(network, () => network.remove()));
    for (const node of network.nodes) {
      // Each build begins its sign state itself, in the format that it knows.
      rmSync(node.dataDirectory, { recursive: true });
      node.start("--init", ...(workers === undefined ? [] : [`--verify-threads=${workers}`]));
    }
  }
  await Promise.all(networks.flatMap(({ nodes }) => nodes.map(untilFirstBlocks)));
  return await measure(networks, work);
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
