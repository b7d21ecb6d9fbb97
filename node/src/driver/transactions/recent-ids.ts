// Remembers between `most` and twice as many of the latest ids, in two sets that take turns.

import type { HashHex } from "@timecoin/protocol/types/chain";

export class RecentIds {
  readonly #most: number;
  #newer = new Set<HashHex>();
  #older = new Set<HashHex>();

  constructor(most: number) {
    this.#most = most;
  }

  add(id: HashHex): void {
    if (this.#newer.size >= this.#most) {
      this.#older = this.#newer;
      this.#newer = new Set();
    }
    this.#newer.add(id);
  }

  has(id: HashHex): boolean {
    return this.#newer.has(id) || this.#older.has(id);
  }
}
