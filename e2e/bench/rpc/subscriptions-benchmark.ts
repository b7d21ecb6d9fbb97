// rpc.subscriptions: four validators with default settings and a background of payments. Periods without subscribers
// alternate with periods in which one validator has 1,000. Then that validator is restarted under the SDK's iterators.

import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import { quantile } from "@timecoin/runtime/pure/quantile";
import { withRunningDaemons } from "../../tools/processes/compiled-daemon.ts";
import type { LocalNetwork, LocalNode } from "../../tools/processes/local-network.ts";
import { Payments } from "../../tools/processes/payments.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { atLeast, atMost, check, exactly, figure, timed } from "../figure.ts";
import {
  commitTimes,
  intervalFigure,
  type Period,
  periodOf,
  restartTwice,
  sdkAt,
  WAIT_MS,
  whileBehind,
} from "./block-periods.ts";
import { subscribeMany } from "./subscribers.ts";

const SUBSCRIBERS = 1_000;
const PAIRS = 2;
/** Longer than a node waits for a subscriber that does not read. */
const SUBSCRIBED_MS = 45_000;
const PLAIN_MS = 25_000;
/** Between the payments of each of two wallets. */
const PAUSE_MS = 500;

async function subscribedPeriod(node: LocalNode, count: number, durationMs: number) {
  const first = (await node.height()) + 1;
  const subscribers = await subscribeMany(rpcUrlOf(node.plan), count, first);
  try {
    const period = await periodOf(node, durationMs);
    await node.waitForHeight(period.to + 2, WAIT_MS);
    const times = commitTimes(node);
    return {
      period,
      subscribers: subscribers.all.map(({ reads, arrivals }) => {
        const list = arrivals.filter(({ height }) => height <= period.to);
        const isWhole =
          list.length === period.to - first + 1 &&
          list.every(({ height }, i) => height === first + i);
        const delaysMs = list
          .filter(({ height }) => height >= period.from)
          .map(({ height, atMs }) => atMs - (times.get(height) ?? -Infinity));
        return { reads, isWhole, delaysMs };
      }),
    };
  } finally {
    subscribers.close();
  }
}

/** The SDK knows only the node that restarts. Returns whether its iterators gave exactly what the chain has. */
async function acrossRestarts(network: LocalNetwork, scale: number): Promise<boolean> {
  const [node, other] = [network.node(0), network.node(1)];
  const address = network.plan.accounts[0]?.address ?? "";
  const sdk = await sdkAt(node, scale);
  const stop = new AbortController();
  const options = { fromHeight: await node.height(), signal: stop.signal };
  const [heights, paid] = [[] as number[], [] as { cursor: string; height: number }[]];
  const reading = Promise.allSettled([
    (async () => {
      for await (const { height } of sdk.blocks(options)) heights.push(height);
    })(),
    (async () => {
      for await (const payment of sdk.payments(address, options)) paid.push(payment);
    })(),
  ]);
  const last = await restartTwice(node, other, 1_000);
  const query = [address, 1_000, null, "asc", options.fromHeight];
  const page = await other.rpc<{ payments: typeof paid }>("listpayments", query);
  const cursorsOf = (all: typeof paid) =>
    all.filter(({ height }) => height <= last).map(({ cursor }) => cursor.replace(/@.*/, ""));
  const wanted = cursorsOf(page.payments);
  const isBehind = (): boolean =>
    (heights.at(-1) ?? 0) < last || cursorsOf(paid).length < wanted.length;
  await whileBehind(isBehind);
  stop.abort();
  return (
    (await reading).every(({ status }) => status === "fulfilled") &&
    !isBehind() &&
    wanted.length > 0 &&
    heights.every((height, index) => height === options.fromHeight + index) &&
    cursorsOf(paid).join() === wanted.join()
  );
}

async function measureOn(network: LocalNetwork, say: Say, scale: number): Promise<SmallRun> {
  await using _payments = new Payments(network, () => [network.node(1)], PAUSE_MS);
  const node = network.node(0);
  const count = Math.max(10, Math.round(SUBSCRIBERS * scale));
  const plain: Period[] = [];
  const runs = [];
  for (let pair = 0; pair < Math.ceil(PAIRS * scale); pair++) {
    say(`without subscribers, then with ${count}`);
    plain.push(await periodOf(node, PLAIN_MS * scale));
    runs.push(await subscribedPeriod(node, count, SUBSCRIBED_MS * scale));
  }
  const all = runs.flatMap(({ subscribers }) => subscribers);
  const readers = all.filter(({ reads }) => reads);
  const missedFigure = (subscribers: typeof all) =>
    figure(
      "readers that missed a block",
      subscribers.filter(({ isWhole }) => !isWhole).length,
      exactly(0),
    );
  const delaysMs = readers.flatMap((reader) => reader.delaysMs);
  const dropped = metricSum(await node.metrics(), "timecoin_rpc_subscribers_dropped_total", {
    reason: "slow",
  });
  const detail = `${dropped} that never read were dropped; peak ${node.peakResidentMiB().toFixed(0)} MiB`;
  say("restarts under the SDK");
  return {
    figures: [
      figure("blocks delivered", delaysMs.length, atLeast(1)),
      missedFigure(readers),
      timed("p99 from commit to delivery", quantile(delaysMs, 0.99), atMost(250), "ms"),
      intervalFigure(
        node,
        plain,
        runs.map(({ period }) => period),
      ),
      check("the SDK loses no event at restarts", await acrossRestarts(network, scale)),
    ],
    detail,
    control: { fault: "subscribers that never read", figure: missedFigure(all) },
  };
}

const measure = (say: Say, scale: number): Promise<SmallRun> =>
  withRunningDaemons({ validators: 4 }, 3, (network) => measureOn(network, say, scale));

export const SUBSCRIPTIONS_BENCHMARK: Benchmark = {
  name: "rpc.subscriptions",
  target:
    "readers get every block in order, p99 within 250 ms of its commit; the block interval changes by under 10 %; a restart loses no event for the SDK",
  what: "1,000 subscribers at one of 4 validators, a tenth of which never read",
  measure,
  small: (say) => measure(say, 0.01),
};
