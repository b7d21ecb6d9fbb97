// The newest records of one table, whose keys and payloads have fixed sizes. A read from LevelDB
// costs a tenth of a signature check, and reads that search several files make it compact sooner.
//
// Records lie in a ring of slots, and a new one replaces the oldest. An index finds them: the key
// selects a bucket of WAYS entries. Invariants:
// - A record is cached only while an entry points to its slot, and a key has at most one entry.
// - A full bucket drops a record. So colliding keys cost a read, and no search is longer than WAYS.
//
// Bound: `slots` records, in arrays that add no work for the garbage collector. Their pages take
// memory only once they are written.

import type { FixedRecord } from "./fixed-records.ts";

const WAYS = 4;
/** An empty entry. Slots are numbered from 1. */
const EMPTY = 0;

export class RecordCache {
  /** The one record through which all keys and payloads are passed. */
  readonly #record: FixedRecord;
  readonly #slots: number;
  /** Each slot holds a key, then its payload. */
  readonly #ring: Uint8Array;
  /** As many buckets as slots. */
  readonly #index: Int32Array;
  /** For each slot, the entry that pointed to it last. */
  readonly #entryOfSlot: Int32Array;
  #newestSlot = EMPTY;

  constructor(record: FixedRecord, slots: number) {
    this.#record = record;
    this.#slots = slots;
    this.#ring = new Uint8Array((slots + 1) * record.bytes.length);
    this.#index = new Int32Array(slots * WAYS);
    this.#entryOfSlot = new Int32Array(slots + 1);
  }

  /** Fills the record's payload. False if its key is not cached. */
  load(): boolean {
    const entry = this.#find();
    if (entry === undefined) return false;
    const { key, payload } = this.#record;
    const from = this.#offsetOf(entry) + key.length;
    for (let i = 0; i < payload.length; i++) payload[i] = this.#ring[from + i] ?? 0;
    return true;
  }

  save(): void {
    this.#ring.set(this.#record.bytes, this.#offsetOf(this.#find() ?? this.#newEntry()));
  }

  delete(): void {
    const entry = this.#find();
    if (entry !== undefined) this.#index[entry] = EMPTY;
  }

  /** The first entry of the key's bucket. After its letter, a key begins with a hash. An output's ends with its index. */
  #bucket(): number {
    const { key, keyView } = this.#record;
    const mixed = keyView.getInt32(1) + keyView.getInt32(key.length - 4);
    return ((mixed & 0x3fff_ffff) % this.#slots) * WAYS;
  }

  #find(): number | undefined {
    const first = this.#bucket();
    for (let entry = first; entry < first + WAYS; entry++) {
      if (this.#index[entry] !== EMPTY && this.#isKeyAt(this.#offsetOf(entry))) return entry;
    }
    return undefined;
  }

  /** Drops the oldest record, and points an entry of the key's bucket to its slot. */
  #newEntry(): number {
    const slot = (this.#newestSlot % this.#slots) + 1;
    this.#newestSlot = slot;
    const old = this.#entryOfSlot[slot] ?? 0;
    if (this.#index[old] === slot) this.#index[old] = EMPTY;
    let entry = this.#bucket();
    const last = entry + WAYS - 1;
    while (entry < last && this.#index[entry] !== EMPTY) entry++;
    this.#index[entry] = slot;
    this.#entryOfSlot[slot] = entry;
    return entry;
  }

  #offsetOf(entry: number): number {
    return (this.#index[entry] ?? EMPTY) * this.#record.bytes.length;
  }

  #isKeyAt(offset: number): boolean {
    const { key } = this.#record;
    for (let i = 0; i < key.length; i++) if (this.#ring[offset + i] !== key[i]) return false;
    return true;
  }
}
