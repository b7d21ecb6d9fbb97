// Begins a load on a running network: makes its coins out of a funded key, and then offers payments.

import type { KeyPair } from "../../crypto/pure-keys.ts";
import type { RunClock } from "../chaos-network.ts";
import type { Load } from "../plan/experiment.ts";
import { Accounts } from "./accounts.ts";
import { chainRules, makeCoins } from "./fund-accounts.ts";
import type { LoadNetwork } from "./load-network.ts";
import { OpenLoop } from "./open-loop.ts";

/** Coins for so long without finality; what is due beyond them is withheld. */
const COINS_FOR_SECONDS = 60;
const MOST_COINS = 20_000;

export interface LoadOptions {
  readonly load: Load;
  readonly seed: number;
  /** RPC of a member that makes the coins. */
  readonly url: string;
  readonly network: LoadNetwork;
  /** Holds the coins that the load is made of. */
  readonly keys: KeyPair;
  readonly clock: RunClock;
  readonly nowMs: () => number;
}

/** @throws CodedError FUNDS_INSUFFICIENT, RPC_UNREACHABLE, RPC_BAD_ANSWER. */
export async function startLoad(options: LoadOptions): Promise<OpenLoop> {
  const { load, seed, url, keys } = options;
  const chain = await chainRules(url);
  const accounts = new Accounts(load.accounts, seed, chain);
  const { every = 1, payments = 0 } = load.burst ?? {};
  const inBursts = payments * Math.ceil((COINS_FOR_SECONDS * 1_000) / every);
  const wanted = Math.max(load.accounts, load.ratePerSecond * COINS_FOR_SECONDS + inBursts);
  const shape = { coins: Math.min(MOST_COINS, wanted), accounts: load.accounts };
  const coins = await makeCoins({ url, keys, chain }, accounts, shape);
  return new OpenLoop({ ...options, accounts, coins, fromHeight: chain.height });
}
