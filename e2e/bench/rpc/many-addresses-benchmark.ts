// rpc.many-addresses: four validators with default settings, and payments to 10,000 addresses in turn. Periods without
// a subscriber alternate with periods in which one iterator of the SDK follows them all at one validator, each time
// from the last cursor. Then that validator is restarted under the iterator. Another node's blocks are the reference.

import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { KEY_HASH_BYTES } from "@timecoin/protocol/crypto/pure-keys";
import { connect, type ListedPayment, type Network } from "@timecoin/sdk";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import {
  type LocalNetwork,
  type LocalNode,
  withNetwork,
} from "../../tools/processes/local-network.ts";
import { Payments, type Receivers } from "../../tools/processes/payments.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { heightOf, intervalMs, type Period, periodOf } from "./block-periods.ts";

const ADDRESSES = 10_000;
const RECEIVERS = 25;
/** Between the payments of each of two wallets. */
const PAUSE_MS = 100;
const PAIRS = 3;
const WARM_UP_MS = 10_000;
const PLAIN_MS = 20_000;
const SUBSCRIBED_MS = 25_000;
const WAIT_MS = 60_000;
const MAX_CHANGE = 0.1;

type Output = Pick<ListedPayment, "txid" | "address" | "satoshi">;

interface Block {
  readonly tx: readonly { readonly txid: string; readonly vout: readonly Omit<Output, "txid">[] }[];
}

const lineOf = ({ txid, address, satoshi }: Output): string => `${txid} ${address} ${satoshi}`;

/** A shop that keeps only its cursor from one iterator to the next. */
class Shop {
  readonly lines: string[] = [];
  /** For each iterator, the time until its first payment. */
  readonly startsMs: number[] = [];
  readonly #sdk: Network;
  readonly #addresses: readonly string[];
  #after: string | undefined;

  constructor(sdk: Network, addresses: readonly string[]) {
    this.#sdk = sdk;
    this.#addresses = addresses;
  }

  /** @throws the iterator's error. */
  async followDuring<T>(work: () => Promise<T>): Promise<T> {
    const [after, count, startMs] = [this.#after, this.lines.length, performance.now()];
    const start = after === undefined ? { fromHeight: 0 } : { after };
    const payments = this.#sdk.payments(this.#addresses, start);
    const read = async (): Promise<void> => {
      for await (const payment of payments) {
        if (this.lines.length === count) this.startsMs.push(performance.now() - startMs);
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
  const last = await heightOf(node);
  for (let height = 1; height <= last; height++)
    for (const { txid, vout } of (await node.rpc<Block>("getblock", [height, 2])).tx)
      for (const output of vout)
        if (addresses.has(output.address)) outputs.push({ ...output, txid });
  return outputs;
}

async function restart(node: LocalNode, other: LocalNode): Promise<void> {
  for (const signal of ["SIGTERM", "SIGKILL"] as const) {
    await sleep(4_000);
    await node.end(signal);
    await sleep(2_000);
    node.start();
    await node.waitForHeight((await heightOf(other)) + 2, WAIT_MS);
  }
}

async function measureOn(network: LocalNetwork, say: Say, scale: number): Promise<Measurement> {
  const [node, other] = [network.node(0), network.node(1)];
  const length = Math.max(4 * RECEIVERS, Math.round(ADDRESSES * scale));
  const hashes = Array.from({ length }, () => randomBytes(KEY_HASH_BYTES));
  const addresses = hashes.map((hash) => encodeAddress(hash, "testnet"));
  let turn = 0;
  const next = (): Uint8Array => hashes[turn++ % length] ?? new Uint8Array();
  const receivers = (): Receivers => [next(), ...Array.from({ length: RECEIVERS - 1 }, next)];
  const shop = new Shop(await connect(rpcUrlOf(node.plan)), addresses);
  const scaled = (ms: number): number => Math.max(4_000, ms * scale);
  const [plain, subscribed] = [[] as Period[], [] as Period[]];
  const payments = new Payments(network, () => [other], PAUSE_MS, receivers);
  let outputs: readonly Output[];
  try {
    await sleep(WARM_UP_MS * scale);
    for (let pair = 0; pair < Math.ceil(PAIRS * scale); pair++) {
      say(`without a subscriber, then with one for ${length} addresses`);
      plain.push(await periodOf(node, scaled(PLAIN_MS)));
      subscribed.push(await shop.followDuring(() => periodOf(node, scaled(SUBSCRIBED_MS))));
    }
    say("a stop and a kill under the iterator");
    outputs = await shop.followDuring(async () => {
      await restart(node, other);
      await payments.stop();
      const all = await outputsTo(new Set(addresses), other);
      const endMs = performance.now() + WAIT_MS / 2;
      while (shop.lines.length < all.length && performance.now() < endMs) await sleep(100);
      return all;
    });
  } finally {
    await payments.stop();
  }
  const [withoutMs, withMs] = [intervalMs(node, plain), intervalMs(node, subscribed)];
  const [wanted, got, ratio] = [outputs.map(lineOf), new Set(shop.lines), withMs / withoutMs];
  const missed = wanted.filter((line) => !got.has(line)).length;
  const isExact = wanted.join() === shop.lines.join();
  const paid = new Set(outputs.map(({ address }) => address)).size;
  return {
    figure: `${missed} of ${wanted.length} payments missed, ${isExact ? "each once and in order" : "NOT each once and in order"}; block interval ${ratio.toFixed(3)} ×`,
    pass: scale === 1 && isExact && paid === length && Math.abs(ratio - 1) < MAX_CHANGE,
    detail: `${paid} of ${length} addresses were paid, in ${payments.final} transactions; a block every ${withoutMs.toFixed(0)} ms without and ${withMs.toFixed(0)} ms with the subscriber; an iterator's first payment after at most ${seconds(Math.max(...shop.startsMs))}`,
  };
}

export const MANY_ADDRESSES_BENCHMARK: Benchmark = {
  name: "rpc.many-addresses",
  target:
    "one connection follows 10,000 addresses through a node's restart, and misses no payment; the block interval changes by under 10 %",
  what: "one iterator of the SDK at one of 4 validators, while two wallets pay its addresses in turn",
  measure: (say, scale) =>
    withNetwork({ validators: 4, entry: compiledDaemon() }, async (network) => {
      await network.startAndReach(3, WAIT_MS);
      return await measureOn(network, say, scale);
    }),
};
