// Asks a node for a few coins that pay an amount, and for the rules that price the payment. Under rules before version
// 4, the fee or the proofs depend on which coins are spent, so the node lists its largest ones instead.

import type { Satoshi, UnixMs } from "@timecoin/protocol/types/chain";
import { MAX_TX_INPUTS } from "@timecoin/protocol/types/limits";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import * as z from "zod/mini";
import { isUnknownMethod } from "../client/error-code.ts";
import { chainIn } from "../client/network-client.ts";
import { ask, boundedArray, type RpcClient } from "../client/rpc-client.ts";
import { WholeNumber } from "../validate.ts";
import { sumOf, type TransferRequest } from "./build-transfer.ts";
import { CoinRow, coinIn, listCoins, type OwnedCoin, SatoshiText } from "./list-coins.ts";

/** The most addresses that selectcoins and getpayment take in one call. */
const MAX_ADDRESSES = 1_000;
/** Of each address, under older rules. */
const LISTED_COINS = 1_000;

const Rules = z.object({
  minFeeSatoshi: SatoshiText,
  feePermille: z._default(WholeNumber.check(z.lte(1000)), 0),
  dustSatoshi: SatoshiText,
  rulesVersion: WholeNumber,
});
const Rows = boundedArray(z.extend(CoinRow, { address: z.string() }), 2 * MAX_TX_INPUTS);
const Selected = z.extend(Rules, {
  coins: Rows,
  smallCoins: Rows,
  balanceSatoshi: SatoshiText,
  heldSatoshi: SatoshiText,
  timeMs: z.int(),
});

export interface CoinWish {
  readonly addresses: readonly string[];
  /** What one payment needs besides the rules' fee. If undefined, the smallest coins are offered. */
  readonly satoshi: Satoshi | undefined;
  readonly outputs: number;
  /** The txid of a pending transaction that the payment replaces, and whose coins it may spend. */
  readonly replaces?: string | undefined;
  /** Under older rules, only this many of an address's largest coins are offered. */
  readonly mostCoins?: number | undefined;
}

export interface CoinOffer {
  readonly rules: TransferRequest["rules"] & { readonly rulesVersion: number };
  /** The time of the node's newest block. */
  readonly timeMs: UnixMs;
  readonly coins: readonly OwnedCoin[];
  /** A payment may spend these too, so that they do not pile up. */
  readonly smallCoins: readonly OwnedCoin[];
  /** Whether there may be further coins, because a list has reached its limit. */
  readonly isCut: boolean;
  /** Of all final coins, offered or not. Undefined if the node has not reported it. */
  readonly balance?: Satoshi | undefined;
  /** What pending payments spend. */
  readonly held: Satoshi;
  /** The node's lowest block, under older rules. */
  readonly baseHeight?: number;
}

const rulesIn = ({
  minFeeSatoshi,
  dustSatoshi,
  feePermille,
  rulesVersion,
}: z.output<typeof Rules>) => ({
  minFee: minFeeSatoshi,
  dust: dustSatoshi,
  feePermille,
  rulesVersion,
});

export const getFeeRules = async (client: RpcClient): Promise<CoinOffer["rules"]> =>
  rulesIn(await ask(client, "getmempoolinfo", {}, Rules));

export const inChunks = <T>(items: readonly T[]): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(items.length / MAX_ADDRESSES) }, (_, at) =>
    items.slice(at * MAX_ADDRESSES, (at + 1) * MAX_ADDRESSES),
  );

async function listOffer(client: RpcClient, wish: CoinWish): Promise<CoinOffer> {
  const { addresses, mostCoins: limit = LISTED_COINS } = wish;
  const [chain, rules, { coins, held, isCut }] = await Promise.all([
    client.call("getblockchaininfo", {}),
    getFeeRules(client),
    listCoins({ client, addresses, limit, pendingChange: true }),
  ]);
  const { timeMs, baseHeight } = chainIn(chain, client.url);
  return { rules, timeMs, baseHeight, coins, isCut, smallCoins: [], held: sumOf(held) };
}

/** Undefined under older rules. */
async function selectOffer(
  client: RpcClient,
  { addresses: all, satoshi, outputs, replaces }: CoinWish,
  count: number,
): Promise<CoinOffer | undefined> {
  let offer: CoinOffer | undefined;
  for (const addresses of inChunks(all)) {
    const params = { addresses, satoshi: satoshi?.toString(), outputs, count, replaces };
    const page = await ask(client, "selectcoins", params, Selected);
    if (page.rulesVersion < PAYMENT_ID_RULES) return undefined;
    const own = new Set(addresses);
    const coinsIn = (rows: z.output<typeof Rows>) =>
      rows.flatMap((row) => (own.has(row.address) ? coinIn(row, row.address) : []));
    const coins = [...(offer?.coins ?? []), ...coinsIn(page.coins)];
    const rules = rulesIn(page);
    offer = {
      rules,
      timeMs: page.timeMs,
      coins,
      isCut: coins.length >= MAX_TX_INPUTS,
      smallCoins: coinsIn(page.smallCoins),
      balance: (offer?.balance ?? 0n) + page.balanceSatoshi,
      held: (offer?.held ?? 0n) + page.heldSatoshi,
    };
    const hasOne = (need: Satoshi) => coins.some(({ value }) => value >= need);
    if (
      satoshi === undefined
        ? coins.length >= count
        : hasOne(satoshi + BigInt(outputs) * rules.minFee)
    )
      break;
  }
  return offer;
}

/** @param count for how many such payments, or how many of the smallest coins. */
export async function requestCoins(
  client: RpcClient,
  wish: CoinWish,
  count: number,
): Promise<CoinOffer> {
  const offer = await selectOffer(client, wish, count).catch((error: unknown) => {
    if (!isUnknownMethod(error)) throw error;
  });
  return offer ?? (await listOffer(client, wish));
}
