// The mean time to finality, from the differences of one member's counters. A reading from before a stop of the chain
// is never the present one. Bounded. Pure.

import { type FinalityCounters, isDeciding, type NetworkView } from "../api.ts";

/** Seconds since the Unix epoch, and a value. */
export type Point = readonly [atSeconds: number, value: number];

const KEPT_POINTS = 100;
/** An older reading is not the present one. */
const PRESENT_SECONDS = 15;

export class FinalityReadings {
  /** Mean milliseconds from a payment's arrival at a member to its commit. */
  points: readonly Point[] = [];
  /** Undefined without a recent payment, and while the chain is not known to decide blocks. */
  presentMs: number | undefined;
  #last: FinalityCounters | undefined;
  #stoppedAtSeconds = 0;

  add({ finality, chain }: Pick<NetworkView, "finality" | "chain">, nowSeconds: number): void {
    const last = this.#last;
    if (finality && last?.member === finality.member && finality.payments > last.payments) {
      const meanMs = (finality.waitedMs - last.waitedMs) / (finality.payments - last.payments);
      this.points = [...this.points.slice(1 - KEPT_POINTS), [nowSeconds, meanMs]];
    }
    this.#last = finality;
    if (!isDeciding(chain)) this.#stoppedAtSeconds = nowSeconds;
    const [atSeconds = 0, meanMs] = this.points.at(-1) ?? [];
    const sinceSeconds = Math.max(this.#stoppedAtSeconds, nowSeconds - PRESENT_SECONDS);
    this.presentMs = atSeconds > sinceSeconds ? meanMs : undefined;
  }
}
