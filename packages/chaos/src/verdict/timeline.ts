// When the chain made progress, as observed from outside. Pure.

import { quantile } from "@timecoin/runtime/pure/quantile";
import type { ExperimentSpec } from "../plan/experiment.ts";
import type { HeightSeen, Observations, SeenSoFar, StepFacts } from "./observations.ts";

/** A span of time, in ms of the run. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * When each block was first seen. A poll finds only the latest block, so blocks between two polls are spaced evenly.
 */
export function blockTimes({ head }: Pick<Observations, "head">): ReadonlyMap<number, number> {
  const times = new Map<number, number>();
  let last: HeightSeen | undefined;
  for (const seen of head) {
    if (last === undefined) times.set(seen.height, seen.atMs);
    else if (seen.height > last.height) {
      const fromMs = Math.max(last.atMs, seen.afterMs ?? 0);
      const stepMs = (seen.atMs - fromMs) / (seen.height - last.height);
      for (let height = last.height + 1; height <= seen.height; height++)
        times.set(height, fromMs + (height - last.height) * stepMs);
    } else continue;
    last = seen;
  }
  return times;
}

/** A block seen this soon after a fault starts may have been decided before it. */
export const SEEN_LATE_MS = 250;

/** The blocks that were first seen in a span. */
export function countBlocks({ head }: Pick<Observations, "head">, { fromMs, toMs }: Span): number {
  const heightAt = (timeMs: number): number =>
    (head.findLast(({ atMs }) => atMs <= timeMs) ?? head[0])?.height ?? 0;
  return Math.max(0, heightAt(toMs) - heightAt(fromMs));
}

/** The time of the first block after a step's faults; undefined if there was none. */
export const resumedAtMs = ({ head }: SeenSoFar, { endedAtMs }: StepFacts): number | undefined =>
  head.find(({ atMs }) => atMs > endedAtMs)?.atMs;

/** When the chain was allowed to halt: from a fault that removes the quorum to the first block after it. */
export function allowedHalts(seen: SeenSoFar, recoveryMs: number): readonly Span[] {
  return seen.steps
    .filter(({ prediction }) => prediction === "SafeMayHalt")
    .map((step) => {
      const latestMs = step.endedAtMs + recoveryMs;
      const toMs = Math.min(resumedAtMs(seen, step) ?? latestMs, latestMs);
      return { fromMs: step.injectedFromMs ?? step.startedAtMs, toMs };
    });
}

/** A time without a new block that stands out from the run. */
export interface Halt extends Span {
  /** The last block before it. */
  readonly height: number;
  /** A step had removed the quorum, and the rest of the halt is within `slo.noProgress`. */
  readonly isAllowed: boolean;
}

/** A wait for a block is a halt if it is this long, and this many times the median wait. */
const MIN_HALT_MS = 3_000;
const HALT_FACTOR = 5;

/** So is any wait beyond `slo.noProgress`, and one that lasts through the second half of a step without a quorum. */
export function haltsOf(seen: SeenSoFar, { slo, recovery }: ExperimentSpec): readonly Halt[] {
  const { head, steps, endedAtMs } = seen;
  const waits = head.map(({ atMs, height }, position) => ({
    fromMs: atMs,
    toMs: head[position + 1]?.atMs ?? endedAtMs,
    height,
  }));
  const lengthOf = ({ fromMs, toMs }: Span): number => toMs - fromMs;
  const usualMs = quantile(waits.map(lengthOf), 0.5);
  const longMs = Math.min(slo.noProgress, Math.max(MIN_HALT_MS, HALT_FACTOR * usualMs));
  const halting = steps.filter(({ prediction }) => prediction === "SafeMayHalt");
  const lacksQuorum = ({ fromMs, toMs }: Span): boolean =>
    halting.some(
      (step) => fromMs <= (step.startedAtMs + step.endedAtMs) / 2 && toMs >= step.endedAtMs,
    );
  const allowed = allowedHalts(seen, recovery.within);
  return waits
    .filter((wait) => lengthOf(wait) > longMs || lacksQuorum(wait))
    .map((wait) => {
      const restMs = lengthOutside(wait, allowed);
      const isAllowed = restMs < lengthOf(wait) && restMs <= slo.noProgress;
      // Its length is rounded as a whole, so that it equals the figure of NoProgress.
      const toMs = Math.round(wait.toMs);
      return { fromMs: toMs - Math.round(lengthOf(wait)), toMs, height: wait.height, isAllowed };
    });
}

/** The length of a span outside all the others. The others do not overlap, because steps run in sequence. */
export const lengthOutside = ({ fromMs, toMs }: Span, others: readonly Span[]): number =>
  others.reduce((rest, other) => {
    const commonMs = Math.min(toMs, other.toMs) - Math.max(fromMs, other.fromMs);
    return rest - Math.max(0, commonMs);
  }, toMs - fromMs);
