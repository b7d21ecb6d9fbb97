// The view-change table: f faulty validators of 4 to 50, one-way delays from 2 to 500 ms, and silent, equivocating or
// withholding leaders, on production nodes with production's timeouts. Deterministic by the seeds.

import { quantile } from "@timecoin/runtime/pure/quantile";
import type { Costs } from "./costs.ts";
import {
  type Adversary,
  type AdversaryPlace,
  type HeightTiming,
  type LedViewChange,
  type RunOptions,
  runTimed,
} from "./run.ts";

export const VIEW_CHANGE_DELAYS_MS = [2, 50, 100, 250, 500] as const;

export const VIEW_CHANGE_SIZES = [4, 7, 15, 31, 50] as const;

/** What all cells of both tables share: a core and a gigabit for each node, and heights that follow at once. */
export const TABLE_RUN = {
  lateShare: 0.01,
  inOrder: false,
  cores: "own",
  consensus: { validatorsPerCore: 1 },
  minBlockMs: 5,
  emptyBlockIntervalMs: 5,
  warmUpHeights: 10,
} as const satisfies Partial<RunOptions>;

export interface CellOptions {
  readonly nodes: number;
  readonly adversary: Adversary;
  readonly placement: AdversaryPlace;
  readonly delayMs: number;
  readonly costs: Costs;
  readonly seeds: readonly number[];
  readonly heights: number;
}

export interface Cell {
  readonly nodes: number;
  readonly faulty: number;
  readonly adversary: Adversary;
  readonly placement: AdversaryPlace;
  readonly delayMs: number;
  readonly heights: number;
  /** The failed rounds that the adversary led. The three durations below cover these rounds. */
  readonly viewChanges: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
  /** Rounds of honest leaders that failed: late messages, or locks left behind by the adversary. */
  readonly honestLedViewChanges: number;
  readonly honestLedMaxMs: number;
  /** Most rounds a height took; 1 if all decide in round 0. */
  readonly worstRounds: number;
  readonly worstHeightMs: number;
}

/** Measures one cell: all seeds' heights taken together. */
export function viewChangeCell(options: CellOptions): Cell {
  const { nodes, adversary, placement, delayMs, costs, seeds, heights } = options;
  const changes: LedViewChange[] = [];
  const timed: HeightTiming[] = [];
  for (const seed of seeds) {
    // The parts of a block must not overtake its proposal.
    const who = { nodes, adversary, placement, delayMs, inOrder: adversary === "withholding" };
    const report = runTimed({ ...TABLE_RUN, ...who, costs, seed, heights });
    changes.push(...report.viewChanges);
    timed.push(...report.heights);
  }
  const byCulprit = changes.filter(({ ledByCulprit }) => ledByCulprit);
  const honestLed = changes.filter(({ ledByCulprit }) => !ledByCulprit);
  return {
    nodes,
    faulty: Math.floor((nodes - 1) / 3),
    adversary,
    placement,
    delayMs,
    heights: timed.length,
    viewChanges: byCulprit.length,
    p50Ms: tableMs(byCulprit, 0.5),
    p99Ms: tableMs(byCulprit, 0.99),
    maxMs: tableMs(byCulprit, 1),
    honestLedViewChanges: honestLed.length,
    honestLedMaxMs: tableMs(honestLed, 1),
    worstRounds: Math.max(...timed.map(({ lastRound }) => lastRound)) + 1,
    worstHeightMs: Math.round(Math.max(...timed.map(({ tookMs }) => tookMs))),
  };
}

/** A quantile of durations as the tables show it: in whole ms, and 0 if there are none. */
export const tableMs = (timed: readonly { readonly tookMs: number }[], share: number): number =>
  Math.round(
    quantile(
      timed.map(({ tookMs }) => tookMs),
      share,
    ) || 0,
  );
