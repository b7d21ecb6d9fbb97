// Executes a stored block again, because the chain keeps neither the coins that a block spent nor its payouts. The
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
   * @param head the block's parent, which is the last block in the database.
   * @throws CodedError STORE_CORRUPT if a coin is unknown, because its block was pruned or the index is damaged.
   */
  async execute(head: ChainHead, certified: CertifiedBlock): Promise<BlockCommit> {
    const { block } = certified;
    const coins = new Map<string, Utxo | undefined>();
    for (const tx of block.transactions) {
      for (const [index, outPoint] of tx.body.inputs.entries()) {
        coins.set(idsOf(tx).inputKeys[index] ?? "", this.#coinAt(outPoint, head));
        await this.#options.pace();
      }
    }
    // The ledger also asks for the latest rewards, and for markers of used keys. No valid block finds a marker.
    const utxo = (outPoint: OutPoint): Utxo | undefined =>
      isMarkerRow(outPoint)
        ? undefined
        : (coins.get(outPointKey(outPoint)) ?? this.#db.payout(outPoint));
    const apply = hasPaymentIds(head) ? executeBlock : applyBlock;
    const applied = apply({ view: { utxo }, head, block }, this.#rules);
    if (applied.ok) return { certified, ...applied.value };
    throw unusable(`block ${block.header.height} cannot be executed again: ${applied.reason}`);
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
