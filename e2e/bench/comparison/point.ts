// One point of a curve: the rate and the finality of a network while a client keeps a window of payments pending. Such
// a client cannot build up a backlog. All limits here are in windows as well as in seconds, because a network may take
// a minute for a window, and finalize it in one block. Pure.

import { quantile } from "@timecoin/runtime/pure/quantile";
import type { FinalBlock, Outcome } from "./offered-load.ts";
import type { SettingName } from "./settings.ts";
import { total } from "./total.ts";

/** If the load with its ramp is slower than this share of the rate, the rate was a burst of work that the ramp did. */
const SUSTAINED_SHARE = 0.6;

export interface Reading {
  readonly txPerSec: number;
  readonly medianMs: number;
  readonly p99Ms: number;
  /** CPU time of a validator for a payment, all threads. */
  readonly cpuUs: number;
}

export interface Failure {
  /** Why the load does not count. */
  readonly problem: string;
  /** Accepted payments that did not become final. */
  readonly lost: number;
}

export interface Position {
  readonly validators: number;
  readonly setting: SettingName;
  /** Payments sent and not yet final. */
  readonly window: number;
}

export type CountedPoint = Position & Reading;
export type Point = CountedPoint | (Position & Failure);

export const isCounted = (point: Point): point is CountedPoint => !("problem" in point);

export interface LoadPlan {
  readonly window: number;
  /** The ramp ends with a block, after this time and after half a window has become final. */
  readonly rampSeconds: number;
  /** The rate is taken from there to a block that follows after this time, and after this many windows. */
  readonly seconds: number;
  readonly windows: number;
}

/**
 * Undefined until the blocks suffice for a rate.
 * @param blocks those with payments: a rate that began at an empty block would leave out work on the payments of the next.
 */
export function spanOf(blocks: readonly FinalBlock[], plan: LoadPlan) {
  let final = 0;
  const first = blocks.find(({ atMs, count }) => {
    final += count;
    return atMs >= 1_000 * plan.rampSeconds && final >= plan.window / 2;
  });
  if (first === undefined) return undefined;
  const counted = blocks.filter(({ atMs }) => atMs > first.atMs);
  const spanMs = (counted.at(-1)?.atMs ?? first.atMs) - first.atMs;
  const payments = total(counted.map(({ count }) => count));
  if (spanMs < 1_000 * plan.seconds || payments < plan.windows * plan.window) return undefined;
  return { fromMs: first.atMs, txPerSec: (1_000 * payments) / spanMs };
}

/** The most payments that a load sends to a network that is no faster than `txPerSec`. */
export const paymentsFor = (plan: LoadPlan, txPerSec: number): number => {
  const { window, rampSeconds, seconds, windows } = plan;
  const inRamp = Math.max(txPerSec * rampSeconds, window / 2) + window;
  return Math.ceil(inRamp + Math.max(txPerSec * seconds, windows * window) + window + 1);
};

const rounded = (value: number): number => Number(value.toPrecision(4));

/** @param cpuMs of one validator, from the first payment to the finality of the last. */
export function readingOf(outcome: Outcome, plan: LoadPlan, cpuMs: number): Reading | Failure {
  const { startMs, endMs, sent } = outcome;
  const open = sent.filter(({ finalMs }) => finalMs === undefined);
  const lost = open.filter(({ admittedHeight }) => admittedHeight !== undefined).length;
  if (open.length > 0) {
    return {
      lost,
      problem: `${open.length} payments did not become final, ${lost} of them accepted`,
    };
  }
  const blocks = outcome.blocks
    .filter(({ atMs, count }) => count > 0 && atMs <= endMs)
    .map(({ atMs, count }) => ({ atMs: atMs - startMs, count }));
  const span = spanOf(blocks, plan);
  if (span === undefined) return { lost, problem: "too few payments became final in time" };
  const wholeTxPerSec = (1_000 * total(blocks.map(({ count }) => count))) / (endMs - startMs);
  if (wholeTxPerSec < SUSTAINED_SHARE * span.txPerSec) {
    const rates = `${rounded(span.txPerSec)} a second, but ${rounded(wholeTxPerSec)} with the ramp`;
    return { lost, problem: `the rate was not sustained: ${rates}` };
  }
  const waitsMs = sent.flatMap(({ dueMs, finalMs = 0 }) =>
    finalMs - startMs > span.fromMs ? finalMs - dueMs : [],
  );
  return {
    txPerSec: rounded(span.txPerSec),
    medianMs: rounded(quantile(waitsMs, 0.5)),
    p99Ms: rounded(quantile(waitsMs, 0.99)),
    cpuUs: rounded((1_000 * cpuMs) / sent.length),
  };
}
