// Reads rows of the unspent outputs through a cache: either coins, or the rows of markers. The reads show the state
// before a staged change until `written` is called, whatever the database has.

import type { OutPoint } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import type { ChangedRows } from "./changed-outputs.ts";
import { OUTPUT, outputAt, outputKey, outputRecord } from "./fixed-records.ts";
import type { PendingChange } from "./pending-change.ts";
import { RecordCache } from "./record-cache.ts";
import { corrupt, keyName } from "./records.ts";

/** The payload under `key`, or undefined. @throws CodedError STORE_CORRUPT if it is damaged. */
export type ReadPayload = (key: Uint8Array) => Uint8Array | undefined;

/** A payload ends with the highest byte of a height, which is 0. In the cache, this byte stands for an absent row. */
const ABSENT_AT = OUTPUT.payload.length - 1;
const ABSENT = 0xff;

export interface RowCacheOptions {
  readonly slots: number;
  /** Whether it also remembers that a row does not exist. */
  readonly cachesAbsence: boolean;
}

export class CachedRows {
  readonly #read: ReadPayload;
  readonly #cache: RecordCache;
  readonly #cachesAbsence: boolean;
  /** The change that is being written. */
  #pending: PendingChange | undefined;

  constructor(read: ReadPayload, { slots, cachesAbsence }: RowCacheOptions) {
    this.#read = read;
    this.#cache = new RecordCache(OUTPUT, slots);
    this.#cachesAbsence = cachesAbsence;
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
      if (this.#cache.load() ? isAbsent() : !this.#load(outPoint))
        throw corrupt(`the spent output ${keyName(OUTPUT.key)} is missing`);
    });
    this.#pending = change;
  }

  /** The staged change is written, and reads see it from now on. */
  written(rows: ChangedRows): void {
    this.#pending = undefined;
    for (let index = 0; index < rows.length; index++) {
      rows.at(index);
      if (rows.isSpent(index)) this.#cache.delete();
      else this.#cache.save();
    }
  }

  /** Fills OUTPUT. False if there is no such row. */
  #load(outPoint: OutPoint): boolean {
    const record = outputKey(outPoint);
    if (this.#cache.load()) return !isAbsent();
    const before = this.#pending?.before(outPoint);
    if (before === "absent") return false;
    const payload = before === undefined ? this.#read(record.key) : outputRecord(before).payload;
    if (payload !== undefined) record.payload.set(payload);
    else if (this.#cachesAbsence) record.payload[ABSENT_AT] = ABSENT;
    else return false;
    this.#cache.save();
    return payload !== undefined;
  }
}

const isAbsent = (): boolean => OUTPUT.payload[ABSENT_AT] === ABSENT;
