// Measures how fast the node catches up. It counts only consecutive commits of old blocks, so neither the wait for
// peers nor the chain's own pace is part of the figure.

import type { Clock, Metrics } from "../../ports.ts";

/** A block is old if its age exceeds two empty-block intervals by this much. */
const OLD_MS = 10_000;

export interface CatchUpMeterOptions {
  readonly clock: Pick<Clock, "nowMs" | "monotonicMs">;
  readonly metrics: Pick<Metrics, "count">;
  readonly emptyBlockIntervalMs: number;
}

export class CatchUpMeter {
  readonly #options: CatchUpMeterOptions;
  /** When the previous block was committed, if it was old. */
  #previousAtMs: number | undefined;

  constructor(options: CatchUpMeterOptions) {
    this.#options = options;
  }

  committed(blockTimeMs: number): void {
    const { clock, metrics, emptyBlockIntervalMs } = this.#options;
    const isOld = clock.nowMs() - blockTimeMs > OLD_MS + 2 * emptyBlockIntervalMs;
    const previousAtMs = this.#previousAtMs;
    this.#previousAtMs = isOld ? clock.monotonicMs() : undefined;
    if (previousAtMs === undefined || this.#previousAtMs === undefined) return;
    metrics.count("sync_old_blocks_total");
    metrics.count("sync_old_blocks_seconds_total", {}, (this.#previousAtMs - previousAtMs) / 1_000);
  }
}
