// Recent penalty points by node id, address or network. Points halve every ten minutes, so an
// occasional offence is forgiven but a habit is not. Beyond maxKeys, the least recently charged key
// is forgotten.

import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";

const HALF_LIFE_MS = 600_000;

interface Score {
  readonly points: number;
  readonly atMs: number;
}

export class Scores {
  /** In the order of the last charge. */
  readonly #scores: BoundedMap<string, Score>;

  constructor(maxKeys: number) {
    this.#scores = new BoundedMap(maxKeys);
  }

  /** Adds points and returns the key's new score. */
  charge(key: string, points: number, nowMs: number): number {
    const total = this.of(key, nowMs) + points;
    this.#scores.delete(key);
    this.#scores.set(key, { points: total, atMs: nowMs });
    return total;
  }

  of(key: string, nowMs: number): number {
    const score = this.#scores.get(key);
    return score === undefined ? 0 : score.points * 0.5 ** ((nowMs - score.atMs) / HALF_LIFE_MS);
  }

  /** Resets the key's score after a ban. */
  forget(key: string): void {
    this.#scores.delete(key);
  }

  clear(): void {
    this.#scores.clear();
  }
}
