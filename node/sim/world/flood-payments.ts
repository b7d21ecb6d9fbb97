// The chain of a run under load, and the payments that flood it. Its blocks hold few transactions, so admission windows
// close after a few dozen payments and the run stays cheap.

import type { Transaction } from "@timecoin/protocol/types/chain";
import { type Chain, type ChainOptions, paymentAfter, WALLETS } from "./chain.ts";

/** Consecutive wallets. */
export interface Wallets {
  readonly first: number;
  readonly count: number;
}

/** Shared among the clients of a run. */
export const CLIENT_WALLETS: Wallets = { first: WALLETS, count: 48 };
/** Spent by Byzantine validators. */
export const FLOODER_WALLETS: Wallets = { first: WALLETS + CLIENT_WALLETS.count, count: 24 };

export const BUSY_CHAIN = {
  wallets: FLOODER_WALLETS.first + FLOODER_WALLETS.count,
  parameters: { maxBlockTxs: 16 },
} as const satisfies ChainOptions;

/** By chain and wallet. Runs share them, as transactions are immutable. */
const signed = new WeakMap<Chain, Transaction[][]>();

/** `depth` payments of one wallet to itself, each of which spends the one before. */
export function paymentsOf(chain: Chain, wallet: number, depth: number): readonly Transaction[] {
  const byWallet = signed.get(chain) ?? [];
  signed.set(chain, byWallet);
  const payments = byWallet[wallet] ?? [];
  byWallet[wallet] = payments;
  while (payments.length < depth) payments.push(paymentAfter(chain, wallet, payments.at(-1)));
  return payments.slice(0, depth);
}

export const walletsIn = ({ first, count }: Wallets): number[] =>
  Array.from({ length: count }, (_, i) => first + i);
