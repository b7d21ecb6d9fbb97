// The verdict of a comparison, and the object of comparison.json. One worse figure makes it Worse. NotWorse needs
// evidence for every figure, and at least one figure of speed. Anything else is TooNoisy. Pure.

import type { Tested } from "../plan/tested.ts";
import { buildsOf, doubtsOf, limitDifferences, setupDifferences } from "./differences.ts";
import { type ComparedFailures, compareFailures } from "./failures.ts";
import { compareFigures, type FigureComparison, hasSpeedFigure, usablePairsOf } from "./figures.ts";
import { MIN_PAIRS, type Result } from "./method.ts";
import { type Run, type Runs, SIDES, type Side } from "./run.ts";
import { figureReason } from "./wording.ts";

export interface ComparisonOptions {
  readonly name: string;
  readonly startedAt: string;
  readonly tolerancePercent: number;
  /** The command that repeats the runs; absent for stored reports. */
  readonly replay?: string;
  /** Somebody chose the moment of the stop, perhaps after a look at the figures, so they prove nothing. */
  readonly isStopped?: boolean;
  readonly warnings?: readonly string[];
}

interface ComparedBuild {
  /** Its version, commit and image. */
  readonly build: string;
  /** Of its first run that started. */
  readonly tested: Tested | null;
  readonly runs: readonly Pick<Run, "startedAt" | "outcome" | "reasons" | "page">[];
}

export interface Comparison
  extends Omit<ComparisonOptions, "isStopped" | "warnings">,
    FigureComparison,
    Readonly<Record<Side, ComparedBuild>> {
  readonly verdict: Result;
  /** Why the verdict is not NotWorse. */
  readonly reasons: readonly string[];
  readonly warnings: readonly string[];
  /** The pairs whose figures count. */
  readonly pairs: number;
  readonly failures: ComparedFailures;
}

const buildOf = (runs: readonly Run[]): ComparedBuild => ({
  build: buildsOf(runs).join(" and ") || "unknown, because no run has a report",
  tested: runs.find(({ tested }) => tested !== undefined)?.tested ?? null,
  runs: runs.map(({ startedAt, outcome, reasons, page }) => ({
    startedAt,
    outcome,
    reasons,
    page,
  })),
});

/** Why no figure can be decided, if none can. */
function whyNoEvidence(runs: Runs, hasSpeed: boolean): string | undefined {
  const pairs = usablePairsOf(runs).length;
  const all = SIDES.flatMap((side) => runs[side]);
  const unusable = all.find(({ outcome, tested }) => outcome === "Inconclusive" || !tested);
  const cause =
    unusable === undefined ? "" : `. A run was ${unusable.outcome}: ${unusable.reasons[0]}`;
  if (pairs < MIN_PAIRS)
    return `the figures need at least ${MIN_PAIRS} pairs of conclusive runs, and have ${pairs}${cause}`;
  if (hasSpeed) return undefined;
  return `no figure of speed has enough samples${cause || ". Lengthen the steps, or raise the load"}`;
}

export function comparisonOf(runs: Runs, options: ComparisonOptions): Comparison {
  const { isStopped = false, warnings = [], ...named } = options;
  const unproved = <Part extends { readonly result: Result }>(part: Part): Part =>
    isStopped ? { ...part, result: "TooNoisy" } : part;
  const measured = compareFigures(runs, options.tolerancePercent);
  const [failures, figures] = [unproved(compareFailures(runs)), measured.figures.map(unproved)];
  const reasonsFor = (result: Result, shown = figures): readonly string[] => [
    ...(failures.result === result ? [failures.reason] : []),
    ...shown.filter((figure) => figure.result === result).map(figureReason),
  ];
  const noEvidence = whyNoEvidence(runs, hasSpeedFigure(figures));
  const worse = reasonsFor("Worse");
  const noisy =
    noEvidence === undefined ? reasonsFor("TooNoisy") : [...reasonsFor("TooNoisy", []), noEvidence];
  const open = isStopped ? ["the comparison was interrupted"] : noisy;
  return {
    ...named,
    verdict: worse.length > 0 ? "Worse" : open.length > 0 ? "TooNoisy" : "NotWorse",
    reasons: worse.length > 0 ? worse : open,
    warnings: [
      ...warnings,
      ...setupDifferences(runs),
      ...limitDifferences(runs),
      ...doubtsOf(runs),
    ],
    pairs: usablePairsOf(runs).length,
    baseline: buildOf(runs.baseline),
    candidate: buildOf(runs.candidate),
    failures,
    figures,
    notCompared: measured.notCompared,
  };
}
