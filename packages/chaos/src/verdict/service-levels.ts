// Service level checks. Progress is required while a quorum remains. Otherwise the chain may halt until the faults are
// cleared, and must resume soon after. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import { quantile } from "@timecoin/runtime/pure/quantile";
import type { ExperimentSpec } from "../plan/experiment.ts";
import type { Check } from "./check.ts";
import type { Observations, StepFacts } from "./observations.ts";
import { fateOf } from "./payments.ts";
import { allowedHalts, blockTimes, lengthOutside, resumedAtMs, type Span } from "./timeline.ts";

/** Compares a time with its limit. */
function within(name: string, observedMs: number, limitMs: number, samples: number): Check {
  const isMeasured = samples > 0;
  const hasFigure = isMeasured && Number.isFinite(observedMs);
  return {
    name,
    result: isMeasured ? (observedMs <= limitMs ? "Pass" : "Fail") : "NotMeasured",
    observed: hasFigure ? formatDuration(observedMs) : isMeasured ? "never" : "nothing",
    limit: formatDuration(limitMs),
    samples,
    ...(hasFigure ? { shareOfLimit: observedMs / limitMs } : {}),
  };
}

/** The intervals between these times. */
const waitsOf = (times: readonly number[]): readonly Span[] =>
  times.slice(1).map((toMs, position) => ({ fromMs: times[position] ?? toMs, toMs }));

interface Level {
  readonly name: string;
  /** The quantile that is checked. */
  readonly share: number;
  /** Undefined if the experiment does not ask for this check. */
  readonly limitMs: number | undefined;
  /** What else sets its figure apart from a similar one in the report. */
  readonly remark?: string | undefined;
}

/** Checks a quantile of the waits minus the allowed halts. If those make a difference, the note has the whole figure. */
function levelOf(
  { name, share, limitMs, remark }: Level,
  waits: readonly Span[],
  halts: readonly Span[],
): readonly Check[] {
  if (limitMs === undefined) return [];
  const without = (spans: readonly Span[]): number =>
    quantile(
      waits.map((wait) => lengthOutside(wait, spans)),
      share,
    );
  const check = within(name, without(halts), limitMs, waits.length);
  const whole = formatDuration(without([]));
  const notes = [
    ...(waits.length === 0 || whole === check.observed
      ? []
      : [`without allowed halts; ${whole} with them`]),
    ...(remark === undefined ? [] : [remark]),
  ];
  return [notes.length === 0 ? check : { ...check, note: notes.join("; ") }];
}

/** A block seen this soon after a fault starts may have been decided before it. */
const SEEN_LATE_MS = 250;

/** Blocks that came while the faults of a step lasted. */
const blocksDuring = ({ head }: Observations, step: StepFacts): number => {
  const heightAt = (timeMs: number): number =>
    head.findLast(({ atMs }) => atMs <= timeMs)?.height ?? 0;
  const fromMs = step.startedAtMs + SEEN_LATE_MS;
  return Math.max(0, heightAt(step.endedAtMs) - heightAt(fromMs));
};

/** A step without a block fails only if it was longer than the limit; a shorter one is NotMeasured. */
function progressDuring(seen: Observations, steps: readonly StepFacts[], limitMs: number): Check {
  const counts = steps.map((step) => blocksDuring(seen, step));
  const idle = steps.filter((_, position) => counts[position] === 0);
  const isLate = idle.some(({ startedAtMs, endedAtMs }) => endedAtMs - startedAtMs >= limitMs);
  const fewest = Math.min(...counts);
  return {
    name: `Progress during ${steps[0]?.name}`,
    result: idle.length === 0 ? "Pass" : isLate ? "Fail" : "NotMeasured",
    observed: fewest === 1 ? "1 block" : `${fewest} blocks`,
    limit: "1 block or more",
    samples: steps.length,
  };
}

/** All repetitions of a step together. */
function progressChecks(seen: Observations, limitMs: number): readonly Check[] {
  const live = seen.steps.filter(({ prediction }) => prediction === "SafeAndLive");
  const byName = Map.groupBy(live, ({ name }) => name);
  return [...byName.values()].map((steps) => progressDuring(seen, steps, limitMs));
}

/** The chain must resume after faults that may halt it. */
function resumed(seen: Observations, limitMs: number): readonly Check[] {
  const halting = seen.steps.filter(({ prediction }) => prediction === "SafeMayHalt");
  if (halting.length === 0) return [];
  const waits = halting.map(
    (step) => (resumedAtMs(seen, step) ?? Number.POSITIVE_INFINITY) - step.endedAtMs,
  );
  return [within("Recovery", Math.max(...waits), limitMs, waits.length)];
}

function catchUp({ steps, isStopped }: Observations, limitMs: number): Check {
  const waits = steps.flatMap(({ backMs }) => Object.entries(backMs));
  const away = waits.filter(([, waitMs]) => waitMs === undefined).map(([name]) => name);
  const longestMs = Math.max(0, ...waits.map(([, waitMs]) => waitMs ?? 0));
  const check = within("CatchUp", longestMs, limitMs, waits.length);
  if (away.length === 0) return check;
  const { name, limit, samples } = check;
  return {
    name,
    limit,
    samples,
    result: "Fail",
    observed: isStopped ? "not waited for" : `${[...new Set(away)].join(", ")} did not come back`,
  };
}

/** No leader-based protocol replaces a silent leader in less than three one-way delays (docs/concepts/consensus.md). */
const MIN_DELAYS = 3;

/**
 * Checks the longest view change, and shows the lower bound that its step's latency sets. An open round that exceeds
 * the limit counts as a view change.
 */
function viewChange({ steps }: Observations, limitMs: number | undefined): readonly Check[] {
  if (limitMs === undefined) return [];
  const all = steps.flatMap(({ viewChangesMs, openRoundMs = 0, oneWayMs }) =>
    [...viewChangesMs, ...(openRoundMs > limitMs ? [openRoundMs] : [])].map((tookMs) => ({
      tookMs,
      oneWayMs,
    })),
  );
  const { tookMs = 0, oneWayMs = 0 } = all.toSorted((a, b) => b.tookMs - a.tookMs)[0] ?? {};
  const check = within("ViewChange", tookMs, limitMs, all.length);
  const unreported = new Set(steps.flatMap(({ roundsUntold = [] }) => roundsUntold));
  if (check.result === "Pass" && unreported.size > 0) {
    const observed = `${check.observed} without the rounds of ${[...unreported].join(", ")}`;
    return [{ ...check, result: "NotMeasured", observed }];
  }
  if (oneWayMs < 1) return [check];
  const bound = `${MIN_DELAYS} one-way delays are ${formatDuration(MIN_DELAYS * oneWayMs)}`;
  return [{ ...check, observed: `${check.observed} (${bound})` }];
}

function finality(seen: Observations, halts: readonly Span[], spec: ExperimentSpec) {
  const { load } = seen;
  if (load === undefined) return [];
  const { final, waiting, unknown } = fateOf(seen, load);
  // Include pending payments, or a network that rejects most payments would look fast.
  const all = [...final, ...waiting.map((one) => ({ ...one, finalAtMs: seen.endedAtMs }))];
  const waits = all.map(({ dueAtMs, finalAtMs }) => ({ fromMs: dueAtMs, toMs: finalAtMs }));
  const remark =
    waiting.length === 0
      ? undefined
      : `payments that never became final count until the end: ${waiting.length}`;
  const check = (name: string, share: number, limitMs: number | undefined): readonly Check[] =>
    levelOf({ name, share, limitMs, remark }, waits, halts).map((level) =>
      // Payments in unread blocks could move a quantile either way.
      unknown.length === 0 ? level : { ...level, result: "NotMeasured" },
    );
  return [
    ...check("FinalityP50", 0.5, spec.slo.finalityP50),
    ...check("FinalityP99", 0.99, spec.slo.finalityP99),
  ];
}

export function serviceChecks(seen: Observations, spec: ExperimentSpec): readonly Check[] {
  const { slo, recovery } = spec;
  const halts = allowedHalts(seen, recovery.within);
  const gaps = waitsOf([...seen.head.map(({ atMs }) => atMs), seen.endedAtMs]);
  const waits = waitsOf([...blockTimes(seen).values(), seen.endedAtMs]);
  return [
    ...progressChecks(seen, slo.noProgress),
    ...levelOf({ name: "NoProgress", share: 1, limitMs: slo.noProgress }, gaps, halts),
    ...levelOf(
      { name: "BlockIntervalP99", share: 0.99, limitMs: slo.blockIntervalP99 },
      waits,
      halts,
    ),
    ...resumed(seen, recovery.within),
    // The run never waits longer than `recovery.within`.
    catchUp(seen, Math.min(slo.catchUp, recovery.within)),
    ...viewChange(seen, slo.viewChange),
    ...finality(seen, halts, spec),
  ];
}
