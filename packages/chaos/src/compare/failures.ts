// Compares the verdicts of the runs. A crash or a violation of safety is never noise, but a missed limit can be. Pure.

import { firstFew } from "../verdict/first-few.ts";
import { limitDifferences } from "./differences.ts";
import { failsMoreOften, type Result } from "./method.ts";
import { type Run, type Runs, SIDES, type Side } from "./run.ts";

const DEFECTS: ReadonlySet<string> = new Set([
  "NoFork",
  "NoDoubleSign",
  "MonotonicHeight",
  "EqualStateRoot",
  "CoinsConserved",
  "OneWinner",
  "InvalidRefused",
  "NoCrash",
]);

const failedIn = ({ checks }: Run): readonly string[] =>
  checks.filter(({ result }) => result === "Fail").map(({ name }) => name);

const timesFailed = (runs: readonly Run[], check: string): number =>
  runs.filter((run) => failedIn(run).includes(check)).length;

/** The checks for crashes and safety that only the candidate has failed. */
export const newDefectsOf = ({ baseline, candidate }: Runs): readonly string[] =>
  [...DEFECTS].filter(
    (check) => timesFailed(candidate, check) > 0 && timesFailed(baseline, check) === 0,
  );

const countOf = (runs: readonly Run[], outcome: Run["outcome"]): number =>
  runs.filter((run) => run.outcome === outcome).length;

export interface ComparedFailures {
  readonly result: Result;
  readonly reason: string;
}

/** How many runs of each build did something, as a sentence. */
const tally = (runs: Runs, what: string, count: (side: Side) => number): string =>
  `${count("candidate")} of ${runs.candidate.length} runs of the candidate ${what}, and ${count("baseline")} of ${runs.baseline.length} of the baseline`;

/** A stricter limit must not count against a build. */
function hasOneLimit(all: readonly Run[], check: string): boolean {
  const started = all.filter(({ periods }) => periods.length > 0);
  const limits = started.map(({ checks }) => checks.find(({ name }) => name === check)?.limit);
  return new Set(limits).size <= 1;
}

export function compareFailures(runs: Runs): ComparedFailures {
  const all = SIDES.flatMap((side) => runs[side]);
  const hasSameLimits = limitDifferences(runs).length === 0;
  // A check that every run of both builds fails must not hide one that only the candidate fails.
  const telling = [...new Set(all.flatMap(failedIn))].filter(
    (check) => timesFailed(all, check) < all.length && (hasSameLimits || hasOneLimit(all, check)),
  );
  const failing = (checks: readonly string[]) => (side: Side) =>
    runs[side].filter((run) => failedIn(run).some((check) => checks.includes(check))).length;
  const because = (result: Result, checks: readonly string[]): ComparedFailures => ({
    result,
    reason: tally(runs, `failed ${firstFew(checks)}`, failing(checks)),
  });
  const defects = newDefectsOf(runs);
  if (defects.length > 0 && runs.baseline.length > 0) return because("Worse", defects);
  const baseline = { failed: failing(telling)("baseline"), runs: runs.baseline.length };
  const candidate = { failed: failing(telling)("candidate"), runs: runs.candidate.length };
  const failsAlone =
    candidate.failed === candidate.runs && countOf(runs.baseline, "Passed") === baseline.runs;
  const oftener = telling.filter(
    (check) =>
      timesFailed(runs.candidate, check) * baseline.runs >
      timesFailed(runs.baseline, check) * candidate.runs,
  );
  if (oftener.length > 0 || candidate.failed * baseline.runs > baseline.failed * candidate.runs) {
    const isProved = failsAlone || failsMoreOften(baseline, candidate);
    return because(isProved ? "Worse" : "TooNoisy", oftener.length > 0 ? oftener : telling);
  }
  const inconclusive = (side: Side): number => countOf(runs[side], "Inconclusive");
  if (inconclusive("candidate") * baseline.runs > inconclusive("baseline") * candidate.runs)
    return { result: "TooNoisy", reason: tally(runs, "were Inconclusive", inconclusive) };
  return {
    result: "NotWorse",
    reason: tally(runs, "passed", (side) => countOf(runs[side], "Passed")),
  };
}
