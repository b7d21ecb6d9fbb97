// Reads rows of the unspent outputs through a cache: either coins, or the rows of markers. The reads show the state
// before a staged change until `written` is called, whatever the database has.

import type { OutPoint } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import type { ChangedRows } from "./changed-outputs.ts";
import { OUTPUT, outputAt, outputKey, outputRecord } from "./fixed-records.ts";
import type { MarkerFilter } from "./marker-filter.ts";
import type { PendingChange } from "./pending-change.ts";
import { RecordCache } from "./record-cache.ts";
import { corrupt, keyName } from "./records.ts";

/** The payload under `key`, or undefined. @throws CodedError STORE_CORRUPT if it is damaged. */
export type ReadPayload = (key: Uint8Array) => Uint8Array | undefined;

export class CachedRows {
  readonly #read: ReadPayload;
  readonly #cache: RecordCache;
  readonly #filter: MarkerFilter | undefined;
  /** The change that is being written. */
  #pending: PendingChange | undefined;

  constructor(read: ReadPayload, slots: number, filter?: MarkerFilter) {
    this.#read = read;
    this.#cache = new RecordCache(OUTPUT, slots);
    this.#filter = filter;
  }

  row(outPoint: OutPoint): Utxo | undefined {
    return this.#load(outPoint) ? outputAt(outPoint) : undefined;
  }

  /**
   * @param rows the records of `change`.
   * @throws CodedError STORE_CORRUPT if a spent row is missing.
   */
  stage(change: PendingChange, rows: ChangedRows): void {
    change.spent.forEach(({ outPoint }, index) => {
      rows.at(index);
      if (!this.#cache.load() && !this.#load(outPoint))
        throw corrupt(`the spent output ${keyName(OUTPUT.key)} is missing`);
    });
    this.#pending = change;
  }

  /** The staged change is written, and reads see it from now on. */
  written(rows: ChangedRows): void {
    this.#pending = undefined;
    for (let index = 0; index < rows.length; index++) {
      const { key } = rows.at(index);
      if (rows.isSpent(index)) {
        this.#cache.delete();
        this.#filter?.delete(key);
      } else {
        this.#cache.save();
        this.#filter?.add(key);
      }
    }
  }

  /** Fills OUTPUT. False if there is no such row. */
  #load(outPoint: OutPoint): boolean {
    const record = outputKey(outPoint);
    if (this.#filter?.rulesOut(record.key) === true) return false;
    if (this.#cache.load()) return true;
    const before = this.#pending?.before(outPoint);
    if (before === "absent") return false;
    const payload = before === undefined ? this.#read(record.key) : outputRecord(before).payload;
    if (payload === undefined) return false;
    record.payload.set(payload);
    this.#cache.save();
    return true;
  }
}
