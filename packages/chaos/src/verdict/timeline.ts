// When the chain made progress, as observed from outside. Pure.

import type { HeightSeen, Observations, StepFacts } from "./observations.ts";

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
      const stepMs = (seen.atMs - last.atMs) / (seen.height - last.height);
      for (let height = last.height + 1; height <= seen.height; height++)
        times.set(height, last.atMs + (height - last.height) * stepMs);
    } else continue;
    last = seen;
  }
  return times;
}

/** The time of the first block after a step's faults; undefined if there was none. */
export const resumedAtMs = ({ head }: Observations, { endedAtMs }: StepFacts): number | undefined =>
  head.find(({ atMs }) => atMs > endedAtMs)?.atMs;

/** When the chain was allowed to halt: from a fault that removes the quorum to the first block after it. */
export function allowedHalts(seen: Observations, recoveryMs: number): readonly Span[] {
  return seen.steps
    .filter(({ prediction }) => prediction === "SafeMayHalt")
    .map((step) => {
      const latestMs = step.endedAtMs + recoveryMs;
      const toMs = Math.min(resumedAtMs(seen, step) ?? latestMs, latestMs);
      return { fromMs: step.injectedFromMs ?? step.startedAtMs, toMs };
    });
}

/** The length of a span outside all the others. The others do not overlap, because steps run in sequence. */
export const lengthOutside = ({ fromMs, toMs }: Span, others: readonly Span[]): number =>
  others.reduce((rest, other) => {
    const commonMs = Math.min(toMs, other.toMs) - Math.max(fromMs, other.fromMs);
    return rest - Math.max(0, commonMs);
  }, toMs - fromMs);
