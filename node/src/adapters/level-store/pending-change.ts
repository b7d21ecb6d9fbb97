// What a commit in progress changes in the unspent outputs. LevelDB shows a batch before this process learns that it is
// written, so reads undo it.

import { compareBytes, equalBytes } from "@timecoin/protocol/codec/bytes";
import { isMarkerRow, outPointKey } from "@timecoin/protocol/codec/out-point";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import type { BlockCommit, Utxo } from "@timecoin/protocol/types/ledger";

export type OutputChange = Pick<BlockCommit, "created" | "spent">;

/** The order of the index by address. */
const largestFirst = (a: Utxo, b: Utxo): number =>
  Number(b.value - a.value) ||
  compareBytes(a.outPoint.txid, b.outPoint.txid) ||
  a.outPoint.index - b.outPoint.index;

const ownedBy = (address: Uint8Array, utxos: readonly Utxo[]): Utxo[] =>
  utxos.filter((utxo) => equalBytes(utxo.address, address));

export class PendingChange implements OutputChange {
  readonly created: readonly Utxo[];
  readonly spent: readonly Utxo[];
  /** Built at the first read that needs it. */
  #before: Map<string, Utxo | "absent"> | undefined;

  constructor({ created, spent }: OutputChange) {
    this.created = created;
    this.spent = spent;
  }

  /** The output before the commit. Undefined if the commit does not change it. */
  before(outPoint: OutPoint): Utxo | "absent" | undefined {
    if (this.#before === undefined) {
      this.#before = new Map();
      for (const utxo of this.created) this.#before.set(outPointKey(utxo.outPoint), "absent");
      for (const utxo of this.spent) this.#before.set(outPointKey(utxo.outPoint), utxo);
    }
    return this.#before.get(outPointKey(outPoint));
  }

  /** The number of rows that it adds. */
  get growth(): number {
    return this.created.length - this.spent.length;
  }

  countCreatedFor(address: Uint8Array): number {
    return ownedBy(address, this.created).length;
  }

  /**
   * The largest `limit` outputs of an address before the commit, or with `reverse` the smallest.
   * @param after those outputs after the commit: `limit` more than the commit creates for it, or all.
   */
  listBefore(address: Uint8Array, after: readonly Utxo[], limit: number, reverse = false): Utxo[] {
    const unchanged = after.filter(({ outPoint }) => this.before(outPoint) === undefined);
    const before = [...unchanged, ...ownedBy(address, this.spent)].sort(largestFirst);
    return (reverse ? before.reverse() : before).slice(0, limit);
  }
}

/** Coins have an index by address and count in balances. The rows of markers do not. */
export interface SplitChange {
  readonly coins: PendingChange;
  readonly markers: PendingChange;
}

export function splitChange({ created, spent }: OutputChange): SplitChange {
  const partOf = (isMarkers: boolean): PendingChange => {
    const belongs = ({ outPoint }: Utxo): boolean => isMarkerRow(outPoint) === isMarkers;
    return new PendingChange({ created: created.filter(belongs), spent: spent.filter(belongs) });
  };
  return { coins: partOf(false), markers: partOf(true) };
}
