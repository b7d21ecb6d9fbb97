// Rules out most markers that do not exist, without a read. Every payment looks up its own marker, which is absent.
// LevelDB would search each of its levels, and such reads make it rewrite the tables of all markers again and again.
//
// It is a counting Bloom filter. A marker's key is a hash, so its words select the counters. Invariant: no counter of a
// stored marker is 0. A full counter stays full, and nothing is subtracted until every stored marker has been added.
//
// Bound: 4 MiB. With a million markers, 3 of 100 absent ones still cost a read.

import { MARKER_INDEX } from "@timecoin/protocol/codec/out-point";
import { MARKER_ZERO_BYTES } from "./records.ts";

/** Each has four bits. */
const COUNTERS = 2 ** 23;
const FULL = 0xf;
/** In a key of the database: three words of the marker's hash, and the index. */
const HASH_OFFSETS = [0, 4, 8].map((offset) => 1 + MARKER_ZERO_BYTES + offset);
const INDEX_OFFSET = 33;

const wordAt = (key: Uint8Array, at: number): number =>
  (((key[at] ?? 0) << 24) |
    ((key[at + 1] ?? 0) << 16) |
    ((key[at + 2] ?? 0) << 8) |
    (key[at + 3] ?? 0)) >>>
  0;

/** The other rows of markers are read only if they exist, or a few times in a block. */
const isFiltered = (key: Uint8Array): boolean => wordAt(key, INDEX_OFFSET) === MARKER_INDEX;

/** Its methods take any key of the unspent outputs. */
export class MarkerFilter {
  readonly #counters = new Uint8Array(COUNTERS / 2);
  #isComplete = false;

  /** Every stored marker has been added. Until then, nothing is ruled out. */
  complete(): void {
    this.#isComplete = true;
  }

  add(key: Uint8Array): void {
    this.#count(key, 1);
  }

  /** Of a stored row. */
  delete(key: Uint8Array): void {
    if (this.#isComplete) this.#count(key, -1);
  }

  rulesOut(key: Uint8Array): boolean {
    if (!this.#isComplete || !isFiltered(key)) return false;
    return HASH_OFFSETS.some((offset) => this.#valueOf(wordAt(key, offset) % COUNTERS) === 0);
  }

  #count(key: Uint8Array, step: 1 | -1): void {
    if (!isFiltered(key)) return;
    for (const offset of HASH_OFFSETS) {
      const counter = wordAt(key, offset) % COUNTERS;
      if (this.#valueOf(counter) === FULL) continue;
      const at = counter >> 1;
      this.#counters[at] = (this.#counters[at] ?? 0) + (step << shiftOf(counter));
    }
  }

  #valueOf(counter: number): number {
    return ((this.#counters[counter >> 1] ?? 0) >> shiftOf(counter)) & FULL;
  }
}

const shiftOf = (counter: number): number => 4 * (counter & 1);
