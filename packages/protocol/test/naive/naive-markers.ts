// The markers of the naive ledger (naive-ledger.ts): a map of payments, from which the rows of the state are derived
// again for each root. Written from docs/reference/protocol.md#markers. Shares only types with src/ledger.

import type { PaymentTerms } from "../../src/types/chain.ts";
import { hexOf, little, sha, tag } from "./naive-bytes.ts";

const DAY_MS = 86_400_000;
const MOST_STEPS = 10_000;

interface Remembered {
  /** In which it ends. */
  readonly second: number;
  readonly height: number;
  readonly position: number;
  /** The txid and the order hash of a named payment, in hex. */
  readonly details: string | undefined;
}

export type Row = readonly [outpoint: string, bytes: Buffer, height: number];

const big = (value: number, size: number): string => hexOf(little(value, size).toReversed());

const isNamed = ({ orderHash }: PaymentTerms): boolean => orderHash.some((byte) => byte !== 0);

/** From when a block may forget the payment. */
export const markerEndMs = (terms: PaymentTerms): number =>
  terms.expiresAtMs + (isNamed(terms) ? 35 * DAY_MS : 60_000);

export const markerKeyOf = ({ payer, paymentId }: PaymentTerms): string =>
  hexOf(sha(tag("TIME/marker/1"), payer, paymentId)).slice(0, 32);

/** Why a block of this time may not hold a transaction with these terms. */
export function expiryFault({ expiresAtMs }: PaymentTerms, timeMs: number): string | undefined {
  if (expiresAtMs < timeMs) return "expired";
  return expiresAtMs > timeMs + 7 * DAY_MS ? "expiry too late" : undefined;
}

export class NaiveMarkers {
  /** By key, the oldest first. */
  payments = new Map<string, Remembered>();
  /** By second: the last block that has added or deleted one of its markers. */
  #changed = new Map<number, number>();
  #summary = { count: 0, second: 0, height: 0 };

  copy(): NaiveMarkers {
    const other = new NaiveMarkers();
    other.payments = new Map(this.payments);
    other.#changed = new Map(this.#changed);
    other.#summary = this.#summary;
    return other;
  }

  has(terms: PaymentTerms): boolean {
    return this.payments.has(markerKeyOf(terms));
  }

  add(terms: PaymentTerms, txid: string, place: { height: number; position: number }): void {
    const second = Math.ceil(markerEndMs(terms) / 1_000);
    const details = isNamed(terms) ? txid + hexOf(terms.orderHash) : undefined;
    this.payments.set(markerKeyOf(terms), { second, details, ...place });
    this.#changed.set(second, place.height);
  }

  /** After the transactions of a block. */
  end(height: number, timeMs: number): void {
    const now = Math.floor(timeMs / 1_000);
    const older = [...this.payments].filter(([, one]) => one.height < height);
    let { second } = this.#summary;
    for (let step = 0; step < MOST_STEPS && older.length > 0 && second <= now; step++) {
      const newest = older.findLastIndex(([, one]) => one.second === second);
      if (newest === -1) second++;
      else {
        for (const [key] of older.splice(newest, 1)) this.payments.delete(key);
        this.#changed.set(second, height);
      }
    }
    if (older.length === 0) second = now + 1;
    const count = this.payments.size;
    if (count !== this.#summary.count || second !== this.#summary.second)
      this.#summary = { count, second, height };
  }

  rows(): Row[] {
    const rows: Row[] = [];
    const put = (id: string, kind: number, bytes: string, height: number) =>
      rows.push([
        `${id.padStart(64, "0")}/${2 ** 31 + kind}`,
        Buffer.from(bytes.padEnd(40, "0"), "hex"),
        height,
      ]);
    const newest = new Map<number, string>();
    for (const [key, { second, height, position, details }] of this.payments) {
      const next = newest.get(second) ?? "0".repeat(32);
      newest.set(second, key);
      put(key, 0, next + big(position, 2) + big(details === undefined ? 0 : 1, 1), height);
      if (details === undefined) continue;
      put(key, 1, details.slice(0, 40), height);
      put(key, 2, details.slice(40), height);
    }
    for (const [second, key] of newest) put(big(second, 8), 3, key, this.#changed.get(second) ?? 0);
    const { count, second, height } = this.#summary;
    if (count > 0) put("", 4, big(count, 8) + big(second, 8), height);
    return rows;
  }
}
