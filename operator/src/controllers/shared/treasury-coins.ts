/**
 * Which coins of the treasury the operator spends, and whether one of its payments waits for a block. Under rules
 * version 1 each reward is one more coin, so the operator never reads them all. It spends only among the largest, and
 * watches twice as many. So a waiting payment is seen until 500 larger coins have come in, however many the
 * treasury has.
 */
import {
  ask,
  boundedArray,
  type RemoteError,
  type RpcClient,
} from "@timecoin/sdk/client/rpc-client";
import { openRoute, type PaymentRoute } from "@timecoin/sdk/pay/payment-route";
import { z } from "zod";

/** A transaction holds fewer inputs than this. So smaller coins could not pay what these cannot. */
export const SPENDABLE_COINS = 500;
export const WATCHED_COINS = 2 * SPENDABLE_COINS;
/** 0.1 TIME: a fee that is always acceptable. */
const SMALL_FEE = 10_000_000n;

const Coins = boundedArray(
  z.object({ satoshi: z.string().regex(/^\d{1,20}$/), spentByPending: z.boolean() }),
  WATCHED_COINS,
);

/**
 * Tries each step once, so that no reconcile waits. It believes the node, which is the network's own: a returned bond
 * has no transaction to verify.
 */
export const openTreasuryRoute = (client: RpcClient): Promise<PaymentRoute> =>
  openRoute(client, { timeoutMs: 0, isNodeTrusted: true });

/** Another transaction or a later block came first. The next reconcile sees the result. */
export const isOvertaken = ({ code }: RemoteError): boolean =>
  /^TX_(CONFLICT|KNOWN|INPUT_MISSING|EXPIRED|PAYMENT_PENDING|PAYMENT_ID_USED)$/.test(code);

export interface TreasuryCoins {
  readonly hasPending: boolean;
  /** In satoshi, for a request that locks so much; undefined for the usual limit. */
  readonly maxFeeFor: (locked: bigint) => bigint | undefined;
}

export async function coinsOf(client: RpcClient, address: string): Promise<TreasuryCoins> {
  const coins = await ask(client, "listunspent", { address, limit: WATCHED_COINS }, Coins);
  const smallest = coins[SPENDABLE_COINS - 1]?.satoshi;
  return {
    hasPending: coins.some(({ spentByPending }) => spentByPending),
    // Under version 1 the fee grows with the change. If the small coins are out of reach, allow for the smallest one that is
    // spendable.
    maxFeeFor: (locked) =>
      smallest === undefined ? undefined : SMALL_FEE + (locked + BigInt(smallest)) / 100n,
  };
}
