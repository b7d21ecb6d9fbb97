// Shares the state hash of a block among threads. The hash is a sum over outputs, so any thread can sum any part of
// them. Invariants:
// - A slot is "summed" only if its sum is that of the elements in it.
// - The thread that takes a slot owns it until it writes its sum. Nobody else writes to it meanwhile.
// - The main thread never waits. It sums each part itself that no worker has finished.

import { LTHASH_BYTES, LtHash } from "@timecoin/protocol/crypto/lthash";
import {
  accumulate,
  ELEMENT_BYTES,
  elementWriter,
  type OutputChange,
} from "@timecoin/protocol/ledger/state-root";
import type { Utxo } from "@timecoin/protocol/types/ledger";

/** A part takes 0.2 ms, which the main thread loses if it repeats a worker's part. Adding its sum takes 2 µs. */
export const PART_OUTPUTS = 64;
/** Enough for a full block of payments. A larger change takes several turns. */
export const PART_SLOTS = 256;

/** A slot holds the elements, and then their sum. */
const SUM_AT = PART_OUTPUTS * ELEMENT_BYTES;
const SLOT_BYTES = SUM_AT + LTHASH_BYTES;
const NUMBERS_BYTES = PART_SLOTS * Int32Array.BYTES_PER_ELEMENT;

const [EMPTY, WAITING, TAKEN, SUMMED] = [0, 1, 2, 3];

interface Part {
  readonly utxos: readonly Utxo[];
  readonly isSpent: boolean;
}

const partsOf = (utxos: readonly Utxo[], isSpent: boolean): Part[] =>
  Array.from({ length: Math.ceil(utxos.length / PART_OUTPUTS) }, (_, i) => ({
    utxos: utxos.slice(i * PART_OUTPUTS, (i + 1) * PART_OUTPUTS),
    isSpent,
  }));

const changeOf = ({ utxos, isSpent }: Part): OutputChange =>
  isSpent ? { created: [], spent: utxos } : { created: utxos, spent: [] };

export class OutputSums {
  /** What another thread needs to open the same slots. */
  readonly memory: SharedArrayBuffer;
  readonly #states: Int32Array;
  /** The number of elements in each slot; negative if they are spent. */
  readonly #counts: Int32Array;

  constructor(memory = new SharedArrayBuffer(2 * NUMBERS_BYTES + PART_SLOTS * SLOT_BYTES)) {
    this.memory = memory;
    this.#states = new Int32Array(memory, 0, PART_SLOTS);
    this.#counts = new Int32Array(memory, NUMBERS_BYTES, PART_SLOTS);
  }

  /**
   * Main thread: does what the ledger's `accumulate` does, and returns how many outputs the workers summed.
   * @param wake tells the workers that parts are waiting.
   */
  accumulate(accumulator: LtHash, { created, spent }: OutputChange, wake: () => void): number {
    const all = [...partsOf(spent, true), ...partsOf(created, false)];
    let byWorkers = 0;
    while (all.length > 0) {
      const offers = all
        .splice(0, PART_SLOTS)
        .map((part, slot) => ({ part, slot, isOffered: this.#offer(slot, part) }));
      wake();
      // The workers begin with the first slot, so they meet the main thread only once.
      for (const { part, slot, isOffered } of offers.toReversed()) {
        if (isOffered && Atomics.compareExchange(this.#states, slot, WAITING, EMPTY) === SUMMED) {
          accumulator.addSet(this.#bytesOf(slot).subarray(SUM_AT));
          byWorkers += part.utxos.length;
        } else accumulate(accumulator, changeOf(part));
      }
    }
    return byWorkers;
  }

  /** Workers: sums the waiting parts. `beforeSum` lets a test act while a worker holds a slot. */
  work(beforeSum?: () => void): void {
    for (let slot = 0; slot < PART_SLOTS; slot++) {
      if (Atomics.compareExchange(this.#states, slot, WAITING, TAKEN) !== WAITING) continue;
      const bytes = this.#bytesOf(slot);
      const count = Atomics.load(this.#counts, slot);
      const elements = Buffer.from(bytes.subarray(0, Math.abs(count) * ELEMENT_BYTES));
      beforeSum?.();
      const sum = LtHash.empty();
      for (let at = 0; at < elements.length; at += ELEMENT_BYTES)
        sum[count < 0 ? "remove" : "add"](elements.subarray(at, at + ELEMENT_BYTES));
      bytes.set(sum.toBytes(), SUM_AT);
      Atomics.store(this.#states, slot, SUMMED);
    }
  }

  /** False if a late worker still holds the slot. */
  #offer(slot: number, { utxos, isSpent }: Part): boolean {
    if (Atomics.compareExchange(this.#states, slot, WAITING, EMPTY) === TAKEN) return false;
    const bytes = this.#bytesOf(slot);
    const elementOf = elementWriter();
    utxos.forEach((utxo, i) => bytes.set(elementOf(utxo), i * ELEMENT_BYTES));
    Atomics.store(this.#counts, slot, isSpent ? -utxos.length : utxos.length);
    Atomics.store(this.#states, slot, WAITING);
    return true;
  }

  #bytesOf(slot: number): Uint8Array {
    return new Uint8Array(this.memory, 2 * NUMBERS_BYTES + slot * SLOT_BYTES, SLOT_BYTES);
  }
}
