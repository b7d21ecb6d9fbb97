// How often a height is decided in round 0 if nobody is faulty and one frame in a hundred takes four delays.

import type { Costs } from "./costs.ts";
import { runTimed } from "./run.ts";
import { TABLE_RUN, tableMs } from "./view-change.ts";

export const ROUND_ZERO_SIZES = [3, 4, 7, 10, 15, 22, 31] as const;
export const ROUND_ZERO_DELAYS_MS = [1, 2, 5, 10, 50, 100, 250, 500] as const;

export interface RoundZeroCell {
  readonly nodes: number;
  readonly delayMs: number;
  readonly heights: number;
  /** Heights that decided in round 0. */
  readonly inRoundZero: number;
  readonly share: number;
  /** The time from the first node's start of a height until the last node has its block. */
  readonly p50Ms: number;
  readonly maxMs: number;
}

export interface RoundZeroOptions {
  readonly nodes: number;
  readonly delayMs: number;
  readonly costs: Costs;
  readonly heights: number;
  readonly seed: number;
}

/** Measures one size at one delay, in one run. */
export function roundZeroCell(options: RoundZeroOptions): RoundZeroCell {
  const { delayMs, nodes, heights } = options;
  const report = runTimed({ ...TABLE_RUN, ...options });
  const inRoundZero = report.heights.filter(({ decidedRound }) => decidedRound === 0).length;
  return {
    nodes,
    delayMs,
    heights,
    inRoundZero,
    share: inRoundZero / heights,
    p50Ms: tableMs(report.heights, 0.5),
    maxMs: tableMs(report.heights, 1),
  };
}
