// The figures of one load, from what its client saw. Pure.

import { quantile } from "@timecoin/runtime/pure/quantile";
import type { SeenBlock } from "./block-follower.ts";
import type { Outcome } from "./offered-load.ts";
import { total } from "./total.ts";

export interface LoadFigures {
  readonly finalPerSec: number;
  readonly offeredPerSec: number;
  /** The blocks that the rate is taken from. */
  readonly blocks: readonly SeenBlock[];
  readonly intervalMs: number;
  /** The longest time without a block while the load was sent, its ramp included. */
  readonly longestGapMs: number;
  /** From when a transaction was due to its finality. One that never became final counts as infinite. */
  readonly finalityMs: Quantiles;
  /** Blocks from the response that accepted a transaction to the one that holds it; at least 1. */
  readonly blocksWaited: Quantiles;
  /** The same from its last attempt, which includes the time for which the node held the call. */
  readonly blocksSinceSent: Quantiles;
  /** Accepted, and not final when the client stopped waiting. */
  readonly lost: number;
}

export interface Quantiles {
  readonly p50: number;
  readonly p99: number;
}

const quantilesOf = (samples: readonly number[]): Quantiles => ({
  p50: quantile(samples, 0.5),
  p99: quantile(samples, 0.99),
});

const gapsOf = (timesMs: readonly number[]): readonly number[] =>
  timesMs.slice(1).map((atMs, index) => atMs - (timesMs[index] ?? atMs));

/**
 * The rate is taken between the first block and the last, so that it does not depend on where the time cuts a block
 * interval. If the chain stalled at the end, the stall counts too.
 */
function rateOf(blocks: readonly SeenBlock[], endMs: number) {
  const [first, last] = [blocks[0], blocks.at(-1)];
  const counted = blocks.filter(({ atMs }) => atMs > (first?.atMs ?? 0));
  if (first === undefined || last === undefined || counted.length === 0) {
    return { finalPerSec: 0, intervalMs: Infinity, blocks: counted };
  }
  const longestMs = quantile(gapsOf(blocks.map(({ atMs }) => atMs)), 1);
  const spanMs = (endMs - last.atMs > longestMs ? endMs : last.atMs) - first.atMs;
  return {
    finalPerSec: (1_000 * total(counted.map(({ count }) => count))) / spanMs,
    intervalMs: spanMs / counted.length,
    blocks: counted,
  };
}

/** @param rampMs the first part of the load, in which pools and blocks fill. */
export function loadFiguresOf(outcome: Outcome, rampMs: number): LoadFigures {
  const { startMs, endMs, sent, calls } = outcome;
  const during = outcome.blocks.filter(({ atMs }) => atMs <= endMs);
  const fromMs = startMs + rampMs;
  const admitted = sent.filter(({ admittedHeight }) => admittedHeight !== undefined);
  return {
    ...rateOf(
      during.filter(({ atMs }) => atMs >= fromMs),
      endMs,
    ),
    offeredPerSec: (1_000 * calls) / (endMs - startMs),
    longestGapMs: quantile(gapsOf([startMs, ...during.map(({ atMs }) => atMs), endMs]), 1),
    finalityMs: quantilesOf(
      sent
        .filter(({ dueMs }) => dueMs >= fromMs)
        .map(({ dueMs, finalMs = Infinity }) => finalMs - dueMs),
    ),
    blocksWaited: quantilesOf(
      admitted.map(({ admittedHeight = 0, finalHeight = Infinity }) =>
        Math.max(1, finalHeight - admittedHeight),
      ),
    ),
    blocksSinceSent: quantilesOf(
      admitted.map(({ sentHeight, finalHeight = Infinity }) => finalHeight - sentHeight),
    ),
    lost: admitted.filter(({ finalHeight }) => finalHeight === undefined).length,
  };
}
