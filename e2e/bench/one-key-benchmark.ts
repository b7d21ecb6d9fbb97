// sdk.one-key: a service that pays from one key, far from its node. The SDK of this checkout and that of the previous
// release take turns at one validator with the default settings. Each turn has a new key and a new connection, and lasts
// from the first call until the last receipt.

import * as currentSdk from "@timecoin/sdk";
import { withRunningDaemons } from "../harness/processes/compiled-daemon.ts";
import { DistantLink } from "../harness/processes/distant-link.ts";
import type { LocalNetwork } from "../harness/processes/local-network.ts";
import type { Benchmark, Say } from "./benchmark.ts";
import { median } from "./comparison/median.ts";
import { total } from "./comparison/total.ts";
import { checkOutPreviousRelease, type Sdk } from "./earlier-checkout.ts";
import { atLeast, atMost, exactly, type Figure, figure, timed } from "./figure.ts";

const COINS = 10_000;
const COIN_TIME = 5;
const PAYMENTS = 50;
const ROUND_TRIP_MS = 50;
const PAIRS = 3;
const MIN_RATIO = 10;
const MAX_KILOBYTES = 20;
const COINS_PER_TRANSACTION = 500;
const WAIT = { timeoutMs: 600_000 };

type Key = ReturnType<Sdk["generateKey"]>;

interface Turn {
  readonly perSecond: number;
  readonly kilobytesEach: number;
  /** The coins that the receiver has afterwards. */
  readonly paid: number;
}

async function takeTurn(url: string, sdk: Sdk, rich: Key, scale: number): Promise<Turn> {
  const direct = await sdk.connect(url, WAIT);
  const [from, to] = [sdk.generateKey(), direct.addressOf(sdk.generateKey())];
  const coin = { to: direct.addressOf(from), amount: String(COIN_TIME) };
  for (let left = Math.ceil(COINS * scale); left > 0; left -= COINS_PER_TRANSACTION) {
    const length = Math.min(left, COINS_PER_TRANSACTION);
    await direct.send({ from: rich, receivers: Array.from({ length }, () => coin) });
  }

  using link = await DistantLink.open(url, ROUND_TRIP_MS);
  const network = await sdk.connect(link.url, WAIT);
  const [length, startMs] = [Math.ceil(PAYMENTS * scale), performance.now()];
  await Promise.all(Array.from({ length }, () => network.send({ from, to, amount: "0.01" })));
  return {
    perSecond: (1_000 * length) / (performance.now() - startMs),
    kilobytesEach: link.receivedBytes / length / 1_000,
    paid: (await direct.call("listunspent", { address: to })).length,
  };
}

async function figuresOf(
  nodes: LocalNetwork,
  say: Say,
  scale: number,
  count: number,
): Promise<Figure[]> {
  using release = await checkOutPreviousRelease();
  // The previous release cannot spend a coin that this one has made, so each funds its turns from a key of its own.
  const [[url = ""], rich] = [nodes.rpcUrls, currentSdk.generateKey()];
  const [funder, from] = [
    await release.sdk.connect(url, WAIT),
    release.sdk.parseKey(nodes.payerKeyText),
  ];
  const amount = String(count * COINS * (COIN_TIME + 1));
  await funder.send({ from, to: funder.addressOf(rich), amount });
  const pairs: (readonly [current: Turn, previous: Turn])[] = [];
  while (pairs.length < count) {
    const current = await takeTurn(url, currentSdk, rich, scale);
    const previous = await takeTurn(url, release.sdk, from, scale);
    say(JSON.stringify({ current, previous }));
    pairs.push([current, previous]);
  }
  const rateOf = (side: 0 | 1): number => median(pairs.map((pair) => pair[side].perSecond));
  const sizeOf = (side: 0 | 1): number =>
    Math.max(...pairs.map((pair) => pair[side].kilobytesEach));
  const ratio = median(pairs.map(([current, previous]) => current.perSecond / previous.perSecond));
  const paid = total(pairs.flat().map((turn) => turn.paid));
  return [
    figure("payments that arrived", paid, exactly(2 * count * Math.ceil(PAYMENTS * scale))),
    timed("rate", rateOf(0), undefined, "a second"),
    timed("rate of 0.3.0", rateOf(1), undefined, "a second"),
    timed("rate against 0.3.0", ratio, atLeast(MIN_RATIO), "times"),
    figure("received for each payment", sizeOf(0), atMost(MAX_KILOBYTES), "kB"),
    figure("received for each payment by 0.3.0", sizeOf(1), undefined, "kB"),
  ];
}

export const ONE_KEY_BENCHMARK: Benchmark = {
  name: "sdk.one-key",
  target: `at least ${MIN_RATIO} times the rate of 0.3.0, and at most ${MAX_KILOBYTES} kB received for each payment`,
  what: `${PAYMENTS} payments at once from one key with 10,000 coins, with a round trip of ${ROUND_TRIP_MS} ms to the node`,
  measure: (say, scale, { repeats = Math.ceil(PAIRS * scale) } = {}) =>
    withRunningDaemons({ validators: 1 }, 1, async (nodes) => ({
      figures: await figuresOf(nodes, say, scale, repeats),
    })),
};
