// The largest coins of some addresses, from listunspent, which a node of every release has.

import { fromHex } from "@timecoin/protocol/codec/hex";
import * as z from "zod/mini";
import { ask, boundedArray, type RpcClient } from "../client/rpc-client.ts";
import { HashText, WholeNumber } from "../validate.ts";
import type { Coin } from "./build-transfer.ts";

export const MAX_UNSPENT = 10_000;
/** Ends the wait for two equal lists if other processes keep paying from the address. */
const MAX_LOOKS = 8;

export const SatoshiText = z.pipe(
  z.string().check(z.regex(/^\d{1,20}$/)),
  z.transform((text) => BigInt(text)),
);

export const CoinRow = z.object({
  txid: HashText,
  vout: WholeNumber,
  satoshi: SatoshiText,
  height: WholeNumber,
  confirmations: z.optional(z.int()),
});

/** Final outputs, and as many pending ones. */
const Unspent = boundedArray(z.extend(CoinRow, { spentByPending: z.boolean() }), 2 * MAX_UNSPENT);

export interface OwnedCoin extends Coin {
  readonly address: string;
  /** Set for the change of a pending payment. */
  readonly isPending?: boolean;
}

export const coinIn = (row: z.output<typeof CoinRow>, address: string): OwnedCoin => ({
  outPoint: { txid: fromHex(row.txid, 32), index: row.vout },
  value: row.satoshi,
  height: row.height,
  address,
  isPending: row.confirmations === 0,
});

export interface CoinQuery {
  readonly client: RpcClient;
  readonly addresses: readonly string[];
  /** Only this many of each address's largest coins are listed. */
  readonly limit: number;
  /** Also the change of pending payments. */
  readonly pendingChange: boolean;
}

export interface CoinList {
  /** Those that can be spent. */
  readonly coins: readonly OwnedCoin[];
  /** Those that pending payments spend. */
  readonly held: readonly OwnedCoin[];
  /** True if an address may have further coins. */
  readonly isCut: boolean;
}

/**
 * If a block commits a pending payment while the node reads the coins, the list shows that payment's coins as spent,
 * and lacks its change. So a list with spent coins counts only if the next one agrees with it.
 */
async function listOf(address: string, { client, limit, pendingChange }: CoinQuery) {
  const look = () => ask(client, "listunspent", { address, limit, pendingChange }, Unspent);
  const spentIn = (rows: z.output<typeof Unspent>): string =>
    rows.flatMap((row) => (row.spentByPending ? `${row.txid}:${row.vout}` : [])).join();
  let rows = await look();
  if (!pendingChange) return rows;
  for (let looks = 1; spentIn(rows) !== "" && looks < MAX_LOOKS; looks++) {
    const next = await look();
    if (spentIn(next) === spentIn(rows)) break;
    rows = next;
  }
  return rows;
}

export async function listCoins(query: CoinQuery): Promise<CoinList> {
  const list = { coins: [] as OwnedCoin[], held: [] as OwnedCoin[], isCut: false };
  for (const address of query.addresses) {
    const rows = await listOf(address, query);
    list.isCut ||= rows.length >= query.limit;
    for (const row of rows)
      (row.spentByPending ? list.held : list.coins).push(coinIn(row, address));
  }
  return list;
}
