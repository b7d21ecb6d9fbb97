// Executes stored blocks again, because the chain keeps neither the coins that a block spent nor its payouts. The
// coins come from the genesis and from earlier payments. Signatures are not verified again.
//
// Up to rules version 3, the block's state root confirms the result. From version 4 on that root also covers markers,
// which the history does not keep and no payment depends on. The result is exact nevertheless: an unknown input fails
// the block, and the database has each of the latest rewards that is unspent.

import { isMarkerRow } from "@timecoin/protocol/codec/out-point";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import type { Genesis } from "@timecoin/protocol/genesis";
import { genesisOutput, ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { applyBlock, executeBlock } from "@timecoin/protocol/ledger/apply-block";
import { outPointKey } from "@timecoin/protocol/ledger/utxo-view";
import type { TxRules } from "@timecoin/protocol/ledger/validate-transaction";
import type { CertifiedBlock, OutPoint } from "@timecoin/protocol/types/chain";
import type { BlockCommit, ChainHead, Utxo } from "@timecoin/protocol/types/ledger";
import type { Store } from "../ports.ts";
import { type HistoryDatabase, unusable } from "./history-database.ts";
import { hasPaymentIds } from "./records.ts";

export interface ReplayOptions {
  readonly genesis: Genesis;
  readonly genesisHash: Uint8Array;
  readonly store: Pick<Store, "block" | "transaction">;
  /** Awaited between small pieces of work. */
  readonly pace: () => Promise<void>;
}

export class Replay {
  readonly #options: ReplayOptions;
  readonly #db: HistoryDatabase;
  readonly #rules: TxRules;

  constructor(db: HistoryDatabase, options: ReplayOptions) {
    this.#db = db;
    this.#options = options;
    const params = ledgerParamsOf(options.genesis, options.genesisHash);
    this.#rules = { params, verify: () => true, isVerified: () => true };
  }

  /**
   * @param last the last block in the database.
   * @param blocks follow it.
   * @throws CodedError STORE_CORRUPT if a coin is unknown, because its block was pruned or the index is damaged.
   */
  async execute(last: ChainHead, blocks: Iterable<CertifiedBlock>): Promise<BlockCommit[]> {
    const commits: BlockCommit[] = [];
    /** The inputs, and what these blocks have changed. A spent coin has an entry without a value. */
    const coins = new Map<string, Utxo | undefined>();
    // The ledger also asks for the latest rewards, and for markers of used keys. No valid block finds a marker.
    const utxo = (outPoint: OutPoint): Utxo | undefined => {
      if (isMarkerRow(outPoint)) return undefined;
      const key = outPointKey(outPoint);
      return coins.has(key) ? coins.get(key) : this.#db.payout(outPoint);
    };
    for (const certified of blocks) {
      const [head, { block }] = [commits.at(-1)?.head ?? last, certified];
      for (const tx of block.transactions)
        for (const [index, outPoint] of tx.body.inputs.entries()) {
          const key = idsOf(tx).inputKeys[index] ?? "";
          if (coins.has(key)) continue;
          const coin = this.#coinAt(outPoint, last);
          if (coin !== undefined) coins.set(key, coin);
          await this.#options.pace();
        }
      const apply = hasPaymentIds(head) ? executeBlock : applyBlock;
      const applied = apply({ view: { utxo }, head, block }, this.#rules);
      if (!applied.ok)
        throw unusable(`block ${block.header.height} cannot be executed again: ${applied.reason}`);
      for (const { outPoint } of applied.value.spent) coins.set(outPointKey(outPoint), undefined);
      for (const coin of applied.value.created) coins.set(outPointKey(coin.outPoint), coin);
      commits.push({ certified, ...applied.value });
      await this.#options.pace();
    }
    return commits;
  }

  /** An output of the genesis, or of a transaction up to the head. */
  #coinAt(outPoint: OutPoint, head: ChainHead): Utxo | undefined {
    const { genesis, genesisHash, store } = this.#options;
    const first = genesisOutput(genesis, genesisHash, outPoint);
    if (first !== undefined) return first;
    const location = store.transaction(outPoint.txid);
    if (location === undefined || location.height > head.height) return undefined;
    const { height, index } = location;
    // A history that began late lacks some blocks that the chain keeps.
    const maker =
      this.#db.entry({ height, position: index }) ??
      store.block(height)?.block.transactions[index]?.body;
    const output = maker?.outputs[outPoint.index];
    return output && { outPoint, ...output, height };
  }
}
