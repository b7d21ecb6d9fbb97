// What a node knows of a wallet's addresses: their balances, and how many of them were ever used.

import type { AddressNetwork } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { CodedError } from "@timecoin/protocol/types/errors";
import { ask, RemoteError, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import * as z from "zod";

const Chain = z.object({
  profile: z.enum(["Mainnet", "Testnet", "Devnet"]),
  caughtUp: z.boolean(),
  inheritsState: z.boolean().default(false),
});
const Balance = z.object({
  satoshi: z
    .string()
    .regex(/^\d{1,20}$/)
    .transform(BigInt),
  /** A node of 0.3.0 does not report it. */
  height: z.int().optional(),
});
const Page = z.object({
  payments: z.array(z.unknown()),
  completeFrom: z.int(),
  completeTo: z.int(),
  height: z.int(),
});
/** By default, a search ends after this many unused addresses in a row. */
export const SEARCH_GAP = 1_000;
/** The index of a node's history may be a few blocks behind. */
const MOST_BLOCKS_BEHIND = 20;
/** Addresses that a search asks about at the same time. Each takes one connection. */
const PARALLEL_ADDRESSES = 8;

export interface ChainFacts {
  readonly network: AddressNetwork;
  readonly caughtUp: boolean;
  /** The chain lacks the payments of the chain whose coins it has inherited. */
  readonly inheritsState: boolean;
}

export async function chainAt(client: RpcClient): Promise<ChainFacts> {
  const { profile, ...facts } = await ask(client, "getblockchaininfo", {}, Chain);
  return { network: addressNetworkOf(profile), ...facts };
}

export const getBalance = (client: RpcClient, address: string): Promise<z.output<typeof Balance>> =>
  ask(client, "getbalance", { address }, Balance);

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

/** Undefined if the address has no coins, and the node cannot show whether it ever had any. */
const isUsed = async (client: RpcClient, address: string): Promise<boolean | undefined> =>
  (await getBalance(client, address)).satoshi > 0n || (await hasPayments(client, address));

/** The index of the last used address among the last `SEARCH_GAP`; -1 if there is none. */
export async function findLastUsed(
  client: RpcClient,
  addresses: readonly string[],
): Promise<number> {
  for (const [index, address] of [...addresses.entries()].slice(-SEARCH_GAP).toReversed())
    if (await isUsed(client, address)) return index;
  return -1;
}

export interface Search {
  /** The number of addresses up to the last used one. */
  readonly used: number;
  /** The number of addresses that the node was asked about. */
  readonly searched: number;
  /** False if an address that was emptied may look unused. */
  readonly hasHistory: boolean;
}

/**
 * The search ends after `gap` unused addresses in a row, or at a used one beyond `most`. The first `known` addresses
 * count as used.
 */
export async function searchUsed(
  client: RpcClient,
  addressAt: (index: number) => string,
  {
    gap,
    most,
    known = 0,
  }: { readonly gap: number; readonly most: number; readonly known?: number },
): Promise<Search> {
  let [used, searched, hasHistory] = [known, known, true];
  while (searched < used + gap && used <= most) {
    const length = Math.min(used + gap - searched, PARALLEL_ADDRESSES);
    const next = Array.from({ length }, (_, at) => addressAt(searched + at));
    const found = await Promise.all(next.map((address) => isUsed(client, address)));
    if (found.includes(true)) used = searched + found.lastIndexOf(true) + 1;
    hasHistory &&= !found.includes(undefined);
    searched += length;
  }
  return { used, searched, hasHistory };
}

/** For a search whose gap the user has not chosen. @throws CodedError HISTORY_INCOMPLETE */
export function requireHistory(client: RpcClient, chain: ChainFacts, search: Search): void {
  if (!chain.inheritsState && search.hasHistory) return;
  throw new CodedError(
    "HISTORY_INCOMPLETE",
    `${client.url} lacks ${chain.inheritsState ? "the history of the chain that it continues" : "the full history"}, so emptied addresses look unused, and coins after them may be missed`,
    {
      action: `Give --gap with more addresses than you have ever used, such as --gap ${SEARCH_GAP}.`,
    },
  );
}
