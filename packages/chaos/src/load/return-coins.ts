// Returns everything that a load's accounts hold to the payer. It reads the chain instead of the run's own state, so it
// also recovers the coins of a killed run.

import { minimumFee } from "@timecoin/protocol/ledger/params";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { nameOf, type Target } from "@timecoin/sdk/client/endpoint";
import { askAll, callBatch, rpcCall } from "@timecoin/sdk/client/rpc-client";
import * as z from "zod";
import type { RunClock } from "../chaos-network.ts";
import type { Accounts, OwnedCoin } from "./accounts.ts";
import { addressOn, type ChainRules, chainRules, coinsAt, submit } from "./chain-calls.ts";

/** Inputs per payment, which is limited to 64 KiB. */
const MAX_INPUTS = 450;
const RETRY_MS = 250;
/** A payment between two accounts can become final while they are read, and so escape one scan. */
const EMPTY_SCANS = 2;
/** Consecutive failures allowed per node. */
const MAX_FAILURES = 20;

const Balance = z.object({ satoshi: z.string() });
const Final = z.object({ result: z.object({ status: z.literal("final") }) });

export interface ReturnOptions {
  /** RPC URLs, tried in turn after a failure. */
  readonly urls: readonly Target[];
  readonly chain: ChainRules;
  readonly accounts: Accounts;
  /** Number of accounts to scan. */
  readonly count: number;
  /** The payer's 20-byte key hash. */
  readonly to: Uint8Array;
  readonly clock: RunClock;
  readonly stop: AbortSignal;
}

class CoinReturn {
  readonly #options: ReturnOptions;
  readonly #addresses: readonly string[];
  /** The amount of each submitted return payment, by txid. */
  readonly #sent = new Map<string, Satoshi>();
  #returned = 0n;

  constructor(options: ReturnOptions) {
    const { count, chain, accounts } = options;
    this.#options = options;
    this.#addresses = Array.from({ length: count }, (_, account) =>
      addressOn(chain, accounts.publicKey(account)),
    );
  }

  async run(): Promise<Satoshi> {
    const { urls, clock, stop } = this.#options;
    let [emptyScans, failures, node] = [0, 0, 0];
    let reason = "the coins were not back in time";
    while (!stop.aborted && failures < MAX_FAILURES * urls.length) {
      try {
        emptyScans = (await this.#scan(urls[node % urls.length] ?? "")) ? 0 : emptyScans + 1;
        if (emptyScans === EMPTY_SCANS) return this.#returned;
        failures = 0;
      } catch (error) {
        if (!(error instanceof CodedError)) throw error;
        [emptyScans, reason] = [0, error.message];
        failures++;
        node++;
      }
      if (emptyScans === 0) await clock.sleep(RETRY_MS, stop);
    }
    throw new CodedError("LOAD_NOT_RETURNED", `returning the coins of the load: ${reason}`);
  }

  /** Returns the coins that no pending payment spends. False if nothing is left to return. */
  async #scan(url: Target): Promise<boolean> {
    if (!(await chainRules(url)).isCaughtUp)
      throw new CodedError("NODE_BEHIND", `${nameOf(url)} has not caught up`);
    const calls = this.#addresses.map((address) => rpcCall("getbalance", address));
    const balances = await askAll(url, calls, Balance);
    const free: OwnedCoin[] = [];
    let isLeft = false;
    for (const [owner, address] of this.#addresses.entries()) {
      if (balances[owner]?.satoshi === "0") continue;
      for (const { isHeld, ...coin } of await coinsAt(url, address)) {
        if (isHeld) isLeft = true;
        else free.push({ ...coin, owner });
      }
    }
    while (free.length > 0) if (await this.#send(url, free.splice(0, MAX_INPUTS))) isLeft = true;
    if (!isLeft) await this.#countFinal(url);
    return isLeft;
  }

  /** False if the coins are worth less than their fee. */
  async #send(url: Target, coins: readonly OwnedCoin[]): Promise<boolean> {
    const { accounts, chain, to, stop } = this.#options;
    const total = coins.reduce((sum, { value }) => sum + value, 0n);
    const value = total - minimumFee(total, chain.rules);
    if (value < chain.rules.dust) return false;
    const { txid, hex } = accounts.gather(coins, { value, address: to });
    this.#sent.set(txid, value);
    await submit(url, hex, stop);
    return true;
  }

  async #countFinal(url: Target): Promise<void> {
    for (const [txid, value] of this.#sent) {
      const [response] = await callBatch(url, [rpcCall("gettransaction", txid)]);
      if (Final.safeParse(response).success) this.#returned += value;
      this.#sent.delete(txid);
    }
  }
}

/**
 * Resolves with the amount returned, once the accounts are empty.
 * @throws CodedError LOAD_NOT_RETURNED.
 */
export const returnCoins = (options: ReturnOptions): Promise<Satoshi> =>
  new CoinReturn(options).run();
