// The state while a block's transactions are applied in order: the committed view, overlaid with what the block has
// created and spent so far. A transaction may spend the outputs of an earlier one in the same block. The view is never
// modified. applyBlock and buildBlock share this class, so they cannot disagree.

import { LtHash } from "../crypto/lthash.ts";
import type { Height, OutPoint, Satoshi } from "../types/chain.ts";
import { invariant } from "../types/errors.ts";
import type { BlockCommit, ChainHead, Utxo } from "../types/ledger.ts";
import type { ValidatorState } from "../types/validator-state.ts";
import { bondsOf, type MembersAfter } from "./block-members.ts";
import { type MergedRewards, payoutsAt, type Rewards } from "./rewards.ts";
import { accumulate, stateRootOf } from "./state-root.ts";
import { outPointKey, outputsOf, type UtxoView } from "./utxo-view.ts";
import type { PricedTx } from "./validate-transaction.ts";

/** A block's changes, and the fields of the new ChainHead that do not come from the header. */
export interface BlockEffects
  extends Pick<BlockCommit, "created" | "spent">,
    Omit<ChainHead, "height" | "blockHash" | "timestampMs"> {
  readonly fees: Satoshi;
}

/** What a block pays out besides its transactions, and where it comes from. */
export type PaidOut = Pick<MembersAfter, "marks" | "released" | "burned"> &
  Pick<Rewards, "payouts" | "minted" | "fromPot"> &
  Pick<MergedRewards, "merged">;

export class BlockState implements UtxoView {
  readonly #view: UtxoView;
  readonly #height: Height;
  readonly #accumulate: typeof accumulate;
  readonly #created = new Map<string, Utxo>();
  readonly #spent = new Map<string, Utxo>();
  #fees: Satoshi = 0n;

  constructor(view: UtxoView, height: Height, hash: typeof accumulate = accumulate) {
    this.#accumulate = hash;
    this.#view = view;
    this.#height = height;
  }

  utxo(outPoint: OutPoint): Utxo | undefined {
    const key = outPointKey(outPoint);
    const own = this.#created.get(key);
    if (own !== undefined) return own;
    return this.#spent.has(key) ? undefined : this.#view.utxo(outPoint);
  }

  /** Applies a transaction whose `spent` was looked up in this state. */
  apply(
    { tx, txid, inputKeys, fee }: Pick<PricedTx, "tx" | "txid" | "inputKeys" | "fee">,
    spent: readonly Utxo[],
  ): void {
    for (const [i, key] of inputKeys.entries()) {
      const utxo = spent[i];
      invariant(utxo !== undefined, "each input has been looked up");
      if (this.#created.delete(key)) continue;
      invariant(!this.#spent.has(key), "a checked transaction spends unspent outputs");
      this.#spent.set(key, utxo);
    }
    for (const utxo of outputsOf(tx, txid, this.#height)) {
      this.#created.set(outPointKey(utxo.outPoint), utxo);
    }
    this.#fees += fee;
  }

  /**
   * The net change on top of `parent`, including the new validator state and the payouts. Coins are conserved: the sum
   * of supply, fee pot and bonds changes only by what is minted and burned.
   */
  effects(parent: ChainHead, validatorState: ValidatorState, paid: PaidOut): BlockEffects {
    const { marks, released, payouts, burned, minted, fromPot } = paid;
    const own = [...marks, ...payoutsAt(this.#height, [...released, ...payouts])];
    for (const utxo of own) this.#created.set(outPointKey(utxo.outPoint), utxo);
    const created = [...this.#created.values()];
    const spent = [...this.#spent.values(), ...paid.merged];
    const accumulator = LtHash.fromBytes(parent.utxoAccumulator);
    this.#accumulate(accumulator, { created, spent });
    const feePot = parent.feePot - fromPot + this.#fees;
    const supply = parent.supply + sumOf(created) - sumOf(spent);
    const bonds = bondsOf(validatorState.members);
    const before = parent.feePot + parent.supply + bondsOf(parent.validatorState.members);
    invariant(feePot + supply + bonds + burned === before + minted, "a block conserves coins");
    invariant(supply >= 0n, "a supply is not negative");
    return {
      created,
      spent,
      fees: this.#fees,
      stateRoot: stateRootOf(accumulator, { feePot, supply }, validatorState),
      utxoAccumulator: accumulator.toBytes(),
      feePot,
      supply,
      validatorState,
    };
  }
}

const sumOf = (utxos: readonly Utxo[]): Satoshi =>
  utxos.reduce((sum, { value }) => sum + value, 0n);
