// What a node knows of a wallet's addresses: their balances, and how many of them were ever used.

import type { AddressNetwork } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { ask, RemoteError, type RpcClient } from "@timecoin/sdk/rpc-client";
import { MAX_ADDRESSES } from "@timecoin/sdk/wallet-file";
import * as z from "zod";

const Chain = z.object({
  profile: z.enum(["Mainnet", "Testnet", "Devnet"]),
  caughtUp: z.boolean(),
});
const Balance = z.object({ satoshi: z.string().regex(/^\d{1,20}$/) });
const Page = z.object({
  payments: z.array(z.unknown()),
  completeFrom: z.int(),
  completeTo: z.int(),
  height: z.int(),
});
/** The index of a node's history may be a few blocks behind. */
const MOST_BLOCKS_BEHIND = 20;
/** Addresses that a search asks about at the same time. Each takes one connection. */
const PARALLEL_ADDRESSES = 8;

export async function chainAt(
  client: RpcClient,
): Promise<{ readonly network: AddressNetwork; readonly caughtUp: boolean }> {
  const { profile, caughtUp } = await ask(client, "getblockchaininfo", {}, Chain);
  return { network: addressNetworkOf(profile), caughtUp };
}

export const balanceOf = async (client: RpcClient, address: string): Promise<Satoshi> =>
  BigInt((await ask(client, "getbalance", { address }, Balance)).satoshi);

/** Undefined if the node finds none, and lacks some or all of the history. */
async function hasPayments(client: RpcClient, address: string): Promise<boolean | undefined> {
  try {
    const page = await ask(client, "listpayments", { address, limit: 1 }, Page);
    if (page.payments.length > 0) return true;
    const isWhole = page.completeFrom === 0 && page.height - page.completeTo <= MOST_BLOCKS_BEHIND;
    return isWhole ? false : undefined;
  } catch (error) {
    if (error instanceof RemoteError) return undefined;
    throw error;
  }
}

export interface Search {
  /** The number of addresses up to the last used one. */
  readonly used: number;
  /** The number of addresses that the node was asked about. */
  readonly searched: number;
  /** False if an address that was emptied may look unused. */
  readonly hasHistory: boolean;
}

/** The search ends after `gap` unused addresses in a row, or with the last one that a wallet can have. */
export async function searchUsed(
  client: RpcClient,
  addressAt: (index: number) => string,
  gap: number,
): Promise<Search> {
  const isUsed = async (address: string): Promise<boolean | undefined> =>
    (await balanceOf(client, address)) > 0n || (await hasPayments(client, address));
  const found: (boolean | undefined)[] = [];
  for (;;) {
    const [used, searched] = [found.lastIndexOf(true) + 1, found.length];
    const length = Math.min(used + gap, MAX_ADDRESSES, searched + PARALLEL_ADDRESSES) - searched;
    if (length === 0) return { used, searched, hasHistory: !found.includes(undefined) };
    const next = Array.from({ length }, (_, at) => addressAt(searched + at));
    found.push(...(await Promise.all(next.map(isUsed))));
  }
}
