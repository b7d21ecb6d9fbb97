// Checks of the alerts that an experiment names. Only an alert that began after the first fault proves anything, and
// the absence of one counts only if Prometheus was seen to evaluate its rule throughout. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import type { Alerts } from "../plan/alerts.ts";
import { someOf } from "../plan/describe.ts";
import type { ExperimentSpec } from "../plan/experiment.ts";
import type { Check } from "./check.ts";
import type { AlertFacts, AlertSpan, Observations, StepFacts } from "./observations.ts";
import { stepLabel } from "./summary.ts";

interface AlertContext extends AlertFacts {
  readonly alerts: Alerts;
  readonly armedAtMs: number;
  readonly steps: readonly StepFacts[];
  /** When the faults of the last step ended. */
  readonly lastStepMs: number;
}

type Finding = Pick<Check, "result" | "observed" | "note">;

/** Undefined if no step was completed. */
function contextOf(
  alerts: Alerts,
  facts: AlertFacts | undefined,
  steps: readonly StepFacts[],
): AlertContext | undefined {
  const lastStepMs = steps.at(-1)?.endedAtMs;
  if (facts?.armedAtMs === undefined || lastStepMs === undefined) return undefined;
  return { ...facts, armedAtMs: facts.armedAtMs, alerts, steps, lastStepMs };
}

const firingOf = (name: string, { spans }: AlertContext): readonly AlertSpan[] =>
  spans.filter((span) => span.name === name && span.state === "Firing");

/** The firing spans that reach past the first fault: those that it may have caused, and one that it cannot have. */
function historyOf(name: string, context: AlertContext) {
  const { spans, armedAtMs } = context;
  const atFault = spans.find(
    (span) =>
      span.name === name && span.fromMs <= armedAtMs && (span.toMs > armedAtMs || !span.hasEnded),
  );
  const firing = firingOf(name, context);
  // A pending alert would have fired without the fault.
  const old = firing.find((span) => span === atFault || span.fromMs === atFault?.toMs);
  const fresh = firing.find((span) => span.fromMs > armedAtMs && span !== old);
  const wasAlready = atFault?.state === "Firing" ? "firing" : "pending";
  return { old, fresh, already: unmeasured(`already ${wasAlready} before the first fault`) };
}

const unmeasured = (observed: string): Finding => ({ result: "NotMeasured", observed });

/** Why the alert's history is not known, if it is not. With `untilMs`, it must be known until then. */
function doubtOf(name: string, context: AlertContext, untilMs?: number): Finding | undefined {
  const { gaps, armedAtMs, lastStepMs, endedAtMs } = context;
  const rules = context.rules.filter((rule) => rule.name === name);
  // An alert keeps its state for an interval, so a shorter gap hides nothing.
  const intervalMs = rules.length === 0 ? 0 : Math.min(...rules.map((rule) => rule.intervalMs));
  const gap = gaps.find(({ fromMs, toMs }) => toMs > armedAtMs && toMs - fromMs >= intervalMs);
  if (gap !== undefined)
    return unmeasured(`unknown for ${formatDuration(gap.toMs - gap.fromMs)} (${gap.reason})`);
  if (rules.length === 0) return unmeasured("its rule was removed during the run");
  const broken = rules.find(({ error }) => error !== "");
  if (broken !== undefined) return unmeasured(`its rule fails (${broken.error})`);
  if (untilMs === undefined) return undefined;
  if (endedAtMs < untilMs) return unmeasured("not waited for");
  const stale = rules.find(({ evaluatedAtMs }) => evaluatedAtMs < lastStepMs);
  if (stale === undefined) return undefined;
  const interval = formatDuration(stale.intervalMs);
  return unmeasured(`not evaluated since the last step (its interval is ${interval})`);
}

/** Relates the time to the step that began last before it. */
function firedText({ fromMs, members }: AlertSpan, { steps, lastStepMs }: AlertContext): string {
  const startOf = (step: StepFacts): number => step.injectedFromMs ?? step.startedAtMs;
  const step = steps.findLast((one) => startOf(one) <= fromMs);
  const whom = members.length === 0 ? "" : ` for ${someOf(members, 3)}`;
  if (step === undefined) return `fired at the first fault${whom}`;
  if (fromMs > lastStepMs)
    return `fired ${formatDuration(fromMs - lastStepMs)} after the last step${whom}`;
  const when =
    fromMs > step.endedAtMs
      ? `${formatDuration(fromMs - step.endedAtMs)} after`
      : `${formatDuration(fromMs - startOf(step))} into`;
  return `fired ${when} step ${stepLabel(step, steps)}${whom}`;
}

/** Explains an alert that came close to firing. */
function pendingNote(name: string, { spans, rules, armedAtMs }: AlertContext): Pick<Check, "note"> {
  const pending = spans.filter(
    (span) => span.name === name && span.state === "Pending" && span.toMs > armedAtMs,
  );
  // Several rules may have the name.
  const forMs = Math.min(...rules.filter((rule) => rule.name === name).map((rule) => rule.forMs));
  if (pending.length === 0 || forMs === Infinity) return {};
  const longestMs = Math.max(...pending.map(({ fromMs, toMs }) => toMs - fromMs));
  return {
    note: `pending for up to ${formatDuration(longestMs)}; its rule needs ${formatDuration(forMs)}`,
  };
}

const fireByMs = ({ lastStepMs, alerts }: AlertContext): number => lastStepMs + alerts.fireWithin;

/** @param hadAllFaults every planned fault ran and had its effect. Otherwise a missing alert is not to blame. */
function fires(name: string, context: AlertContext, hadAllFaults: boolean): Finding {
  const { old, fresh, already } = historyOf(name, context);
  if (old !== undefined) return already;
  if (fresh !== undefined && fresh.fromMs <= fireByMs(context))
    return { result: "Pass", observed: firedText(fresh, context) };
  const observed = fresh === undefined ? "did not fire" : firedText(fresh, context);
  const result = hadAllFaults ? "Fail" : "NotMeasured";
  const failure: Finding = { result, observed, ...pendingNote(name, context) };
  return doubtOf(name, context, fireByMs(context)) ?? failure;
}

function staysSilent(name: string, context: AlertContext): Finding {
  const { old, fresh, already } = historyOf(name, context);
  if (fresh !== undefined) return { result: "Fail", observed: firedText(fresh, context) };
  if (old !== undefined) return already;
  const silence: Finding = { result: "Pass", observed: "silent", ...pendingNote(name, context) };
  return doubtOf(name, context, fireByMs(context)) ?? silence;
}

/** From when the alert's time to clear counts, and its last span; undefined if the faults did not make it fire. */
function clearingOf(name: string, context: AlertContext) {
  const { old, fresh } = historyOf(name, context);
  if (old !== undefined || fresh === undefined) return undefined;
  const sinceMs = Math.max(context.lastStepMs, fresh.fromMs);
  return { sinceMs, last: firingOf(name, context).at(-1) ?? fresh };
}

function clears(name: string, context: AlertContext, limitMs: number): Finding {
  const clearing = clearingOf(name, context);
  if (clearing === undefined) return unmeasured("no new firing");
  const { sinceMs, last } = clearing;
  const tookMs = Math.max(0, last.toMs - sinceMs);
  const observed = `${last.hasEnded ? "cleared" : "still firing"} after ${formatDuration(tookMs)}`;
  const isInTime = last.hasEnded && tookMs <= limitMs;
  // An alert that has stopped needs no later evaluation to show that.
  const doubt = doubtOf(name, context, last.hasEnded ? undefined : sinceMs + limitMs);
  return doubt ?? { result: isInTime ? "Pass" : "Fail", observed };
}

/** Whether watching for longer could change a check. */
export function isAwaitingAlerts(
  alerts: Alerts,
  facts: AlertFacts,
  steps: readonly StepFacts[],
): boolean {
  const context = contextOf(alerts, facts, steps);
  if (context === undefined) return false;
  const { firing, silent, clearWithin } = alerts;
  const isDue = (name: string): boolean => {
    const { old, fresh } = historyOf(name, context);
    return (old ?? fresh) === undefined;
  };
  if (facts.endedAtMs <= fireByMs(context) && [...firing, ...silent].some(isDue)) return true;
  if (clearWithin === undefined) return false;
  return firing.some((name) => {
    const clearing = clearingOf(name, context);
    if (clearing === undefined || clearing.last.hasEnded) return false;
    return facts.endedAtMs <= Math.min(clearing.sinceMs, fireByMs(context)) + clearWithin;
  });
}

export function alertChecks(seen: Observations, { alerts }: ExperimentSpec): readonly Check[] {
  if (alerts === undefined) return [];
  const context = contextOf(alerts, seen.alerts, seen.steps);
  const check = (name: string, limit: string, find: (known: AlertContext) => Finding): Check =>
    context === undefined
      ? { name, ...unmeasured("nothing"), limit, samples: 0 }
      : { name, ...find(context), limit, samples: 1 };
  const { firing, silent, fireWithin, clearWithin } = alerts;
  const hadAllFaults =
    seen.cutShort === undefined &&
    seen.steps.every(({ injections }) => injections.every(({ hasBitten }) => hasBitten));
  const fireBy = `${formatDuration(fireWithin)} after the last step`;
  const cleared = (name: string, limitMs: number): Check =>
    check(`AlertClears ${name}`, formatDuration(limitMs), (known) => clears(name, known, limitMs));
  return [
    ...firing.flatMap((name) => [
      check(`AlertFires ${name}`, `up to ${fireBy}`, (known) => fires(name, known, hadAllFaults)),
      ...(clearWithin === undefined ? [] : [cleared(name, clearWithin)]),
    ]),
    ...silent.map((name) =>
      check(`AlertSilent ${name}`, "no firing", (known) => staysSilent(name, known)),
    ),
  ];
}
