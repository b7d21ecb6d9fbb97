// The first half of rpc.history: one validator finalizes many payments to one address and a tenth as many to another.
// Pages of both are then read in turn, from cursors all over their histories.

import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { payCoin } from "@timecoin/chaos/load/signed-payment";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { loadSeed } from "@timecoin/protocol/crypto/key-file";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { LocalNetwork } from "../../tools/processes/local-network.ts";
import { SpreadCoins } from "../../tools/processes/spread-coins.ts";
import { observerOf, type Rpc } from "../comparison/json-post.ts";
import { median } from "../comparison/median.ts";
import { OfferedLoad } from "../comparison/offered-load.ts";
import { accountAt, accountOf } from "../comparison/signed-payments.ts";
import { timecoinApi } from "../comparison/timecoin-api.ts";
import { total } from "../comparison/total.ts";
import { Transactions } from "../comparison/transactions.ts";

const CHAINS = 2_000;
const PAGE = 100;
const PAGES = 200;
const PAID = 1_000n;
const LOAD_SECONDS = 600;

interface Page {
  readonly payments: readonly { readonly cursor: string }[];
  readonly next: string | null;
}

export interface PageFigures {
  /** Median time of a page, for the short history and the long one. */
  readonly shortMs: number;
  readonly longMs: number;
  readonly bytesPerPayment: number;
}

/** Of eleven payments, ten go to account 0 and one to account 1. */
async function payBoth(network: LocalNetwork, rpc: Rpc, count: number): Promise<void> {
  const heads = [...(await new SpreadCoins(network).many(CHAINS))];
  const payer = accountOf(orThrow(loadSeed(network.payerKeyText, "the payer's key")).seed);
  const genesisHash = genesisHashOf(network.genesis);
  const transactions = new Transactions(timecoinApi(rpc), CHAINS, (index) => {
    const coin = heads[index % CHAINS];
    if (coin === undefined) throw new RangeError("there are too few coins");
    const value = coin.value - coin.value / 500n - 2n * PAID;
    const { address } = accountAt(index % 11 === 0 ? 1 : 0);
    const outputs = [
      { value, address: payer.address },
      { value: PAID, address },
    ];
    const tx = payCoin(coin, outputs, payer.key, genesisHash);
    const txid = txidOf(tx.body);
    heads[index % CHAINS] = { value, outPoint: { txid, index: 0 } };
    return { bytes: Buffer.from(encodeTransaction(tx)), txid };
  });
  const load = new OfferedLoad([rpcUrlOf(network.node(0).plan)], transactions.prepare(count));
  await load.send({ mode: "window", size: CHAINS, seconds: LOAD_SECONDS, drainMs: 60_000 });
}

/** @throws unless the address has exactly `count` payments. */
async function historyOf(rpc: Rpc, account: number, count: number) {
  const address = addressOf(accountAt(account).key.publicKey, "testnet");
  const cursors: string[] = [];
  let after: string | null = null;
  do {
    const page: Page = await rpc<Page>("listpayments", [address, 1_000, after]);
    cursors.push(...page.payments.map(({ cursor }) => cursor));
    after = page.next;
  } while (after !== null);
  if (cursors.length !== count)
    throw new Error(`${address} has ${cursors.length} payments, not ${count}`);
  return { address, cursors, timesMs: [] as number[] };
}

/** @param short the payments of the short history; more than two pages. */
export async function measurePages(network: LocalNetwork, short: number): Promise<PageFigures> {
  const { plan } = network.node(0);
  const rpc = observerOf(rpcUrlOf(plan));
  await payBoth(network, rpc, 11 * short);
  const histories = [await historyOf(rpc, 1, short), await historyOf(rpc, 0, 10 * short)];
  for (let page = 0; page < PAGES; page++) {
    for (const { address, cursors, timesMs } of histories) {
      // Steps of the golden ratio cover the history evenly, in no order.
      const after =
        cursors[PAGE + Math.floor(((page * 0.618034) % 1) * (cursors.length - 2 * PAGE))];
      const startMs = performance.now();
      await rpc("listpayments", [address, PAGE, after, page % 2 === 0 ? "asc" : "desc"]);
      timesMs.push(performance.now() - startMs);
    }
  }
  await network.node(0).end("SIGTERM");
  const directory = join(network.paths.dataDirectory(plan.name), "history");
  const sizeBytes = total(
    readdirSync(directory).map((file) => statSync(join(directory, file)).size),
  );
  const [shortMs = NaN, longMs = NaN] = histories.map(({ timesMs }) => median(timesMs));
  return { shortMs, longMs, bytesPerPayment: sizeBytes / (11 * short) };
}
