// The node's Clock on virtual time.

import { VirtualTime } from "@timecoin/runtime/test/virtual-time";
import type { Clock } from "../../src/ports.ts";

export class VirtualClock extends VirtualTime implements Clock {
  #epochMs: number;

  /** @param epochMs wall time at the start. */
  constructor(epochMs = 1_750_000_000_000) {
    super();
    this.#epochMs = epochMs;
  }

  nowMs(): number {
    return this.#epochMs + Math.floor(this.monotonicMs());
  }

  /** Moves the wall clock only. */
  skew(byMs: number): void {
    this.#epochMs += byMs;
  }

  advance(byMs: number): void {
    this.runUntil(this.monotonicMs() + byMs);
  }
}
