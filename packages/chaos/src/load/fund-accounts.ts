// Funds a load from one coin of the payer. The coin is split into a few parts, and each part into hundreds of coins, so
// all are final after two blocks. The change stays with the payer.

import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { type KeyPair, keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import type { Transaction } from "@timecoin/protocol/types/chain";
import type { Target } from "@timecoin/sdk/client/endpoint";
import { allOf } from "../all-of.ts";
import type { Accounts, OwnedCoin } from "./accounts.ts";
import { awaitFinal, submit } from "./chain-calls.ts";
import type { FundingPlan } from "./funding-plan.ts";
import { coinsOf, payCoin } from "./signed-payment.ts";

/** Below the RPC timeout. */
const WAIT_MS = 25_000;

export interface FundingOptions {
  /** RPC URL of a member. */
  readonly url: Target;
  readonly payer: KeyPair;
  readonly genesisHash: Uint8Array;
  readonly accounts: Accounts;
  /** Number of accounts that receive coins. */
  readonly count: number;
}

async function settle(url: Target, tx: Transaction): Promise<void> {
  await awaitFinal(url, await submit(url, toHex(encodeTransaction(tx))), WAIT_MS);
}

/** @throws CodedError RPC_UNREACHABLE, RPC_BUSY or RPC_BAD_ANSWER. */
export async function makeCoins(
  { source, parts, change, coinValue }: FundingPlan,
  { url, payer, genesisHash, accounts, count }: FundingOptions,
): Promise<readonly OwnedCoin[]> {
  const key = openSigningKey(Uint8Array.from(payer.seed));
  try {
    const address = keyHashOf(key.publicKey);
    const values = [...parts.map(({ value }) => value), ...(change > 0n ? [change] : [])];
    const own = values.map((value) => ({ value, address }));
    const first = payCoin(source, own, key, genesisHash);
    await settle(url, first);
    let made = 0;
    const splits = coinsOf(first)
      .slice(0, parts.length)
      .map((part, index) => {
        const length = parts[index]?.coins ?? 0;
        const outputs = Array.from({ length }, () => accounts.output(made++ % count, coinValue));
        return payCoin(part, outputs, key, genesisHash);
      });
    await allOf(splits.map((split) => settle(url, split)));
    return splits.flatMap(coinsOf).map((coin, index) => ({ ...coin, owner: index % count }));
  } finally {
    key.destroy();
  }
}
