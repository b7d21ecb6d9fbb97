// The values of single runs, and the figures that follow from them: medians, and ratios within pairs of runs. Pure.

import type { Samples } from "../benchmark.ts";
import { exactly, type Figure, figure, type Target, timed } from "../figure.ts";
import type { Contender } from "./chain.ts";
import { curveFiguresOf } from "./curve-figures.ts";
import { median } from "./median.ts";
import type { Point } from "./point.ts";
import { total } from "./total.ts";
import type { Quantity, Targets, Trial } from "./trial.ts";

export const sampleKey = (name: string, validators: number, program: Contender["name"]): string =>
  `${name}/${validators}/${program}`;

/** The name of a sample that is 1 if a run of this trial ended with its values, and 0 if it failed. */
export const completionOf = (trial: Trial): string => `${trial.name}.complete`;

/** The programs in the order of their runs in a pair. It alternates, so that a machine's drift favours neither. */
export const orderIn = <T>(pair: number, programs: readonly T[]): readonly T[] =>
  pair % 2 === 0 ? programs : programs.toReversed();

/** `later`, each list after that of `earlier`. */
export const appendSamples = (earlier: Samples, later: Samples): Samples =>
  Object.fromEntries(
    Object.entries(later).map(([key, values]) => [key, [...(earlier[key] ?? []), ...values]]),
  );

/** The samples as the rows of `--json`. */
export const resultsOf = (samples: Samples): readonly object[] =>
  Object.entries(samples).flatMap(([key, ours]) => {
    const [name = "", size, program] = key.split("/");
    const validators = Number(size);
    const cometbft = samples[sampleKey(name, validators, "cometbft")] ?? [];
    return program === "ours" ? { figure: name, validators, ours, cometbft } : [];
  });

const targetAt = (targets: Targets | undefined, validators: number): Target | undefined =>
  targets === undefined || "holds" in targets ? targets : targets[validators];

type Runs = Readonly<Record<Contender["name"], readonly number[]>>;

/** Our value divided by CometBFT's, for each pair of which both runs are complete. A failed run has no value. */
function ratiosOf(runs: Runs, completions: Runs): readonly number[] {
  const byPair = (program: keyof Runs): readonly (number | undefined)[] => {
    const values: (number | undefined)[] = [...runs[program]];
    for (const [pair, isComplete] of completions[program].entries())
      if (isComplete === 0) values.splice(pair, 0, undefined);
    return values;
  };
  const ours = byPair("ours");
  return byPair("cometbft").flatMap((theirs, pair) => {
    const own = ours[pair];
    return own === undefined || theirs === undefined ? [] : own / theirs;
  });
}

function medianWithRange(what: string, values: readonly number[], target?: Target): Figure {
  const middle = timed(what, median(values), target);
  if (values.length < 2) return middle;
  const ends = [Math.min(...values), Math.max(...values)].map((end) => figure(what, end).value);
  return { ...middle, value: `${middle.value} (${ends.join(" to ")})` };
}

function quantityFigures(
  quantity: Quantity,
  validators: number,
  runs: Runs,
  completions: Runs,
): readonly Figure[] {
  const { what, unit, ratio } = quantity;
  const target = targetAt(quantity.target, validators);
  const ours =
    quantity.isFailureCount === true && runs.ours.length > 0
      ? figure(what, Math.max(...runs.ours), target, unit)
      : timed(what, median(runs.ours), target, unit);
  if (runs.cometbft.length === 0) return [ours];
  const theirs = median(runs.cometbft);
  if (quantity.theirs !== undefined)
    return [
      ours,
      timed(quantity.theirs.what, theirs, targetAt(quantity.theirs.target, validators)),
    ];
  const both = { ...ours, value: `${ours.value} (CometBFT: ${figure(what, theirs).value})` };
  if (ratio === undefined) return [both];
  const ratios = ratiosOf(runs, completions);
  return [both, medianWithRange(ratio.what, ratios, targetAt(ratio.target, validators))];
}

/** The figures of one trial at one size. The last one counts the runs of both programs. */
export function figuresOf(
  trial: Trial,
  validators: number,
  samples: Samples,
  points: readonly Point[] = [],
): readonly Figure[] {
  const runsOf = (name: string): Runs => ({
    ours: samples[sampleKey(name, validators, "ours")] ?? [],
    cometbft: samples[sampleKey(name, validators, "cometbft")] ?? [],
  });
  const completions = runsOf(completionOf(trial));
  const all = Object.values(completions).flat();
  return [
    ...Object.entries(trial.quantities).flatMap(([name, quantity]) =>
      quantityFigures(quantity, validators, runsOf(name), completions),
    ),
    ...(trial.sweeps === undefined
      ? []
      : curveFiguresOf(
          validators,
          points.filter((point) => point.validators === validators),
        )),
    figure(`complete ${trial.name} runs`, total(all), exactly(all.length)),
  ].map((one) => ({ ...one, name: `${validators} validators: ${one.name}` }));
}
