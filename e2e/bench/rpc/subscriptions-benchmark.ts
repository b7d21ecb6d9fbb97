// rpc.subscriptions: four validators with default settings and a background of payments. Periods without subscribers
// alternate with periods in which one validator has 1,000. Then that validator is restarted under the SDK's iterators.

import { setTimeout as sleep } from "node:timers/promises";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import { quantile } from "@timecoin/runtime/pure/quantile";
import { connect } from "@timecoin/sdk";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import {
  type LocalNetwork,
  type LocalNode,
  withNetwork,
} from "../../tools/processes/local-network.ts";
import { Payments } from "../../tools/processes/payments.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { total } from "../comparison/counters.ts";
import { commitTimes, heightOf, intervalMs, type Period, periodOf } from "./block-periods.ts";
import { subscribeMany } from "./subscribers.ts";

const SUBSCRIBERS = 1_000;
const PAIRS = 2;
/** Longer than a node waits for a subscriber that does not read. */
const SUBSCRIBED_MS = 45_000;
const PLAIN_MS = 25_000;
/** Between the payments of each of two wallets. */
const PAUSE_MS = 500;
const WAIT_MS = 60_000;
const MAX_P99_MS = 250;
const MAX_CHANGE = 0.1;

async function subscribedPeriod(node: LocalNode, count: number, durationMs: number) {
  const first = (await heightOf(node)) + 1;
  const subscribers = await subscribeMany(rpcUrlOf(node.plan), count, first);
  try {
    const period = await periodOf(node, durationMs);
    await node.waitForHeight(period.to + 2, WAIT_MS);
    const times = commitTimes(node);
    const lists = subscribers.arrivals.map((all) =>
      all.filter(({ height }) => height <= period.to),
    );
    const broken = lists.filter(
      (list) =>
        list.length !== period.to - first + 1 || list.some(({ height }, i) => height !== first + i),
    );
    const delaysMs = lists
      .flat()
      .filter(({ height }) => height >= period.from)
      .map(({ height, atMs }) => atMs - (times.get(height) ?? -Infinity));
    return { period, broken: broken.length, delaysMs };
  } finally {
    subscribers.close();
  }
}

/** The SDK knows only the node that restarts. Returns whether its iterators gave exactly what the chain has. */
async function acrossRestarts(
  network: LocalNetwork,
): Promise<{ isExact: boolean; events: number }> {
  const [node, other] = [network.node(0), network.node(1)];
  const address = network.plan.accounts[0]?.address ?? "";
  const sdk = await connect(rpcUrlOf(node.plan));
  const stop = new AbortController();
  const options = { fromHeight: await heightOf(node), signal: stop.signal };
  const [heights, paid] = [[] as number[], [] as { cursor: string; height: number }[]];
  const reading = Promise.allSettled([
    (async () => {
      for await (const { height } of sdk.blocks(options)) heights.push(height);
    })(),
    (async () => {
      for await (const payment of sdk.payments(address, options)) paid.push(payment);
    })(),
  ]);
  let last = 0;
  for (const signal of ["SIGTERM", "SIGKILL"] as const) {
    await sleep(1_000);
    await node.end(signal);
    await sleep(2_000);
    node.start();
    last = (await heightOf(other)) + 2;
    await node.waitForHeight(last, WAIT_MS);
  }
  const query = [address, 1_000, null, "asc", options.fromHeight];
  await other.waitForHeight(last, WAIT_MS);
  const page = await other.rpc<{ payments: typeof paid }>("listpayments", query);
  const cursorsOf = (all: typeof paid) =>
    all.filter(({ height }) => height <= last).map(({ cursor }) => cursor);
  const wanted = cursorsOf(page.payments);
  const isBehind = (): boolean =>
    (heights.at(-1) ?? 0) < last || cursorsOf(paid).length < wanted.length;
  for (const endMs = performance.now() + WAIT_MS; isBehind() && performance.now() < endMs; )
    await sleep(100);
  stop.abort();
  const isExact =
    (await reading).every(({ status }) => status === "fulfilled") &&
    !isBehind() &&
    wanted.length > 0 &&
    heights.every((height, index) => height === options.fromHeight + index) &&
    cursorsOf(paid).join() === wanted.join();
  return { isExact, events: heights.length + paid.length };
}

async function measureOn(network: LocalNetwork, say: Say, scale: number): Promise<Measurement> {
  const node = network.node(0);
  const count = Math.max(10, Math.round(SUBSCRIBERS * scale));
  const scaled = (ms: number): number => Math.max(4_000, ms * scale);
  const plain: Period[] = [];
  const runs: Awaited<ReturnType<typeof subscribedPeriod>>[] = [];
  for (let pair = 0; pair < Math.ceil(PAIRS * scale); pair++) {
    say(`without subscribers, then with ${count}`);
    plain.push(await periodOf(node, scaled(PLAIN_MS)));
    runs.push(await subscribedPeriod(node, count, scaled(SUBSCRIBED_MS)));
  }
  const [withoutMs, withMs] = [
    intervalMs(node, plain),
    intervalMs(
      node,
      runs.map(({ period }) => period),
    ),
  ];
  const delaysMs = runs.flatMap((run) => run.delaysMs);
  const p99Ms = quantile(delaysMs, 0.99);
  const broken = total(runs.map((run) => run.broken));
  const dropped = metricSum(await node.metrics(), "timecoin_rpc_subscribers_dropped_total", {
    reason: "slow",
  });
  const peakMiB = node.peakResidentMiB();
  say("restarts under the SDK");
  const { isExact, events } = await acrossRestarts(network);
  const ratio = withMs / withoutMs;
  return {
    figure: `p99 ${p99Ms} ms; block interval ${ratio.toFixed(3)} ×; ${broken} readers missed a block; ${isExact ? "no event lost" : "events LOST"} at restarts`,
    pass:
      scale === 1 &&
      broken === 0 &&
      p99Ms <= MAX_P99_MS &&
      Math.abs(ratio - 1) < MAX_CHANGE &&
      isExact,
    detail: `${count} subscribers; ${delaysMs.length} deliveries, p50 ${quantile(delaysMs, 0.5)} ms; a block every ${withoutMs.toFixed(0)} ms without and ${withMs.toFixed(0)} ms with them; ${dropped} of ${runs.length * Math.floor(count / 10)} that never read were dropped; peak ${peakMiB.toFixed(0)} MiB; the SDK got ${events} events across a stop and a kill`,
  };
}

export const SUBSCRIPTIONS_BENCHMARK: Benchmark = {
  name: "rpc.subscriptions",
  target:
    "readers get every block in order, p99 within 250 ms of its commit; the block interval changes by under 10 %; a restart loses no event for the SDK",
  what: "1,000 subscribers at one of 4 validators, a tenth of which never read",
  measure: (say, scale) =>
    withNetwork({ validators: 4, entry: compiledDaemon() }, async (network) => {
      await network.startAndReach(3, WAIT_MS);
      const payments = new Payments(network, () => network.nodes.slice(1, 2), PAUSE_MS);
      try {
        return await measureOn(network, say, scale);
      } finally {
        await payments.stop();
      }
    }),
};
