// The funds of a load: plans them, moves them from the payer to the accounts, and returns them.

import { type KeyPair, keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { Target } from "@timecoin/sdk/client/endpoint";
import type { RunClock } from "../chaos-network.ts";
import type { Load } from "../plan/experiment.ts";
import { Accounts } from "./accounts.ts";
import { addressOn, type ChainRules, coinsAt } from "./chain-calls.ts";
import { makeCoins } from "./fund-accounts.ts";
import { type FundingPlan, planFunding } from "./funding-plan.ts";
import type { LoadNetwork } from "./load-network.ts";
import { OpenLoop } from "./open-loop.ts";
import { returnCoins } from "./return-coins.ts";

export interface LoadFundsOptions {
  readonly load: Load;
  readonly payer: KeyPair;
  /** Selects the accounts: a later load with the same label recovers what this one left. */
  readonly label: string;
  readonly chain: ChainRules;
  /** The nodes' current RPC URLs. The first receives the funding transactions. */
  readonly urls: () => readonly Target[];
  readonly clock: RunClock;
}

export class LoadFunds {
  readonly #options: LoadFundsOptions;
  readonly #accounts: Accounts;

  constructor(options: LoadFundsOptions) {
    const { load, payer, label, chain } = options;
    this.#options = options;
    this.#accounts = new Accounts({ ...chain, count: load.accounts, secret: payer.seed, label });
  }

  /**
   * Spends nothing. Without a duration, the coins last for days.
   * @throws CodedError FUNDS_INSUFFICIENT, RPC_UNREACHABLE, RPC_BAD_ANSWER.
   */
  async plan(
    durationMs?: number,
    peakRatePerSecond = this.#options.load.ratePerSecond,
  ): Promise<FundingPlan> {
    const { payer, chain, urls } = this.#options;
    const load = { ...this.#options.load, ratePerSecond: peakRatePerSecond };
    const address = addressOn(chain, payer.publicKey);
    const coins = (await coinsAt(urls()[0] ?? "", address)).filter(({ isHeld }) => !isHeld);
    return orThrow(planFunding(load, durationMs, coins, chain.rules), `from ${address}: `);
  }

  /**
   * Funds the accounts and starts sending payments.
   * @throws CodedError RPC_UNREACHABLE, RPC_BUSY, RPC_BAD_ANSWER.
   */
  async start(plan: FundingPlan, network: LoadNetwork, nowMs: () => number): Promise<OpenLoop> {
    const { load, payer, chain, urls, clock } = this.#options;
    const accounts = this.#accounts;
    const funding = { ...chain, url: urls()[0] ?? "", payer, accounts, count: load.accounts };
    const coins = await makeCoins(plan, funding);
    return new OpenLoop({ load, accounts, coins, network, clock, nowMs, fromHeight: chain.height });
  }

  /**
   * Empties the first `count` accounts, and resolves with the amount returned to the payer.
   * @throws CodedError LOAD_NOT_RETURNED.
   */
  giveBack(count: number, stop: AbortSignal): Promise<Satoshi> {
    const { payer, chain, urls, clock } = this.#options;
    const to = keyHashOf(payer.publicKey);
    return returnCoins({ urls: urls(), chain, accounts: this.#accounts, count, to, clock, stop });
  }
}
