// The newest records of one table, whose keys and payloads have fixed sizes. A read from LevelDB
// costs a tenth of a signature check, and reads that search several files make it compact sooner.
//
// Records lie in a ring of slots, and a new one replaces the oldest. An index finds them: the key
// selects a bucket of WAYS entries. An entry holds a slot and some bits of the key, so that a search seldom waits for
// the memory of another record. Invariants:
// - A record is cached only while an entry points to its slot, and a key has at most one entry.
// - A full bucket drops a record. So colliding keys cost a read, and no search is longer than WAYS.
//
// Bound: `slots` records, in arrays that add no work for the garbage collector. Their pages take
// memory only once they are written.

import { invariant } from "@timecoin/protocol/types/errors";
import { type FixedRecord, WORD_BYTES } from "./fixed-records.ts";

const WAYS = 4;
/** An empty entry. Slots are numbered from 1. */
const EMPTY = 0;
/** The bits of an entry that hold its slot. */
const SLOT_BITS = 2 ** 20 - 1;

export class RecordCache {
  /** The one record through which all keys and payloads are passed. */
  readonly #record: FixedRecord;
  readonly #slots: number;
  /** Each slot holds a key, then its payload. */
  readonly #ring: Int32Array;
  /** As many buckets as slots. */
  readonly #index: Int32Array;
  /** For each slot, the entry that pointed to it last. */
  readonly #entryOfSlot: Int32Array;
  #newestSlot = EMPTY;

  constructor(record: FixedRecord, slots: number) {
    invariant(slots <= SLOT_BITS, "an entry can hold each slot");
    this.#record = record;
    this.#slots = slots;
    this.#ring = new Int32Array((slots + 1) * record.wordCount);
    this.#index = new Int32Array(slots * WAYS);
    this.#entryOfSlot = new Int32Array(slots + 1);
  }

  /** Fills the record's payload. False if its key is not cached. */
  load(): boolean {
    const entry = this.#find();
    if (entry === undefined) return false;
    this.#record.copyFrom(this.#ring, this.#offsetOf(entry));
    return true;
  }

  save(): void {
    this.#record.copyTo(this.#ring, this.#offsetOf(this.#find() ?? this.#newEntry()));
  }

  delete(): void {
    const entry = this.#find();
    if (entry !== undefined) this.#index[entry] = EMPTY;
  }

  /** After its letter, a key begins with a hash. An output's ends with its index, and a marker's hash comes just before. */
  #hash(): number {
    const { keyView, keyWords } = this.#record;
    const last = 1 + (keyWords - 1) * WORD_BYTES;
    return keyView.getInt32(1) ^ keyView.getInt32(last - WORD_BYTES) ^ keyView.getInt32(last);
  }

  /** The first entry of a bucket. */
  #bucket(hash: number): number {
    return ((hash & SLOT_BITS) % this.#slots) * WAYS;
  }

  #find(): number | undefined {
    const hash = this.#hash();
    const first = this.#bucket(hash);
    for (let entry = first; entry < first + WAYS; entry++) {
      const held = this.#index[entry] ?? EMPTY;
      const isAlike = held !== EMPTY && ((held ^ hash) & ~SLOT_BITS) === 0;
      if (isAlike && this.#isKeyAt(this.#offsetOf(entry))) return entry;
    }
    return undefined;
  }

  /** Drops the oldest record, and points an entry of the key's bucket to its slot. */
  #newEntry(): number {
    const slot = (this.#newestSlot % this.#slots) + 1;
    this.#newestSlot = slot;
    const old = this.#entryOfSlot[slot] ?? 0;
    if (this.#slotOf(old) === slot) this.#index[old] = EMPTY;
    const hash = this.#hash();
    let entry = this.#bucket(hash);
    const last = entry + WAYS - 1;
    while (entry < last && this.#index[entry] !== EMPTY) entry++;
    this.#index[entry] = (hash & ~SLOT_BITS) | slot;
    this.#entryOfSlot[slot] = entry;
    return entry;
  }

  #slotOf(entry: number): number {
    return (this.#index[entry] ?? EMPTY) & SLOT_BITS;
  }

  #offsetOf(entry: number): number {
    return this.#slotOf(entry) * this.#record.wordCount;
  }

  #isKeyAt(offset: number): boolean {
    const { words, keyWords } = this.#record;
    for (let at = 0; at < keyWords; at++) if (this.#ring[offset + at] !== words[at]) return false;
    return true;
  }
}
