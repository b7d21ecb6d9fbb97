// Removes from the mempool what the ledger itself makes invalid: by a change of the rules, or by merging a reward into
// the next one. A leader does not check its candidates again, so without this it would build invalid blocks.

import { type LedgerParams, paramsAfter } from "@timecoin/protocol/ledger/params";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { Mempool } from "../../mempool/mempool.ts";
import type { MempoolEntry } from "../../mempool/rate-order.ts";
import type { Store } from "../../ports.ts";

export interface PoolRulesOptions {
  readonly mempool: Pick<Mempool, "follow" | "removeSpender">;
  readonly store: Pick<Store, "head" | "utxo">;
  /** Those of the genesis. */
  readonly params: LedgerParams;
}

export class PoolRules {
  /** Those of the next block. */
  params: LedgerParams;
  readonly #options: PoolRulesOptions;
  #rewards: readonly OutPoint[] = [];

  constructor(options: PoolRulesOptions) {
    this.#options = options;
    this.params = options.params;
    const head = options.store.head();
    if (head !== undefined) this.follow(head);
  }

  follow({ validatorState }: ChainHead): readonly MempoolEntry[] {
    const { mempool, store, params } = this.#options;
    const before = this.#rewards;
    this.#rewards = validatorState.rules?.rewardOutputs ?? before;
    this.params = paramsAfter(validatorState, params);
    const gone =
      before === this.#rewards ? [] : before.filter((at) => store.utxo(at) === undefined);
    return [...gone.flatMap((at) => mempool.removeSpender(at)), ...mempool.follow(this.params)];
  }
}
