// Copies of a fixed record, side by side in one array. A commit visits each output several times and in several orders.
// As objects, outputs lie all over the heap, and each visit waits for memory. With the batch and the checksum, this cuts
// a commit from 8 to 5.5 µs for each payment (docs/design/performance.md#fast-paths).

import { type FixedRecord, WORD_BYTES } from "./fixed-records.ts";

export class RecordList {
  /** The one record through which all keys and payloads are passed. */
  readonly #record: FixedRecord;
  readonly #recordWords: number;
  readonly #words: Int32Array;
  readonly #view: DataView;
  #length = 0;

  constructor(record: FixedRecord, capacity: number) {
    this.#record = record;
    this.#recordWords = record.wordCount;
    this.#words = new Int32Array(capacity * this.#recordWords);
    this.#view = new DataView(this.#words.buffer);
  }

  get length(): number {
    return this.#length;
  }

  /** Appends what the record holds now. */
  push(): void {
    this.#record.copyTo(this.#words, this.#length++ * this.#recordWords);
  }

  /** Fills the record. */
  at(index: number): FixedRecord {
    return this.#record.copyFrom(this.#words, index * this.#recordWords);
  }

  /**
   * The indexes, in the order of the first bits of one word. Ties keep their order. LevelDB inserts each record
   * into a skip list, which takes half as long if the path to it is still in the processor's cache.
   */
  roughOrder(word = 0): Int32Array {
    // A counting sort, with about as many buckets as records.
    const shift = Math.clz32(this.#length | 1);
    const bucketOf = (index: number): number =>
      this.#bigEndianAt(index * this.#recordWords + word) >>> shift;
    const buckets = 2 ** (32 - shift);
    const starts = new Int32Array(buckets + 1);
    for (let index = 0; index < this.#length; index++) increment(starts, bucketOf(index) + 1);
    for (let bucket = 1; bucket < buckets; bucket++)
      starts[bucket] = (starts[bucket] ?? 0) + (starts[bucket - 1] ?? 0);
    const order = new Int32Array(this.#length);
    for (let index = 0; index < this.#length; index++)
      order[increment(starts, bucketOf(index))] = index;
    return order;
  }

  /** Compares two records by the bytes of `count` words, from `word` on. */
  compare(a: number, b: number, word: number, count: number): number {
    for (let at = word; at < word + count; at++) {
      const first = a * this.#recordWords + at;
      const second = b * this.#recordWords + at;
      if (this.#words[first] !== this.#words[second])
        return this.#bigEndianAt(first) < this.#bigEndianAt(second) ? -1 : 1;
    }
    return 0;
  }

  /** The little-endian number that begins at a word of a record. */
  uint64At(index: number, word: number): bigint {
    return this.#view.getBigUint64((index * this.#recordWords + word) * WORD_BYTES, true);
  }

  #bigEndianAt(at: number): number {
    return this.#view.getInt32(at * WORD_BYTES) >>> 0;
  }
}

/** Returns the count before. */
function increment(counts: Int32Array, at: number): number {
  const before = counts[at] ?? 0;
  counts[at] = before + 1;
  return before;
}
