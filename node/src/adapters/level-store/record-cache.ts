// Recently used records of one table, whose keys and payloads have fixed sizes. A read from LevelDB
// costs several microseconds, and reads that search more than one file make it compact sooner.
//
// The key selects one slot, and a new record replaces the one in it. So a collision costs a read,
// and never changes a result. Bound: `slots` records in one array, which adds no work for the
// garbage collector. Its pages take memory only once they are written.

import type { FixedRecord } from "./fixed-records.ts";

export class RecordCache {
  /** The one record through which all keys and payloads are passed. */
  readonly #record: FixedRecord;
  readonly #slots: number;
  readonly #slotBytes: number;
  /** A slot holds a key, then its payload. It is empty if the table's letter is zero. */
  readonly #bytes: Uint8Array;

  constructor(record: FixedRecord, slots: number) {
    this.#record = record;
    this.#slots = slots;
    this.#slotBytes = record.bytes.length;
    this.#bytes = new Uint8Array(slots * this.#slotBytes);
  }

  /** Fills the record's payload. False if its key is not cached. */
  load(): boolean {
    const { key, payload } = this.#record;
    const at = this.#offset();
    if (!this.#holdsKey(at)) return false;
    const from = at + key.length;
    for (let i = 0; i < payload.length; i++) payload[i] = this.#bytes[from + i] ?? 0;
    return true;
  }

  save(): void {
    this.#bytes.set(this.#record.bytes, this.#offset());
  }

  delete(): void {
    const at = this.#offset();
    if (this.#holdsKey(at)) this.#bytes[at] = 0;
  }

  /** After its letter, a key begins with a hash. An output's key ends with its index. */
  #offset(): number {
    const { key, keyView } = this.#record;
    const sum = keyView.getUint32(1) + keyView.getUint32(key.length - 4);
    return (sum % this.#slots) * this.#slotBytes;
  }

  #holdsKey(at: number): boolean {
    const { key } = this.#record;
    for (let i = 0; i < key.length; i++) if (this.#bytes[at + i] !== key[i]) return false;
    return true;
  }
}
