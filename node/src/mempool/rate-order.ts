// The mempool's entries by what they pay for each fee unit: highest first, and of equals the earlier one first.
// It is a sorted array. With 20,000 entries an insertion moves at most 160 KB, which costs less than the
// signature that comes with it.

import type { CheckedTransaction } from "@timecoin/protocol/ledger/validate-transaction";
import type { Height, Satoshi, UnixMs } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";

export interface MempoolEntry extends CheckedTransaction {
  /** The fee by which it ranks: 0 if it was about to expire at its admission. */
  readonly bid: Satoshi;
  /** Infinity for version 1. */
  readonly expiresAtMs: UnixMs;
  /** How many transactions of its payment have waited here before it, each replaced by the next. */
  readonly replacements: number;
  /** What the ledger's fee rule charges for (feeUnitsOf). */
  readonly feeUnits: number;
  /** Satoshi per fee unit, or the combined rate with its ancestors if that is lower. Only RateOrder changes it. */
  rate: number;
  /** Grows with every admission. */
  readonly arrival: number;
  /** The height of the tip at admission. */
  readonly admittedHeight: Height;
  /** The time of the first block after admission. That of the tip would be too early on a chain that was halted. */
  sinceMs: UnixMs | undefined;
  /** The monotonic time of its admission, if the caller has noted it. The mempool itself reads no clock. */
  arrivedAtMs: number | undefined;
  /** The pending transactions whose outputs it spends, each once. */
  parents: readonly MempoolEntry[];
  /** The pending transactions that spend its outputs, each once. */
  children: readonly MempoolEntry[];
}

/** Negative if `a` goes first. No two entries compare equal. */
const compareEntries = (a: MempoolEntry, b: MempoolEntry): number =>
  b.rate - a.rate || a.arrival - b.arrival;

export class RateOrder {
  #sorted: MempoolEntry[] = [];

  get length(): number {
    return this.#sorted.length;
  }

  insert(entry: MempoolEntry): void {
    this.#sorted.splice(this.#positionOf(entry), 0, entry);
  }

  remove(entry: MempoolEntry): void {
    const place = this.#positionOf(entry);
    invariant(this.#sorted[place] === entry, "what leaves the order was in it");
    this.#sorted.splice(place, 1);
  }

  /** In one pass. One by one, a block's transactions took 0.8 % of a saturated daemon's CPU time. */
  removeAll(entries: ReadonlySet<MempoolEntry>): void {
    if (entries.size === 0) return;
    const { length } = this.#sorted;
    this.#sorted = this.#sorted.filter((entry) => !entries.has(entry));
    invariant(this.#sorted.length === length - entries.size, "what leaves the order was in it");
  }

  /** Gives entries new rates. All at once: a block can relieve thousands, and the array is nearly in order. */
  change(rates: ReadonlyMap<MempoolEntry, number>): void {
    if (rates.size === 0) return;
    for (const [entry, rate] of rates) entry.rate = rate;
    this.#sorted.sort(compareEntries);
  }

  highestFirst(): IterableIterator<MempoolEntry> {
    return this.#sorted.values();
  }

  *lowestFirst(): IterableIterator<MempoolEntry> {
    for (let i = this.#sorted.length - 1; i >= 0; i--) {
      const entry = this.#sorted[i];
      if (entry !== undefined) yield entry;
    }
  }

  /** @throws InvariantError unless strictly sorted. */
  checkInvariants(): void {
    for (const [i, entry] of this.#sorted.entries()) {
      const next = this.#sorted[i + 1];
      invariant(next === undefined || compareEntries(entry, next) < 0, "the order is strict");
    }
  }

  /** The first position whose entry does not sort before this one. */
  #positionOf(entry: MempoolEntry): number {
    let low = 0;
    let high = this.#sorted.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = this.#sorted[middle];
      if (other !== undefined && compareEntries(other, entry) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
