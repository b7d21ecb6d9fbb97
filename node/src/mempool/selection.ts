// Fills a block from the mempool's entries. Each entry comes after its ancestors, and is skipped if it does not fit
// together with them. The first one always fits, because the mempool admits no chain that exceeds the smallest block.

import { ancestorsFrom } from "./ancestors.ts";
import type { MempoolEntry } from "./rate-order.ts";

/** How many entries one pass skips in a nearly full block before it stops. */
const MAX_MISSES = 200;

export interface BlockCapacity {
  readonly bytes: number;
  readonly txs: number;
}

export class Selection {
  readonly #chosen = new Set<MempoolEntry>();
  readonly #limit: BlockCapacity;
  #sizeBytes = 0;

  /** @param limit is never exceeded. */
  constructor(limit: BlockCapacity) {
    this.#limit = limit;
  }

  get entries(): MempoolEntry[] {
    return [...this.#chosen];
  }

  /** Adds candidates in their order until the selection has reached `goal`, which the last one may exceed. */
  fill(candidates: Iterable<MempoolEntry>, goal: BlockCapacity): void {
    let misses = 0;
    for (const entry of candidates) {
      if (this.#hasReached(goal) || misses >= MAX_MISSES) return;
      if (!this.#chosen.has(entry) && !this.#add(entry)) misses += 1;
    }
  }

  #hasReached({ bytes, txs }: BlockCapacity): boolean {
    const { size } = this.#chosen;
    return size > 0 && (size >= txs || this.#sizeBytes >= bytes);
  }

  /** False if it does not fit. */
  #add(entry: MempoolEntry): boolean {
    const batch = entry.parents.length === 0 ? [] : this.#missingAncestors(entry);
    batch.push(entry);
    const sizeBytes = batch.reduce((sum, part) => sum + part.sizeBytes, this.#sizeBytes);
    if (sizeBytes > this.#limit.bytes || this.#chosen.size + batch.length > this.#limit.txs)
      return false;
    for (const part of batch) this.#chosen.add(part);
    this.#sizeBytes = sizeBytes;
    return true;
  }

  /** Parents arrived before their children, so the order of arrival is an order of dependence. */
  #missingAncestors({ parents }: MempoolEntry): MempoolEntry[] {
    return [...ancestorsFrom(parents, Infinity)]
      .filter((ancestor) => !this.#chosen.has(ancestor))
      .sort((a, b) => a.arrival - b.arrival);
  }
}
