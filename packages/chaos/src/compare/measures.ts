// The figures of a comparison: what each measures, how much worse it may be, and how it is read from a run. Pure.

import { MIN_BLOCKS, type Period } from "../verdict/period.ts";
import type { Run } from "./run.ts";

export interface Measure {
  readonly name: string;
  readonly unit: "ms" | "payments/s" | "ms/s" | "MiB";
  /** A tail varies more than a median, and a single longest time even more, so they have a multiple of the tolerance. */
  readonly tolerances: number;
  /** Allowed beyond the tolerance, in the unit. Near zero, a harmless difference is a large share. */
  readonly margin?: number;
}

interface PeriodMeasure extends Measure {
  readonly appliesTo: (period: Period) => boolean;
  readonly valueIn: (period: Period) => number | null;
  readonly needs: { readonly count: number; readonly of: "payments" | "blocks" };
}

const hasLoad = ({ paymentsPerSecond }: Period): boolean => paymentsPerSecond !== null;

export const PERIOD_MEASURES: readonly PeriodMeasure[] = [
  {
    name: "median finality",
    unit: "ms",
    tolerances: 1,
    appliesTo: hasLoad,
    valueIn: ({ finalityMs }) => finalityMs.p50,
    needs: { count: 50, of: "payments" },
  },
  {
    name: "p99 finality",
    unit: "ms",
    tolerances: 2,
    appliesTo: hasLoad,
    valueIn: ({ finalityMs }) => finalityMs.p99,
    needs: { count: 500, of: "payments" },
  },
  {
    name: "throughput",
    unit: "payments/s",
    tolerances: 1,
    appliesTo: (period) => hasLoad(period) && !period.mayHalt,
    valueIn: ({ paymentsPerSecond }) => paymentsPerSecond,
    // Payments become final a block at a time, so one block more or less must not matter.
    needs: { count: 50, of: "blocks" },
  },
  {
    name: "median block interval",
    unit: "ms",
    tolerances: 1,
    // Under load, fewer and fuller blocks are no loss.
    appliesTo: (period) => !hasLoad(period) && !period.mayHalt,
    valueIn: ({ blockIntervalMs }) => blockIntervalMs.p50,
    needs: { count: MIN_BLOCKS, of: "blocks" },
  },
];

type Step = NonNullable<Run["steps"]>[number];

interface StepMeasure extends Measure {
  readonly appliesTo: (step: Step) => boolean;
  /** For one repetition. Null if the run does not show it. */
  readonly valueIn: (step: Step, run: Run) => number | null;
}

/** The runner polls a member this often, so it cannot tell shorter times apart. */
export const LEAST_TIME_MS = 100;

const startOf = (step: Step): number => step.injectedFromMs ?? step.startedAtMs;

/** Until the next step, because a member that returns can pause the chain too. */
function findLongestHalt(step: Step, { steps = [], series, halts = [] }: Run): number | null {
  if (series === undefined) return null;
  const next = steps[steps.indexOf(step) + 1];
  // Only `halts` has a wait that lasted until the end of the run.
  const waits = [
    ...series.blockInterval,
    ...halts.map(({ fromMs, toMs }) => ({ atMs: toMs, ms: toMs - fromMs })),
  ];
  return waits
    .filter(({ atMs }) => atMs > startOf(step) && (next === undefined || atMs <= startOf(next)))
    .reduce((longestMs, { ms }) => Math.max(longestMs, ms), 0);
}

/** Zero if the chain was not halted at the end of the faults. */
function findRecovery({ endedAtMs }: Step, { halts }: Run): number | null {
  if (halts === undefined) return null;
  const halt = halts.find(({ fromMs, toMs }) => fromMs <= endedAtMs && toMs >= endedAtMs);
  return halt === undefined ? 0 : halt.toMs - endedAtMs;
}

/** A stored report omits the members that did not come back. */
function findCatchUp({ backMs }: Step, { members = [] }: Run): number | null {
  const isAway = members.some(({ name, isGuest }) => !isGuest && backMs[name] === undefined);
  return isAway ? null : Math.max(0, ...Object.values(backMs).map((waitMs) => waitMs ?? 0));
}

const mayHalt = ({ prediction }: Step): boolean => prediction === "SafeMayHalt";

export const STEP_MEASURES: readonly StepMeasure[] = [
  {
    name: "longest halt",
    unit: "ms",
    tolerances: 3,
    // One round that fails more or less.
    margin: 2_000,
    appliesTo: (step) => !mayHalt(step),
    valueIn: findLongestHalt,
  },
  {
    name: "recovery",
    unit: "ms",
    tolerances: 3,
    // One attempt to dial more or less.
    margin: 2_000,
    appliesTo: mayHalt,
    valueIn: findRecovery,
  },
  {
    name: "catch-up",
    unit: "ms",
    tolerances: 3,
    margin: 2_000,
    appliesTo: ({ injections }) => injections.length > 0,
    valueIn: findCatchUp,
  },
];

interface RunMeasure extends Measure {
  /** Null if the run does not show it. */
  readonly valueIn: (run: Run) => number | null;
}

const MIB = 2 ** 20;

export const RUN_MEASURES: readonly RunMeasure[] = [
  {
    name: "CPU time",
    unit: "ms/s",
    tolerances: 2,
    margin: 10,
    valueIn: ({ usage }) => usage?.cpuMsPerSecond ?? null,
  },
  {
    name: "memory",
    unit: "MiB",
    tolerances: 1,
    // A garbage collection just before or after the reading.
    margin: 16,
    valueIn: ({ usage }) => (usage === undefined ? null : Math.round(usage.memoryBytes / MIB)),
  },
];
