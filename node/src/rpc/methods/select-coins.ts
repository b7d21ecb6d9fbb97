// The RPC method selectcoins, which offers a payer a few of its coins (docs/design/payments.md#choosing-coins). It reads
// a bounded number of coins, however many the addresses have. It reserves nothing, and chooses at random, so that
// processes which pay from one key rarely get the same coin.

import { randomInt } from "node:crypto";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { outPointKey } from "@timecoin/protocol/codec/out-point";
import { requiredFee } from "@timecoin/protocol/ledger/params";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { MAX_TX_INPUTS, MAX_TX_OUTPUTS } from "@timecoin/protocol/types/limits";
import { byValue, sumOf } from "@timecoin/sdk/draft/build-transfer";
import * as z from "zod";
import { mapInSlices } from "../call-scheduler.ts";
import { addressParam, defineMethod, hash, hashParam } from "../method.ts";
import { currentParams, type NodeApi } from "../node-api.ts";
import { addressText, keyHashIn } from "../views.ts";
import { pendingChangeOf, utxosOf } from "./wallet-methods.ts";

const MAX_ADDRESSES = 1_000;
/** The choice is among at least this many coins, and among 16 for each payment. */
const MIN_WINDOW = 256;
const MAX_WINDOW = 2_048;
/** Further addresses are read only while the coins so far do not suffice. */
const MIN_ADDRESSES_READ = 8;
/** An address keeps this many coins, so that it can make as many payments at once. */
const KEPT_COINS = 100;
const MAX_READS = 4;

/** A coin, and whether a pending transaction creates it. */
type Coin = Utxo & { readonly isPending?: true };

interface Listed {
  readonly free: readonly Coin[];
  /** The final coins that were read, free or not. */
  readonly read: readonly Utxo[];
  readonly held: Satoshi;
}

interface Reading {
  readonly limit: number;
  readonly order: "largest" | "smallest";
  readonly replaces: string | undefined;
}

/** A block that is committed during the read takes its change out of the mempool, and so a short list is read again. */
async function listOf(
  api: NodeApi,
  owner: Uint8Array,
  { limit, order, replaces }: Reading,
): Promise<Listed> {
  for (let reads = 1; ; reads++) {
    const { height } = api.head();
    const all = await utxosOf(api, owner, limit, order);
    const read =
      api.head().height === height ? all : all.filter(({ outPoint }) => api.store.utxo(outPoint));
    if (read.length < all.length && all.length < limit && reads < MAX_READS) continue;
    const isFree = ({ outPoint }: Utxo): boolean =>
      (api.mempool.spenderOf(outPoint)?.txidHex ?? replaces) === replaces;
    const change = pendingChangeOf(api, owner, read, replaces).filter(isFree);
    return {
      free: [
        ...read.filter(isFree),
        ...change.map((coin) => ({ ...coin, isPending: true as const })),
      ],
      read,
      held: sumOf(read.filter((coin) => !isFree(coin))),
    };
  }
}

const shuffled = <T>(items: readonly T[]): T[] =>
  items
    .map((item) => ({ item, rank: randomInt(2 ** 32) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);

/** How much of `need` these coins can pay. One payment takes a coin whole, so no coin counts for more than one. */
const coverOf = (coins: readonly Coin[], need: Satoshi): Satoshi =>
  coins.reduce((sum, { value }) => sum + (value < need ? value : need), 0n);

/** Final coins that pay alone, then those of which a few do, and then the largest of the others. */
function offerAmong(coins: readonly Coin[], need: Satoshi, count: number): Coin[] {
  const tierOf = ({ value, isPending }: Coin): number =>
    isPending || 8n * value < need ? 2 : value < need ? 1 : 0;
  const [alone = [], few = [], rest = []] = [0, 1, 2].map((tier) =>
    coins.filter((coin) => tierOf(coin) === tier),
  );
  const ranked = [...shuffled(alone), ...shuffled(few), ...rest.sort(byValue).reverse()];
  const offered: Coin[] = [];
  let lacking = need * BigInt(count);
  for (const coin of ranked.slice(0, MAX_TX_INPUTS)) {
    if (lacking <= 0n && offered.length > 0) break;
    offered.push(coin);
    lacking -= coverOf([coin], need);
  }
  return offered;
}

/**
 * A few of the coins beyond those that the address keeps. With a quarter of the square root of their number, two offers
 * share a coin once in 16 times.
 */
async function offerSmall(
  api: NodeApi,
  { read }: Listed,
  offered: readonly Coin[],
  reading: Reading,
): Promise<Coin[]> {
  const lastKept = read[KEPT_COINS - 1];
  if (lastKept === undefined) return [];
  const taken = new Set(
    [...read.slice(0, KEPT_COINS), ...offered].map(({ outPoint }) => outPointKey(outPoint)),
  );
  const smallest =
    read.length < reading.limit
      ? read
      : await utxosOf(api, lastKept.address, reading.limit, "smallest");
  const spare = smallest.filter(
    ({ outPoint }) => !taken.has(outPointKey(outPoint)) && !api.mempool.isSpent(outPoint),
  );
  return shuffled(spare).slice(0, Math.floor(Math.sqrt(spare.length) / 4));
}

async function listUntil(
  api: NodeApi,
  owners: readonly Uint8Array[],
  reading: Reading,
  isEnough: (free: readonly Coin[], addresses: number) => boolean,
): Promise<readonly Listed[]> {
  const lists: Listed[] = [];
  const free: Coin[] = [];
  let read = 0;
  for (const owner of owners) {
    const list = await listOf(api, owner, reading);
    lists.push(list);
    free.push(...list.free);
    read += list.read.length;
    if (read >= 2 * MAX_WINDOW || isEnough(free, lists.length)) break;
  }
  return lists;
}

interface Selection {
  readonly lists: readonly Listed[];
  readonly coins: readonly Coin[];
  readonly smallCoins: readonly Coin[];
}

async function selectFor(
  api: NodeApi,
  owners: readonly Uint8Array[],
  {
    need,
    count,
    replaces,
  }: { readonly need: Satoshi; readonly count: number; readonly replaces: string | undefined },
): Promise<Selection> {
  const isEnough = (free: readonly Coin[], addresses: number): boolean =>
    (free.length >= MIN_WINDOW || addresses >= MIN_ADDRESSES_READ) &&
    coverOf(free, need) >= need * BigInt(count);
  for (let limit = Math.min(Math.max(MIN_WINDOW, 16 * count), MAX_WINDOW); ; limit = MAX_WINDOW) {
    const reading = { limit, order: "largest", replaces } as const;
    const lists = await listUntil(api, owners, reading, isEnough);
    const coins = offerAmong(
      lists.flatMap(({ free }) => free),
      need,
      count,
    );
    if (sumOf(coins) < need && limit < MAX_WINDOW && lists.some(({ read }) => read.length >= limit))
      continue;
    const own = lists.find(
      ({ read: [first] }) => first && coins[0] && equalBytes(first.address, coins[0].address),
    );
    return { lists, coins, smallCoins: own ? await offerSmall(api, own, coins, reading) : [] };
  }
}

async function selectSmallest(
  api: NodeApi,
  owners: readonly Uint8Array[],
  count: number,
): Promise<Selection> {
  const lists = await listUntil(
    api,
    owners,
    { limit: 2 * count, order: "smallest", replaces: undefined },
    () => false,
  );
  return {
    lists,
    coins: lists
      .flatMap(({ free }) => free)
      .sort(byValue)
      .slice(0, count),
    smallCoins: [],
  };
}

const Coins = z.array(
  z.strictObject({
    txid: hash("Transaction that created it"),
    vout: z.int().describe("Index of the output"),
    address: z.string().describe("The owner"),
    satoshi: z.string().describe("Its value"),
    height: z.int().describe("Block that created it; 0 for the genesis and for pending change"),
    confirmations: z.int().describe("0 if it is the change of a pending payment"),
  }),
);

export const SELECT_COINS = defineMethod({
  name: "selectcoins",
  summary:
    "A few coins that pay an amount and its fee, with the rules that price the payment. No pending transaction spends them. They are chosen at random, and are not reserved. If the addresses cannot pay, the result has their largest coins.",
  params: z.strictObject({
    addresses: z
      .array(addressParam)
      .min(1)
      .max(MAX_ADDRESSES)
      .describe(`The paying addresses, at most ${MAX_ADDRESSES}`),
    satoshi: z
      .string()
      .regex(/^\d{1,22}$/, "expected satoshi as a string of digits")
      .optional()
      .describe(
        "What the payment needs besides the lowest fee. If absent, the result has the smallest coins",
      ),
    outputs: z.int().min(1).default(2).describe("The outputs of the payment, with its change"),
    count: z
      .int()
      .min(1)
      .max(MAX_TX_INPUTS)
      .default(1)
      .describe("For how many such payments. Without `satoshi`: how many coins"),
    replaces: hashParam("Transaction id")
      .optional()
      .describe(
        "A pending transaction that the payment replaces. Its coins may be offered, and its change is not",
      ),
  }),
  result: z.strictObject({
    coins: Coins.describe(
      `At most ${MAX_TX_INPUTS}. They include pending change only if the final coins are too few or too small`,
    ),
    smallCoins: Coins.describe(
      `A few further coins, if their address has well over ${KEPT_COINS}. Spending them too costs no fee, and keeps small coins from piling up`,
    ),
    balanceSatoshi: z.string().describe("The sum of all final coins of the addresses"),
    heldSatoshi: z.string().describe("What pending transactions spend of the coins that were read"),
    minFeeSatoshi: z.string().describe("Minimum fee of a transaction"),
    dustSatoshi: z.string().describe("Minimum value of an output"),
    rulesVersion: z.int().describe("From 4 on, a transaction may have version 2"),
    timeMs: z.int().describe("Time of the newest block"),
  }),
  async handle(api, { addresses, satoshi, outputs, count, replaces }) {
    const accounts = await mapInSlices([...new Set(addresses)], (address) => {
      const owner = keyHashIn(api, address, `address ${address}`);
      return { owner, value: api.store.balanceOf(owner) };
    });
    const richestFirst = accounts
      .filter(({ value }) => value > 0n)
      .sort((a, b) => Number(b.value - a.value));
    const owners = richestFirst.map(({ owner }) => owner);
    const params = currentParams(api);
    const outputsSum = BigInt(satoshi ?? 0);
    const need =
      outputsSum +
      requiredFee({ inputs: 1, outputs: Math.min(outputs, MAX_TX_OUTPUTS), outputsSum }, params);
    const { lists, coins, smallCoins } =
      satoshi === undefined
        ? await selectSmallest(api, owners, count)
        : await selectFor(api, owners, { need, count, replaces });
    const head = api.head();
    const rowOf = ({ outPoint, address, value, height, isPending }: Coin) => ({
      txid: toHex(outPoint.txid),
      vout: outPoint.index,
      address: addressText(api, address),
      satoshi: value.toString(),
      height,
      confirmations: isPending ? 0 : Math.max(1, head.height - height + 1),
    });
    return {
      coins: coins.map(rowOf),
      smallCoins: smallCoins.map(rowOf),
      balanceSatoshi: sumOf(accounts).toString(),
      heldSatoshi: lists.reduce((sum, { held }) => sum + held, 0n).toString(),
      minFeeSatoshi: params.minFee.toString(),
      dustSatoshi: params.dust.toString(),
      rulesVersion: params.rulesVersion ?? 1,
      timeMs: head.timestampMs,
    };
  },
});
