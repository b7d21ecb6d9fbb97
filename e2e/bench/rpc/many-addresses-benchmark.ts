// rpc.many-addresses: four validators with default settings, and payments to 10,000 addresses in turn. Periods without
// a subscriber alternate with periods in which one iterator of the SDK follows them all at one validator, each time
// from the last cursor. Then that validator is restarted under the iterator. Another node's blocks are the reference.

import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { KEY_HASH_BYTES } from "@timecoin/protocol/crypto/pure-keys";
import type { ListedPayment, Network } from "@timecoin/sdk";
import { withRunningDaemons } from "../../tools/processes/compiled-daemon.ts";
import type { LocalNetwork, LocalNode } from "../../tools/processes/local-network.ts";
import { Payments, type Receivers } from "../../tools/processes/payments.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { check, exactly, figure } from "../figure.ts";
import {
  intervalFigure,
  type Period,
  periodOf,
  restartTwice,
  sdkAt,
  whileBehind,
} from "./block-periods.ts";

const ADDRESSES = 10_000;
const RECEIVERS = 25;
/** Between the payments of each of two wallets. */
const PAUSE_MS = 100;
const PAIRS = 3;
const WARM_UP_MS = 10_000;
const PLAIN_MS = 20_000;
const SUBSCRIBED_MS = 25_000;

type Output = Pick<ListedPayment, "txid" | "address" | "satoshi">;

interface Block {
  readonly tx: readonly { readonly txid: string; readonly vout: readonly Omit<Output, "txid">[] }[];
}

const lineOf = ({ txid, address, satoshi }: Output): string => `${txid} ${address} ${satoshi}`;

/** A shop that keeps only its cursor from one iterator to the next. */
class Shop {
  readonly lines: string[] = [];
  readonly #sdk: Network;
  readonly #addresses: readonly string[];
  #after: string | undefined;

  constructor(sdk: Network, addresses: readonly string[]) {
    this.#sdk = sdk;
    this.#addresses = addresses;
  }

  /** @throws the iterator's error. */
  async followDuring<T>(work: () => Promise<T>): Promise<T> {
    const start = this.#after === undefined ? { fromHeight: 0 } : { after: this.#after };
    const payments = this.#sdk.payments(this.#addresses, start);
    const read = async (): Promise<void> => {
      for await (const payment of payments) {
        this.lines.push(lineOf(payment));
        this.#after = payment.networkCursor;
      }
    };
    const workAndEnd = async (): Promise<T> => {
      try {
        return await work();
      } finally {
        await payments.return();
      }
    };
    const [result] = await Promise.all([workAndEnd(), read()]);
    return result;
  }
}

/** From the blocks, so that a fault of the history cannot hide in the reference too. */
async function outputsTo(addresses: ReadonlySet<string>, node: LocalNode): Promise<Output[]> {
  const outputs: Output[] = [];
  const last = await node.height();
  for (let height = 1; height <= last; height++)
    for (const { txid, vout } of (await node.rpc<Block>("getblock", [height, 2])).tx)
      for (const output of vout)
        if (addresses.has(output.address)) outputs.push({ ...output, txid });
  return outputs;
}

async function measureOn(network: LocalNetwork, say: Say, scale: number): Promise<SmallRun> {
  const [node, other] = [network.node(0), network.node(1)];
  const length = Math.max(4 * RECEIVERS, Math.round(ADDRESSES * scale));
  const hashes = Array.from({ length }, () => randomBytes(KEY_HASH_BYTES));
  const addresses = hashes.map((hash) => encodeAddress(hash, "testnet"));
  let turn = 0;
  const next = (): Uint8Array => hashes[turn++ % length] ?? new Uint8Array();
  const receivers = (): Receivers => [next(), ...Array.from({ length: RECEIVERS - 1 }, next)];
  const shop = new Shop(await sdkAt(node, scale), addresses);
  const [plain, subscribed] = [[] as Period[], [] as Period[]];
  await using payments = new Payments(network, () => [other], PAUSE_MS, receivers);
  await sleep(WARM_UP_MS * scale);
  for (let pair = 0; pair < Math.ceil(PAIRS * scale); pair++) {
    say(`without a subscriber, then with one for ${length} addresses`);
    plain.push(await periodOf(node, PLAIN_MS * scale));
    subscribed.push(await shop.followDuring(() => periodOf(node, SUBSCRIBED_MS * scale)));
  }
  const early = new Set(shop.lines);
  say("a stop and a kill under the iterator");
  const outputs = await shop.followDuring(async () => {
    await restartTwice(node, other, 4_000);
    await payments.stop();
    const all = await outputsTo(new Set(addresses), other);
    await whileBehind(() => shop.lines.length < all.length);
    return all;
  });
  const wanted = outputs.map(lineOf);
  const missedFigure = (got: ReadonlySet<string>) =>
    figure("missed payments", wanted.filter((line) => !got.has(line)).length, exactly(0));
  return {
    figures: [
      figure(
        "addresses paid",
        new Set(outputs.map(({ address }) => address)).size,
        exactly(length),
      ),
      missedFigure(new Set(shop.lines)),
      check("each payment once and in order", wanted.join() === shop.lines.join()),
      intervalFigure(node, plain, subscribed),
    ],
    control: { fault: "an iterator that ends before the restarts", figure: missedFigure(early) },
  };
}

const measure = (say: Say, scale: number): Promise<SmallRun> =>
  withRunningDaemons({ validators: 4 }, 3, (network) => measureOn(network, say, scale));

export const MANY_ADDRESSES_BENCHMARK: Benchmark = {
  name: "rpc.many-addresses",
  target:
    "one connection follows 10,000 addresses through a node's restart, and misses no payment; the block interval changes by under 10 %",
  what: "one iterator of the SDK at one of 4 validators, while two wallets pay its addresses in turn",
  measure,
  small: (say) => measure(say, 0.01),
};
