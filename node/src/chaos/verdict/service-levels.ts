// How well the network served during the run. Progress is asked for wherever the size of the attack allows it; where
// it does not, the chain may stand still until the faults are over, and must go on soon after. Pure.

import { formatDuration } from "../../types/duration.ts";
import type { ExperimentSpec } from "../plan/experiment.ts";
import type { Check } from "./check.ts";
import type { Observations, StepFacts } from "./observations.ts";
import { fateOf } from "./payments.ts";
import {
  allowedHalts,
  blockTimes,
  lengthOutside,
  quantile,
  resumedAtMs,
  type Span,
} from "./timeline.ts";

/** Compares a time with its limit. */
function within(name: string, observedMs: number, limitMs: number, samples: number): Check {
  const isMeasured = samples > 0;
  return {
    name,
    result: isMeasured ? (observedMs <= limitMs ? "Pass" : "Fail") : "NotMeasured",
    observed: isMeasured ? formatDuration(observedMs) : "nothing",
    limit: formatDuration(limitMs),
    samples,
  };
}

/** From each of these times to the next, without the halts that are allowed. */
const waitsOf = (times: readonly number[], halts: readonly Span[]): readonly number[] =>
  times.slice(1).map((toMs, place) => lengthOutside({ fromMs: times[place] ?? toMs, toMs }, halts));

/** A block that is seen so soon after the start of a fault may have been decided before it. */
const SEEN_LATE_MS = 250;

/** Blocks that came while the faults of a step lasted. */
const blocksDuring = ({ head }: Observations, step: StepFacts): number => {
  const heightAt = (timeMs: number): number =>
    head.findLast(({ atMs }) => atMs <= timeMs)?.height ?? 0;
  const fromMs = step.startedAtMs + SEEN_LATE_MS;
  return Math.max(0, heightAt(step.endedAtMs) - heightAt(fromMs));
};

/** A step too short for a block to be late proves nothing where none came. */
function progressDuring(seen: Observations, steps: readonly StepFacts[], limitMs: number): Check {
  const counts = steps.map((step) => blocksDuring(seen, step));
  const idle = steps.filter((_, place) => counts[place] === 0);
  const isLate = idle.some(({ startedAtMs, endedAtMs }) => endedAtMs - startedAtMs >= limitMs);
  return {
    name: `Progress during ${steps[0]?.name}`,
    result: idle.length === 0 ? "Pass" : isLate ? "Fail" : "NotMeasured",
    observed: `${Math.min(...counts)} blocks`,
    limit: "1 block",
    samples: steps.length,
  };
}

/** All repetitions of a step together. */
function progressChecks(seen: Observations, limitMs: number): readonly Check[] {
  const live = seen.steps.filter(({ prediction }) => prediction === "SafeAndLive");
  const byName = Map.groupBy(live, ({ name }) => name);
  return [...byName.values()].map((steps) => progressDuring(seen, steps, limitMs));
}

/** After faults that may stop the chain it goes on. */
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
  return {
    ...check,
    result: "Fail",
    observed: isStopped ? "not waited for" : `${[...new Set(away)].join(", ")} did not come back`,
  };
}

/** No protocol with a leader replaces a silent one in less than three one-way delays (docs/concepts/consensus.md). */
const LEAST_DELAYS = 3;

/** The longest one, with the bound that the links of its step set. A round that hangs beyond the limit counts as one. */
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
  const untold = new Set(steps.flatMap(({ roundsUntold = [] }) => roundsUntold));
  if (check.result === "Pass" && untold.size > 0) {
    const observed = `${check.observed} without the rounds of ${[...untold].join(", ")}`;
    return [{ ...check, result: "NotMeasured", observed }];
  }
  if (oneWayMs < 1) return [check];
  const bound = `${LEAST_DELAYS} one-way delays are ${formatDuration(LEAST_DELAYS * oneWayMs)}`;
  return [{ ...check, observed: `${check.observed} (${bound})` }];
}

function finality(seen: Observations, halts: readonly Span[], spec: ExperimentSpec) {
  const { load } = seen;
  if (load === undefined) return [];
  const { final, waiting } = fateOf(seen, load);
  // Without those that still wait, a network that refuses most payments would look fast.
  const all = [...final, ...waiting.map((one) => ({ ...one, finalAtMs: seen.endedAtMs }))];
  const waits = all.map(({ dueAtMs, finalAtMs }) =>
    lengthOutside({ fromMs: dueAtMs, toMs: finalAtMs }, halts),
  );
  const check = (name: string, share: number, limitMs: number | undefined): readonly Check[] =>
    limitMs === undefined ? [] : [within(name, quantile(waits, share), limitMs, waits.length)];
  return [
    ...check("FinalityP50", 0.5, spec.slo.finalityP50),
    ...check("FinalityP99", 0.99, spec.slo.finalityP99),
  ];
}

export function serviceChecks(seen: Observations, spec: ExperimentSpec): readonly Check[] {
  const { slo, recovery } = spec;
  const halts = allowedHalts(seen, recovery.within);
  const looks = waitsOf([...seen.head.map(({ atMs }) => atMs), seen.endedAtMs], halts);
  const longest = within("NoProgress", Math.max(...looks), slo.noProgress, looks.length);
  const waits = waitsOf([...blockTimes(seen).values(), seen.endedAtMs], halts);
  const { blockIntervalP99 } = slo;
  return [
    ...progressChecks(seen, slo.noProgress),
    longest,
    ...(blockIntervalP99 === undefined
      ? []
      : [within("BlockIntervalP99", quantile(waits, 0.99), blockIntervalP99, waits.length)]),
    ...resumed(seen, recovery.within),
    // Nobody is waited for longer than that.
    catchUp(seen, Math.min(slo.catchUp, recovery.within)),
    ...viewChange(seen, slo.viewChange),
    ...finality(seen, halts, spec),
  ];
}
