// Divides a run's waits, for blocks and for payments, among its periods. A wait counts once, and with its whole
// length. It belongs to the period in which its middle lies, but never to a time after the first step that it touches.
// So a slow step keeps the waits that end after it, and takes those that it delayed from the baseline. Pure.

import { absenceOf, type ExperimentSpec, type Fault, type Step } from "../plan/experiment.ts";
import type { Observations, StepFacts } from "./observations.ts";
import { fateOf } from "./payments.ts";
import { periodName } from "./period.ts";
import { allowedHalts, blockTimes, lengthOutside, type Span } from "./timeline.ts";

export interface Wait extends Span {
  /** The time that decides its period. */
  readonly atMs: number;
  /** It never ended, and counts until the end of the run. Such a payment belongs to the period in which it was due. */
  readonly isOpen?: true;
}

/** One repetition of a period. It includes its end, and not its start. */
export interface Part extends Span {
  readonly mayHalt: boolean;
}

export interface Stretch {
  readonly name: string;
  /** Undefined for the baseline. */
  readonly step?: Step;
  readonly stage?: string;
  readonly parts: readonly Part[];
}

/** The lengths of the waits in some parts, in ms. */
export interface Lengths {
  /** Between the times at which the chain was seen to grow. */
  readonly gaps: readonly number[];
  readonly blocks: readonly number[];
  readonly payments: readonly number[];
  /** How many of the payments never became final. */
  readonly open: number;
  /** How many of the waits for a block never ended. */
  readonly openBlocks: number;
  /** The payments that became final in the parts, whenever they were due. */
  readonly final: number;
  readonly durationMs: number;
}

/** The position of the first item for which `isLater` holds. It must hold for all items after that one. */
function firstLater<Item>(items: readonly Item[], isLater: (item: Item) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isLater(items[middle] as Item)) high = middle;
    else low = middle + 1;
  }
  return low;
}

const inside = <Item extends { readonly atMs: number }>(items: readonly Item[], span: Span) =>
  items.slice(
    firstLater(items, ({ atMs }) => atMs > span.fromMs),
    firstLater(items, ({ atMs }) => atMs > span.toMs),
  );

const inOrder = <Item extends { readonly atMs: number }>(items: readonly Item[]): readonly Item[] =>
  items.toSorted((a, b) => a.atMs - b.atMs);

const beginsSlowly = (fault: Fault): boolean =>
  absenceOf(fault) === "PodDelete" || absenceOf(fault) === "Crash";

/** If a fault takes effect late, the time before that would dilute the step. Otherwise the injection belongs to it. */
function startOf({ injectedFromMs, startedAtMs }: StepFacts, { faults }: Step): number {
  const isLate =
    faults.some(({ via }) => via !== undefined) || (faults.length > 1 && faults.some(beginsSlowly));
  return isLate ? startedAtMs : (injectedFromMs ?? startedAtMs);
}

function stretchesOfStep(step: Step, runs: readonly StepFacts[]): readonly Stretch[] {
  const parts = runs.flatMap((run) => {
    const stages = run.stages?.length ? run.stages : [undefined];
    return stages.map((stage, position) => ({
      stage: stage?.name,
      fromMs: position === 0 || stage === undefined ? startOf(run, step) : stage.startedAtMs,
      toMs: stages[position + 1]?.startedAtMs ?? run.endedAtMs,
      mayHalt: run.prediction === "SafeMayHalt",
    }));
  });
  return [...Map.groupBy(parts, ({ stage }) => stage)].map(([stage, ofStage]) => ({
    name: periodName(step.name, stage),
    step,
    ...(stage === undefined ? {} : { stage }),
    parts: ofStage,
  }));
}

/** It begins with the load, and so leaves out the making of its coins. */
function baselineOf({ load, head, steps: [first], endedAtMs }: Observations, spec: ExperimentSpec) {
  const fromMs = load?.payments[0]?.dueAtMs ?? head[0]?.atMs ?? 0;
  const toMs =
    first?.injectedFromMs ?? first?.startedAtMs ?? Math.min(endedAtMs, fromMs + spec.baseline);
  return { name: "baseline", parts: [{ fromMs, toMs: Math.max(fromMs, toMs), mayHalt: false }] };
}

export class Samples {
  readonly baseline: Stretch;
  /** The steps that were run, or their stages, in order. */
  readonly stretches: readonly Stretch[];
  readonly halts: readonly Span[];
  readonly gaps: readonly Wait[];
  readonly blocks: readonly Wait[];
  readonly payments: readonly Wait[];
  /** Payments may be in unread blocks, and could move a figure either way. */
  readonly hasUnknown: boolean;
  readonly #finals: readonly { readonly atMs: number }[];

  constructor(seen: Observations, spec: ExperimentSpec) {
    const { steps, load, head, endedAtMs } = seen;
    const runs = Map.groupBy(steps, ({ name }) => name);
    this.baseline = baselineOf(seen, spec);
    this.stretches = spec.steps.flatMap((step) => stretchesOfStep(step, runs.get(step.name) ?? []));
    this.halts = allowedHalts(seen, spec.recovery.within);
    const waitOf = (fromMs: number, toMs: number): Wait => {
      const step = steps[firstLater(steps, (one) => one.endedAtMs > fromMs)];
      return { fromMs, toMs, atMs: Math.min((fromMs + toMs) / 2, step?.endedAtMs ?? toMs) };
    };
    const between = (times: readonly number[]): readonly Wait[] =>
      inOrder(
        times.map((fromMs, position): Wait => {
          const toMs = times[position + 1];
          return toMs === undefined
            ? { ...waitOf(fromMs, endedAtMs), isOpen: true }
            : waitOf(fromMs, toMs);
        }),
      );
    this.gaps = between(head.map(({ atMs }) => atMs));
    this.blocks = between([...blockTimes(seen).values()]);
    const { final = [], waiting = [], unknown = [] } = load === undefined ? {} : fateOf(seen, load);
    // Include pending payments, or a network that rejects most payments would look fast.
    this.payments = inOrder([
      ...final.map(({ dueAtMs, finalAtMs }) => waitOf(dueAtMs, finalAtMs)),
      ...waiting.map(
        ({ dueAtMs }): Wait => ({ fromMs: dueAtMs, toMs: endedAtMs, atMs: dueAtMs, isOpen: true }),
      ),
    ]);
    this.hasUnknown = unknown.length > 0;
    this.#finals = inOrder(final.map(({ finalAtMs }) => ({ atMs: finalAtMs })));
  }

  /** A halt that another step allows is subtracted. A part that may halt keeps its own. */
  lengthsIn(parts: readonly Part[]): Lengths {
    const lengths = (waits: readonly Wait[]): readonly number[] =>
      parts.flatMap((part) =>
        inside(waits, part).map((wait) => lengthOutside(wait, part.mayHalt ? [] : this.halts)),
      );
    const sum = (of: (part: Part) => number): number =>
      parts.reduce((total, part) => total + of(part), 0);
    const countOpen = (waits: readonly Wait[]): number =>
      sum((part) => inside(waits, part).filter(({ isOpen }) => isOpen).length);
    return {
      gaps: lengths(this.gaps),
      blocks: lengths(this.blocks),
      payments: lengths(this.payments),
      open: countOpen(this.payments),
      openBlocks: countOpen(this.blocks),
      final: sum((part) => inside(this.#finals, part).length),
      durationMs: sum(({ fromMs, toMs }) => toMs - fromMs),
    };
  }
}

/** The waits that belong to none of the spans, which must be in order and must not overlap. */
export const waitsOutside = (waits: readonly Wait[], spans: readonly Span[]): readonly Wait[] =>
  waits.filter(({ atMs }) => {
    const span = spans[firstLater(spans, ({ toMs }) => toMs >= atMs)];
    return span === undefined || atMs <= span.fromMs;
  });
