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

/** The number of addresses up to the last used one. The search ends after `gap` unused ones in a row. */
export async function countUsed(
  client: RpcClient,
  addressAt: (index: number) => string,
  gap: number,
): Promise<{ readonly used: number; readonly hasHistory: boolean }> {
  let [used, hasHistory] = [0, true];
  for (let index = 0; index < Math.min(used + gap, MAX_ADDRESSES); index++) {
    const address = addressAt(index);
    const isUsed = (await balanceOf(client, address)) > 0n || (await hasPayments(client, address));
    if (isUsed === true) used = index + 1;
    if (isUsed === undefined) hasHistory = false;
  }
  return { used, hasHistory };
}
