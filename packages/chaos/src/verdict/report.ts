// The machine-readable report: everything that the verdict is based on. Pure.

import { quantile } from "@timecoin/runtime/pure/quantile";
import type { ExperimentSpec } from "../plan/experiment.ts";
import type { ApplicationFacts } from "./application.ts";
import type { Verdict } from "./judge.ts";
import type { HeightSeen, LoadFacts, Observations, SeenSoFar } from "./observations.ts";
import { type BlocksSeen, fateOf } from "./payments.ts";
import type { Period, Usage } from "./period.ts";
import { periodsOf } from "./period-figures.ts";
import { blockTimes, haltsOf } from "./timeline.ts";

/** Identifies a run, and how to repeat it. */
export interface RunName {
  readonly name: string;
  readonly seed: number;
  readonly startedAt: string;
  /** The command that repeats the run with the same targets. */
  readonly replay: string;
}

export interface Point {
  readonly atMs: number;
  readonly ms: number;
}

export interface Series {
  /** The block that the run started at. */
  readonly start: HeightSeen;
  /** One point for each later block. */
  readonly blockInterval: readonly Point[];
  /** The median and the maximum of the payments that became final in each second; empty without a load. */
  readonly finality: readonly (Point & { readonly maxMs: number })[];
}

const round = (value: number): number => Math.round(value);

function blockSeriesOf(seen: Pick<Observations, "head">): Omit<Series, "finality"> {
  const times = [...blockTimes(seen).values()];
  const blockInterval = times.slice(1).map((atMs, position) => ({
    atMs: round(atMs),
    ms: round(atMs - (times[position] ?? atMs)),
  }));
  const { atMs = 0, height = 0 } = seen.head[0] ?? {};
  return { start: { atMs: round(atMs), height }, blockInterval };
}

export function seriesOf(seen: Observations): Series {
  const final = seen.load === undefined ? [] : fateOf(seen, seen.load).final;
  const bySecond = Map.groupBy(final, ({ finalAtMs }) => Math.floor(finalAtMs / 1_000));
  const finality = [...bySecond].map(([second, payments]) => {
    const waits = payments.map(({ dueAtMs, finalAtMs }) => finalAtMs - dueAtMs);
    return {
      atMs: second * 1_000,
      ms: round(quantile(waits, 0.5)),
      maxMs: round(quantile(waits, 1)),
    };
  });
  return { ...blockSeriesOf(seen), finality: finality.toSorted((a, b) => a.atMs - b.atMs) };
}

/** Upper bounds of the histogram buckets. */
const BOUNDS_MS = [
  50,
  100,
  200,
  500,
  1_000,
  2_000,
  5_000,
  10_000,
  30_000,
  Number.POSITIVE_INFINITY,
];

/** How the payments fared. `offered` is the sum of withheld, final, superseded, invalid, pending, refused, busy and unknown. */
export function loadSummary(seen: BlocksSeen, load: LoadFacts) {
  const { payments, withheld, busyResponses = 0 } = load;
  const { final, lost, refused, busy, superseded, invalid, unknown } = fateOf(seen, load);
  const waits = final.map(({ dueAtMs, finalAtMs }) => finalAtMs - dueAtMs);
  const at = (share: number): number | null =>
    waits.length === 0 ? null : round(quantile(waits, share));
  return {
    offered: payments.length + withheld,
    withheld,
    accepted: payments.filter(({ isAccepted }) => isAccepted).length,
    final: final.length,
    superseded: superseded.length,
    invalid: invalid.length,
    // They may still be in mempools. Only an experiment has a deadline after which they count as lost.
    pending: lost.length,
    refused: refused.length,
    busy: busy.length,
    ...(unknown.length === 0 ? {} : { unknown: unknown.length }),
    busyResponses,
    finalityMs: { p50: at(0.5), p90: at(0.9), p99: at(0.99), max: at(1) },
    histogram: BOUNDS_MS.map((upToMs, position) => ({
      upToMs: Number.isFinite(upToMs) ? upToMs : null,
      count: waits.filter((ms) => ms <= upToMs && ms > (BOUNDS_MS[position - 1] ?? -1)).length,
    })),
  };
}

/** Over the baseline and the steps, without the recoveries. Undefined if no member reported any. */
function totalUsage(
  { baselineUsage, steps }: Observations,
  spec: ExperimentSpec,
): Usage | undefined {
  const parts = [
    { usage: baselineUsage, durationMs: spec.baseline },
    ...steps.map(({ usage, startedAtMs, endedAtMs }) => ({
      usage,
      durationMs: endedAtMs - startedAtMs,
    })),
  ].flatMap(({ usage, durationMs }) => (usage === undefined ? [] : [{ ...usage, durationMs }]));
  const totalMs = parts.reduce((sum, { durationMs }) => sum + durationMs, 0);
  if (totalMs === 0) return undefined;
  const weighted = parts.reduce((sum, part) => sum + part.cpuMsPerSecond * part.durationMs, 0);
  return {
    cpuMsPerSecond: round((10 * weighted) / totalMs) / 10,
    memoryBytes: Math.max(...parts.map(({ memoryBytes }) => memoryBytes)),
  };
}

/** The object of report.json. */
export function reportOf(run: RunName, spec: ExperimentSpec, seen: Observations, verdict: Verdict) {
  const { unreadBlocks = [] } = seen;
  // Optional, because a stored report of an earlier release lacks it.
  const bySteps: { periods?: readonly Period[] } = {
    periods: periodsOf(spec, seen, verdict.checks),
  };
  const usage = totalUsage(seen, spec);
  return {
    ...run,
    ...verdict,
    ...(seen.tested && { tested: seen.tested }),
    durationMs: round(seen.endedAtMs),
    members: seen.members,
    steps: seen.steps.map((step) => ({
      ...step,
      startedAtMs: round(step.startedAtMs),
      endedAtMs: round(step.endedAtMs),
    })),
    ...bySteps,
    ...(usage && { usage }),
    load: seen.load === undefined ? null : loadSummary(seen, seen.load),
    ...(unreadBlocks.length === 0 ? {} : { unreadBlocks }),
    halts: haltsOf(seen, spec),
    alerts: seen.alerts ?? null,
    series: seriesOf(seen),
    experiment: spec,
  };
}

export type Report = ReturnType<typeof reportOf> & { readonly application?: ApplicationFacts };

/** The part of a report that the timeline shows. */
export type Timeline = Pick<
  Report,
  "name" | "durationMs" | "members" | "steps" | "halts" | "alerts" | "series" | "experiment"
>;

/** The timeline of a run that goes on. Finality and alerts are known only at its end. */
export function timelineSoFar(name: string, spec: ExperimentSpec, seen: SeenSoFar): Timeline {
  const { members, steps, endedAtMs } = seen;
  return {
    name,
    durationMs: Math.max(1, round(endedAtMs)),
    members,
    steps: [...steps],
    halts: haltsOf(seen, spec),
    alerts: null,
    series: { ...blockSeriesOf(seen), finality: [] },
    experiment: spec,
  };
}
