// Scores how peers have served catch-up, by node id, so scores survive a reconnect. A failure lowers a peer's rank
// (planner.ts), and a good response halves its failure count. Its range size and timeout adapt to its link. Pure.
//
// Bound: MAX_SCORES; the least recently updated is evicted.

import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";
import type { SyncOptions } from "./planner.ts";

const MAX_SCORES = 1_024;
const MAX_WINDOW = 64;
/** How often a timeout may double. */
const MAX_DOUBLINGS = 4;
/** A response within this part of its time came fast. */
const FAST_SHARE = 1 / 8;

export interface Score {
  readonly failures: number;
  /** Whether it has ever delivered blocks. */
  readonly proven: boolean;
  readonly window: number;
  readonly timeoutMs: number;
}

interface Kept {
  readonly failures: number;
  readonly proven: boolean;
  readonly window: number;
  /** Doublings of the timeout. */
  readonly late: number;
}

type ScoreOptions = Pick<SyncOptions, "window" | "requestTimeoutMs">;

export class SyncScores {
  readonly #options: ScoreOptions;
  /** The one that was touched last comes last. */
  readonly #scores = new BoundedMap<string, Kept>(MAX_SCORES);

  constructor(options: ScoreOptions) {
    this.#options = options;
  }

  of(peerId: string): Score {
    const { late, ...score } = this.#kept(peerId);
    return { ...score, timeoutMs: this.#options.requestTimeoutMs * 2 ** late };
  }

  /** A good response came after `tookMs`. */
  answered(peerId: string, tookMs: number): void {
    const score = this.#kept(peerId);
    const isFast = tookMs < this.of(peerId).timeoutMs * FAST_SHARE;
    this.#keep(peerId, {
      failures: score.failures >> 1,
      proven: true,
      window: isFast ? Math.min(MAX_WINDOW, 2 * score.window) : score.window,
      late: isFast ? Math.max(0, score.late - 1) : score.late,
    });
  }

  /** No response came in time: fewer blocks are asked of it next, and it has longer. */
  late(peerId: string): void {
    const score = this.#kept(peerId);
    this.#keep(peerId, {
      ...score,
      failures: score.failures + 1,
      window: Math.max(1, score.window >> 1),
      late: Math.min(MAX_DOUBLINGS, score.late + 1),
    });
  }

  /** The response was empty, or not what was requested. */
  failed(peerId: string): void {
    const score = this.#kept(peerId);
    this.#keep(peerId, { ...score, failures: score.failures + 1 });
  }

  #kept(peerId: string): Kept {
    const { window } = this.#options;
    return this.#scores.get(peerId) ?? { failures: 0, proven: false, window, late: 0 };
  }

  #keep(peerId: string, score: Kept): void {
    this.#scores.delete(peerId);
    this.#scores.set(peerId, score);
  }
}
