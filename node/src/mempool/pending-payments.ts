// The mempool's transactions of version 2, by their payment and by their expiry. A payment has at most one.
//
// A block costs the seconds since the previous one, and the entries that expire in them.

import { outPointKey } from "@timecoin/protocol/codec/out-point";
import type { OutPoint, UnixMs } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { MempoolEntry } from "./rate-order.ts";

const secondOf = (timeMs: UnixMs): number => Math.floor(timeMs / 1_000);

export class PendingPayments {
  /** By the outpoint of the marker. */
  readonly #byPayment = new Map<string, MempoolEntry>();
  readonly #bySecond = new Map<number, Set<MempoolEntry>>();
  /** No entry expires in an earlier second. */
  #firstSecond = Infinity;

  get size(): number {
    return this.#byPayment.size;
  }

  get(marker: OutPoint | undefined): MempoolEntry | undefined {
    return marker === undefined || this.size === 0
      ? undefined
      : this.#byPayment.get(outPointKey(marker));
  }

  /** Ignores a transaction of version 1. */
  add(entry: MempoolEntry): void {
    if (entry.marker === undefined) return;
    const second = secondOf(entry.expiresAtMs);
    this.#byPayment.set(outPointKey(entry.marker), entry);
    this.#bySecond.set(second, (this.#bySecond.get(second) ?? new Set()).add(entry));
    this.#firstSecond = Math.min(this.#firstSecond, second);
  }

  delete(entry: MempoolEntry): void {
    if (entry.marker === undefined) return;
    const second = secondOf(entry.expiresAtMs);
    const entries = this.#bySecond.get(second);
    invariant(entries?.delete(entry) === true, "a payment is found by its expiry");
    if (entries.size === 0) this.#bySecond.delete(second);
    this.#byPayment.delete(outPointKey(entry.marker));
  }

  /** The entries that no block after one of this time may hold. The caller must delete them. */
  findExpired(timestampMs: UnixMs): MempoolEntry[] {
    const [first, last] = [this.#firstSecond, secondOf(timestampMs)];
    if (first > last) return [];
    this.#firstSecond = last;
    // After a long halt, more seconds have passed than have entries.
    const seconds =
      last - first < this.#bySecond.size
        ? Array.from({ length: last - first + 1 }, (_, i) => first + i)
        : [...this.#bySecond.keys()].filter((second) => second <= last);
    return seconds
      .flatMap((second) => [...(this.#bySecond.get(second) ?? [])])
      .filter(({ expiresAtMs }) => expiresAtMs <= timestampMs);
  }
}
