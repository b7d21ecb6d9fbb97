// Service level checks. Progress is required while a quorum remains. Otherwise the chain may halt until the faults are
// cleared, and must resume soon after. A check of the whole run leaves out the steps that have their own limit. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import { quantile } from "@timecoin/runtime/pure/quantile";
import type { ExperimentSpec } from "../plan/experiment.ts";
import type { StepLevels } from "../plan/service-levels.ts";
import type { Check } from "./check.ts";
import { firstFew } from "./first-few.ts";
import {
  type Level,
  NO_PROGRESS,
  noted,
  PERCENTILES,
  qualified,
  throughput,
  within,
} from "./limits.ts";
import type { Observations, StepFacts } from "./observations.ts";
import { type Part, Samples, waitsOutside } from "./samples.ts";
import { StepJudge } from "./step-checks.ts";
import { countBlocks, lengthOutside, resumedAtMs, SEEN_LATE_MS, type Span } from "./timeline.ts";

interface RunContext {
  readonly seen: Observations;
  readonly spec: ExperimentSpec;
  readonly samples: Samples;
}

const ownLevels = ({ spec }: RunContext, step: string): StepLevels =>
  spec.steps.find(({ name }) => name === step)?.slo ?? {};

/** The steps with a limit of their own, each until its members were back. */
function spansWithOwn(run: RunContext, key: keyof StepLevels): readonly Span[] {
  return run.seen.steps
    .filter(({ name }) => ownLevels(run, name)[key] !== undefined)
    .map(({ injectedFromMs, startedAtMs, endedAtMs, backMs }) => ({
      fromMs: injectedFromMs ?? startedAtMs,
      toMs: endedAtMs + Math.max(0, ...Object.values(backMs).map((waitMs) => waitMs ?? 0)),
    }));
}

/** Checks a quantile of the waits minus the allowed halts. If those make a difference, the note has the whole figure. */
function ofWholeRun(run: RunContext, { name, key, of, share }: Level): readonly Check[] {
  const { spec, samples } = run;
  const limitMs = spec.slo[key];
  if (limitMs === undefined) return [];
  const waits = waitsOutside(samples[of], spansWithOwn(run, key));
  const without = (spans: readonly Span[]): number =>
    quantile(
      waits.map((wait) => lengthOutside(wait, spans)),
      share,
    );
  const check = within(name, without(samples.halts), limitMs, waits.length);
  const whole = formatDuration(without([]));
  const isWhole = waits.length === 0 || whole === check.observed;
  const explained = isWhole ? check : noted(check, `without allowed halts; ${whole} with them`);
  const open = waits.filter(({ isOpen }) => isOpen).length;
  return [qualified(explained, of, { open, hasUnknown: samples.hasUnknown })];
}

/** With scope Run: from the first payment to the last, without the allowed halts. */
function throughputOfWholeRun(run: RunContext): readonly Check[] {
  const { seen, spec, samples } = run;
  const least = spec.slo.minPaymentsPerSecond;
  if (least === undefined || spec.slo.scope !== "Run") return [];
  const payments = seen.load?.payments ?? [];
  const endMs = payments.at(-1)?.dueAtMs ?? 0;
  const skipped = [...samples.halts, ...spansWithOwn(run, "minPaymentsPerSecond")];
  const parts: Part[] = [];
  let fromMs = payments[0]?.dueAtMs ?? 0;
  const end = { fromMs: endMs, toMs: endMs };
  for (const span of [...skipped, end].toSorted((a, b) => a.fromMs - b.fromMs)) {
    const toMs = Math.min(span.fromMs, endMs);
    if (toMs > fromMs) parts.push({ fromMs, toMs, mayHalt: false });
    fromMs = Math.max(fromMs, span.toMs);
  }
  return [throughput(samples.lengthsIn(parts), least, samples.hasUnknown)];
}

/** A longest time cannot be diluted, so one check covers all steps. If it fails, it names the steps. */
function located(check: Check, missedIn: readonly string[]): Check {
  if (missedIn.length === 0) return check;
  return noted({ ...check, missedIn }, `in step ${firstFew(missedIn)}`);
}

function noProgress(run: RunContext): readonly Check[] {
  const { spec, samples } = run;
  const missedIn = samples.stretches
    .filter(({ step }) => step?.slo?.noProgress === undefined)
    .filter(({ parts }) => {
      const { gaps } = samples.lengthsIn(parts.filter(({ mayHalt }) => !mayHalt));
      return gaps.some((gapMs) => gapMs > spec.slo.noProgress);
    })
    .map(({ name }) => name);
  return ofWholeRun(run, NO_PROGRESS).map((check) => located(check, missedIn));
}

/** A longest time that each step reports. */
interface Longest {
  /** Undefined if the experiment does not ask for this check. */
  readonly limitMs: number | undefined;
  /** The key of a step's own limit, and the word that joins the names of the check and the step. */
  readonly own?: readonly [key: "viewChange" | "catchUp", word: string];
  readonly checkOf: (steps: readonly StepFacts[], limitMs: number) => Check;
}

function longest(
  run: RunContext,
  steps: readonly StepFacts[],
  { limitMs, own, checkOf }: Longest,
): readonly Check[] {
  const groups = [...Map.groupBy(steps, ({ name }) => name)].map(([step, runs]) => ({
    step,
    runs,
    ownMs: own && ownLevels(run, step)[own[0]],
  }));
  const ofSteps = groups.flatMap(({ step, runs, ownMs }) => {
    if (ownMs === undefined) return [];
    const check = checkOf(runs, ownMs);
    return [{ ...check, name: `${check.name} ${own?.[1]} ${step}`, step }];
  });
  const rest = groups.filter(({ ownMs }) => ownMs === undefined);
  if (limitMs === undefined || (rest.length === 0 && groups.length > 0)) return ofSteps;
  const missedIn = rest.flatMap(({ step, runs }) =>
    checkOf(runs, limitMs).result === "Fail" ? [step] : [],
  );
  const restRuns = rest.flatMap(({ runs }) => runs);
  return [located(checkOf(restRuns, limitMs), missedIn), ...ofSteps];
}

/**
 * All repetitions of a step together. A step without a block fails only if it was longer than the limit; a shorter one
 * is NotMeasured.
 */
function progressDuring(run: RunContext, step: string, runs: readonly StepFacts[]): Check {
  const limitMs = ownLevels(run, step).noProgress ?? run.spec.slo.noProgress;
  const counts = runs.map((one) =>
    countBlocks(run.seen, { fromMs: one.startedAtMs + SEEN_LATE_MS, toMs: one.endedAtMs }),
  );
  const idle = runs.filter((_, position) => counts[position] === 0);
  const isLate = idle.some(({ startedAtMs, endedAtMs }) => endedAtMs - startedAtMs >= limitMs);
  const fewest = Math.min(...counts);
  return {
    name: `Progress during ${step}`,
    result: idle.length === 0 ? "Pass" : isLate ? "Fail" : "NotMeasured",
    observed: fewest === 1 ? "1 block" : `${fewest} blocks`,
    limit: "1 block or more",
    samples: runs.length,
    step,
  };
}

function progressChecks(run: RunContext): readonly Check[] {
  const live = run.seen.steps.filter(({ prediction }) => prediction === "SafeAndLive");
  const byName = Map.groupBy(live, ({ name }) => name);
  return [...byName].map(([step, runs]) => progressDuring(run, step, runs));
}

/** The chain must resume after faults that may halt it. */
function resumed(run: RunContext): readonly Check[] {
  const { seen, spec } = run;
  const halting = seen.steps.filter(({ prediction }) => prediction === "SafeMayHalt");
  if (halting.length === 0) return [];
  const checkOf: Longest["checkOf"] = (steps, limitMs) => {
    const waits = steps.map(
      (step) => (resumedAtMs(seen, step) ?? Number.POSITIVE_INFINITY) - step.endedAtMs,
    );
    return within("Recovery", Math.max(...waits), limitMs, waits.length);
  };
  return longest(run, halting, { limitMs: spec.recovery.within, checkOf });
}

function catchUp({ seen, spec }: RunContext, steps: readonly StepFacts[], limitMs: number): Check {
  const waits = steps.flatMap(({ backMs }) => Object.entries(backMs));
  const away = waits.filter(([, waitMs]) => waitMs === undefined).map(([name]) => name);
  const longestMs = Math.max(0, ...waits.map(([, waitMs]) => waitMs ?? 0));
  const check = within("CatchUp", longestMs, Math.min(limitMs, spec.recovery.within), waits.length);
  if (away.length === 0) return check;
  const { name, limit, samples } = check;
  const names = [...new Set(away)].join(", ");
  const observed = seen.isStopped ? "not waited for" : `${names} did not come back`;
  return { name, limit, samples, result: "Fail", observed };
}

/** Less is the noise of a local network. */
const NOTABLE_DELAY_MS = 10;

/**
 * Checks the longest view change. An open round that exceeds the limit counts as one. The delay of its step sets no
 * single lower bound, because validators wait for a silent leader, and not for one whose links have closed
 * (docs/concepts/consensus.md).
 */
function viewChange(steps: readonly StepFacts[], limitMs: number): Check {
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
    return { ...check, result: "NotMeasured", observed };
  }
  if (oneWayMs < NOTABLE_DELAY_MS) return check;
  const [one, three] = [oneWayMs, 3 * oneWayMs].map(formatDuration);
  const note = `if all links have the measured delay, replacing a killed leader takes at least ${one}, and a silent leader ${three}`;
  return noted(check, note);
}

export function serviceChecks(seen: Observations, spec: ExperimentSpec): readonly Check[] {
  const samples = new Samples(seen, spec);
  const run = { seen, spec, samples };
  const judge = new StepJudge(samples, spec);
  return [
    ...progressChecks(run),
    ...samples.stretches.flatMap((stretch) => judge.judge(stretch)),
    ...noProgress(run),
    ...resumed(run),
    ...longest(run, seen.steps, {
      limitMs: spec.slo.catchUp,
      own: ["catchUp", "after"],
      checkOf: (steps, limitMs) => catchUp(run, steps, limitMs),
    }),
    ...longest(run, seen.steps, {
      limitMs: spec.slo.viewChange,
      own: ["viewChange", "during"],
      checkOf: viewChange,
    }),
    ...PERCENTILES.flatMap((level) => ofWholeRun(run, level)),
    ...throughputOfWholeRun(run),
  ];
}
