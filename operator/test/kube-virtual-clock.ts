/**
 * A clock that moves only when a test advances it. advance() fires due timers in order and lets all promises settle in
 * between, so hours of renewals and backoffs run in milliseconds.
 */
import { setImmediate as settle } from "node:timers/promises";
import { VirtualTime } from "@timecoin/runtime/test/virtual-time";
import type { Clock } from "../src/kube/clock.ts";

export class VirtualClock extends VirtualTime implements Clock {
  /** Starts on 2026-01-01. */
  epochMs(): number {
    return 1_767_225_600_000 + this.monotonicMs();
  }

  after(delayMs: number, callback: () => void): () => void {
    const timer = this.startTimer(delayMs, callback);
    return () => timer.cancel();
  }

  /** Advances by `deltaMs`, and calls `observe` after each timer, once everything has settled. */
  async advance(deltaMs: number, observe: () => void = () => undefined): Promise<void> {
    const endMs = this.monotonicMs() + deltaMs;
    await settle();
    while (this.next(endMs)) {
      await settle();
      observe();
    }
    this.runUntil(endMs);
    observe();
  }
}
