// The state while a block's transactions are applied in order: the committed view, overlaid with what the block has
// created and spent so far. A transaction may spend the outputs of an earlier one in the same block. The view is never
// modified. applyBlock and buildBlock share this class, so they cannot disagree.

import { LtHash } from "../crypto/lthash.ts";
import { isNamed } from "../crypto/payment-id.ts";
import type { Height, OutPoint, Satoshi } from "../types/chain.ts";
import { invariant } from "../types/errors.ts";
import type { BlockCommit, ChainHead, Utxo } from "../types/ledger.ts";
import type { ValidatorState } from "../types/validator-state.ts";
import { bondsOf, type MembersAfter } from "./block-members.ts";
import { BlockMarkers, type MarkerRows, markerEndOf } from "./markers.ts";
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

export class BlockState implements MarkerRows {
  readonly markers: BlockMarkers;
  readonly #view: UtxoView;
  readonly #height: Height;
  readonly #accumulate: typeof accumulate;
  readonly #created = new Map<string, Utxo>();
  readonly #spent = new Map<string, Utxo>();
  #fees: Satoshi = 0n;
  #transactions = 0;

  constructor(view: UtxoView, height: Height, hash: typeof accumulate = accumulate) {
    this.#accumulate = hash;
    this.#view = view;
    this.#height = height;
    this.markers = new BlockMarkers(this, height);
  }

  utxo(outPoint: OutPoint): Utxo | undefined {
    const key = outPointKey(outPoint);
    const own = this.#created.get(key);
    if (own !== undefined) return own;
    return this.#spent.has(key) ? undefined : this.#view.utxo(outPoint);
  }

  put(row: Utxo): void {
    this.#created.set(outPointKey(row.outPoint), row);
  }

  /** `row` was looked up in this state. */
  delete(row: Utxo, key: string = outPointKey(row.outPoint)): void {
    if (this.#created.delete(key)) return;
    invariant(!this.#spent.has(key), "a checked transaction spends unspent outputs");
    this.#spent.set(key, row);
  }

  /** Applies a transaction whose `spent` and marker were looked up in this state. */
  apply(
    {
      tx,
      txid,
      inputKeys,
      marker,
      fee,
    }: Pick<PricedTx, "tx" | "txid" | "inputKeys" | "marker" | "fee">,
    spent: readonly Utxo[],
  ): void {
    for (const [i, key] of inputKeys.entries()) {
      const utxo = spent[i];
      invariant(utxo !== undefined, "each input has been looked up");
      this.delete(utxo, key);
    }
    const height = this.#height;
    for (const utxo of outputsOf(tx, txid, height)) this.put(utxo);
    this.#fees += fee;
    const position = this.#transactions++;
    const { terms } = tx.body;
    if (marker === undefined || terms === undefined) return;
    const named = isNamed(terms) ? { txid, orderHash: terms.orderHash } : undefined;
    this.markers.add(marker, { height, position, named }, markerEndOf(terms));
  }

  /**
   * The net change on top of `parent`, including the new validator state and the payouts. Coins are conserved: the sum
   * of supply, fee pot and bonds changes only by what is minted and burned.
   */
  effects(parent: ChainHead, validatorState: ValidatorState, paid: PaidOut): BlockEffects {
    const { marks, released, payouts, burned, minted, fromPot } = paid;
    const own = [...marks, ...payoutsAt(this.#height, [...released, ...payouts])];
    for (const utxo of own) this.put(utxo);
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
