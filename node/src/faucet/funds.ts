// Whether a faucet has coins, for its health routes. However many callers ask, one request to a node is open at a time.

import { formatTime, parseTime } from "@timecoin/protocol/codec/amount";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { orThrow } from "@timecoin/protocol/types/errors";
import { usualFeeLimit } from "@timecoin/sdk/draft/build-transfer";

export interface FundsOptions {
  /** The faucet's final balance in TIME. It must settle in a bounded time. */
  readonly balance: () => Promise<string>;
  /** What a request without an amount gets. */
  readonly amount: Satoshi;
}

export interface FundsReport {
  /** In TIME. */
  readonly balance: string;
  /** The balance may not pay the usual amount and its fee. */
  readonly empty: boolean;
}

export class Funds {
  readonly #options: FundsOptions;
  #reading: Promise<FundsReport | undefined> | undefined;

  constructor(options: FundsOptions) {
    this.#options = options;
  }

  /** Undefined if no node responds. */
  read(): Promise<FundsReport | undefined> {
    this.#reading ??= this.#ask()
      .catch(() => undefined)
      .finally(() => (this.#reading = undefined));
    return this.#reading;
  }

  async #ask(): Promise<FundsReport> {
    const { amount, balance } = this.#options;
    const satoshi = orThrow(parseTime(await balance()));
    const needed = amount + usualFeeLimit(amount);
    return { balance: formatTime(satoshi), empty: satoshi < needed };
  }
}
