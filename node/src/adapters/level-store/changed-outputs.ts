// The rows that one write spends and creates, as records. In each order, a spent row comes before a created one with
// the same key.

import {
  ADDRESS_WORDS,
  type Balance,
  OUTPUT,
  OUTPUT_ADDRESS,
  outputRecord,
} from "./fixed-records.ts";
import type { OutputChange } from "./pending-change.ts";
import { RecordList } from "./record-list.ts";

/** The payload begins with the value, which has two words. The address follows. */
const VALUE_WORD = OUTPUT.keyWords;
const ADDRESS_WORD = VALUE_WORD + 2;

export class ChangedRows extends RecordList {
  readonly #spentCount: number;

  constructor({ spent, created }: OutputChange) {
    super(OUTPUT, spent.length + created.length);
    for (const utxo of [...spent, ...created]) {
      outputRecord(utxo);
      this.push();
    }
    this.#spentCount = spent.length;
  }

  isSpent(index: number): boolean {
    return index < this.#spentCount;
  }
}

export class ChangedCoins extends ChangedRows {
  /** The indexes, in the order of the addresses. */
  readonly byAddress: readonly number[];
  /** For each address, the position in `byAddress` after its last output. */
  readonly #addressEnds: number[] = [];

  constructor(change: OutputChange) {
    super(change);
    const compare = (a: number, b: number): number =>
      this.compare(a, b, ADDRESS_WORD, ADDRESS_WORDS);
    // Senders choose addresses, so they may all begin alike. Otherwise, the sort of an array gains by the rough order.
    this.byAddress = Array.from(this.roughOrder(ADDRESS_WORD)).sort(compare);
    this.byAddress.forEach((index, position, all) => {
      const next = all[position + 1];
      if (next === undefined || compare(index, next) !== 0) this.#addressEnds.push(position + 1);
    });
  }

  get addressCount(): number {
    return this.#addressEnds.length;
  }

  /** Visits each address with what its balance gains. The address is valid until OUTPUT changes. */
  forEachAddress(visit: (address: Uint8Array, gain: Balance) => void): void {
    let position = 0;
    for (const end of this.#addressEnds) {
      this.at(this.byAddress[position] ?? 0);
      let balance = 0n;
      let count = 0;
      for (; position < end; position++) {
        const index = this.byAddress[position] ?? 0;
        const value = this.uint64At(index, VALUE_WORD);
        balance += this.isSpent(index) ? -value : value;
        count += this.isSpent(index) ? -1 : 1;
      }
      visit(OUTPUT_ADDRESS, { balance, count });
    }
  }
}
