// Checks what rules version 4 promises, from the decided blocks and the nodes' stores:
// - While its marker lasts, a payment id of one payer is paid at most once.
// - No transaction becomes final after its expiry, and none of version 2 under earlier rules.
// - A store holds the markers that last, and no other. No run has more ended markers than one block may delete.
// It takes the lifetimes and the key of a marker from the naive ledger, and no rule from the product.

import { hexOf } from "@timecoin/protocol/test/naive/naive-bytes";
import { expiryFault, markerEndMs, markerKeyOf } from "@timecoin/protocol/test/naive/naive-markers";
import type { Block, Height, PaymentTerms, Transaction } from "@timecoin/protocol/types/chain";
import type { ChainHead, Utxo } from "@timecoin/protocol/types/ledger";
import type { Coverage } from "./coverage.ts";

const MARKER_INDEX = 2 ** 31;
/** Three rows of a named payment and one of its second. One more row sums up all markers. */
const ROWS_PER_MARKER = 4;

interface Paid {
  readonly key: string;
  readonly height: Height;
  /** The first block of this time or later deletes its marker. */
  readonly endMs: number;
}

export interface PaidOnceOptions {
  readonly coverage: Coverage;
  readonly report: (what: string) => void;
  /** Blocks up to this height exist before the run, and do not count as coverage. */
  readonly startHeight: Height;
}

export class PaidOnce {
  readonly #options: PaidOnceOptions;
  readonly #paid: Paid[] = [];
  /** The attempts that can still become final. */
  #open: Transaction[] = [];
  #timeMs = 0;

  constructor(options: PaidOnceOptions) {
    this.#options = options;
  }

  /** A client sends this attempt. */
  offered(tx: Transaction): void {
    this.#open.push(tx);
  }

  /** The next block, whose rules have this version. */
  decided({ header, transactions }: Block, rulesVersion: number): void {
    const { coverage, report, startHeight } = this.#options;
    const { height, timestampMs } = header;
    for (const { body } of transactions) {
      const { terms, outputs } = body;
      if (terms === undefined) continue;
      const key = markerKeyOf(terms);
      const before = this.#paid.findLast((one) => one.key === key);
      if (before !== undefined && before.endMs > timestampMs)
        report(`paid twice: blocks ${before.height} and ${height} pay the id ${key}`);
      const fault = rulesVersion < 4 ? "too new for the rules" : expiryFault(terms, timestampMs);
      if (fault !== undefined) report(`terms: block ${height} holds a transaction: ${fault}`);
      this.#paid.push({ key, height, endMs: 1_000 * Math.ceil(markerEndMs(terms) / 1_000) });
      if (height <= startHeight) continue;
      coverage.count("paymentsWithId");
      if (before !== undefined) coverage.count("reusedIds");
      if (outputs.every(({ address }) => hexOf(address) === hexOf(terms.payer)))
        coverage.count("cancellations");
    }
    const ended = this.#paid.filter(({ endMs }) => endMs > this.#timeMs && endMs <= timestampMs);
    coverage.count("deletedMarkers", ended.length);
    this.#timeMs = timestampMs;
    this.#countExcluded(transactions);
  }

  /** Counts the attempts that only a marker or their expiry keeps from becoming final. */
  #countExcluded(final: readonly Transaction[]): void {
    const { coverage } = this.#options;
    const coinOf = ({ body }: Transaction) => body.inputs[0]?.index;
    const lasts = (terms: PaymentTerms): boolean =>
      this.#paid.some(({ key, endMs }) => key === markerKeyOf(terms) && endMs > this.#timeMs);
    this.#open = this.#open.filter((tx) => {
      const { terms } = tx.body;
      if (terms === undefined || final.some((one) => coinOf(one) === coinOf(tx))) return false;
      const isExpired = terms.expiresAtMs < this.#timeMs;
      if (!isExpired && !lasts(terms)) return true;
      coverage.count(lasts(terms) ? "repeatedAttempts" : "expiredAttempts");
      return false;
    });
  }

  /** `readRows` returns the whole state of a node after `head`. */
  stored(subject: string, head: ChainHead, readRows: () => Iterable<Utxo>): void {
    if (this.#paid.length === 0) return;
    const { report } = this.#options;
    const lasting = this.#paid
      .filter(({ height, endMs }) => height <= head.height && endMs > head.timestampMs)
      .map(({ key }) => key);
    const rows = [...readRows()].filter(({ outPoint }) => outPoint.index >= MARKER_INDEX);
    const held = rows
      .filter(({ outPoint }) => outPoint.index === MARKER_INDEX)
      .map(({ outPoint }) => hexOf(outPoint.txid).slice(32));
    const lost = lasting.find((key) => !held.includes(key));
    if (lost !== undefined) report(`markers: ${subject} has lost the marker ${lost}`);
    const mostRows = ROWS_PER_MARKER * lasting.length + Math.sign(lasting.length);
    if (held.length > lasting.length || rows.length > mostRows)
      report(`markers: ${subject} holds ${rows.length} rows for ${lasting.length} that last`);
  }
}
