// The values of single runs, and the figures that follow from them: medians, and ratios to CometBFT. Pure.

import type { Samples } from "../benchmark.ts";
import { exactly, type Figure, figure, type Target, timed } from "../figure.ts";
import type { Contender } from "./chain.ts";
import { median } from "./median.ts";
import { total } from "./total.ts";
import type { Quantity, Targets, Trial } from "./trial.ts";

export const sampleKey = (name: string, validators: number, program: Contender["name"]): string =>
  `${name}/${validators}/${program}`;

/** The name of a sample that is 1 if a run of this trial ended with its values, and 0 if it failed. */
export const completionOf = (trial: Trial): string => `${trial.name}.complete`;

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

function quantityFigures(quantity: Quantity, validators: number, runs: Runs): readonly Figure[] {
  const { what, unit, ratio } = quantity;
  const target = targetAt(quantity.target, validators);
  const ours =
    quantity.isFailureCount === true && runs.ours.length > 0
      ? figure(what, Math.max(...runs.ours), target, unit)
      : timed(what, median(runs.ours), target, unit);
  if (runs.cometbft.length === 0) return [ours];
  const theirs = median(runs.cometbft);
  const both = { ...ours, value: `${ours.value} (CometBFT: ${figure(what, theirs).value})` };
  if (ratio === undefined) return [both];
  return [both, timed(ratio.what, median(runs.ours) / theirs, targetAt(ratio.target, validators))];
}

/** The figures of one trial at one size. The last one counts the runs of both programs. */
export function figuresOf(trial: Trial, validators: number, samples: Samples): readonly Figure[] {
  const runsOf = (name: string): Runs => ({
    ours: samples[sampleKey(name, validators, "ours")] ?? [],
    cometbft: samples[sampleKey(name, validators, "cometbft")] ?? [],
  });
  const completions = Object.values(runsOf(completionOf(trial))).flat();
  return [
    ...Object.entries(trial.quantities).flatMap(([name, quantity]) =>
      quantityFigures(quantity, validators, runsOf(name)),
    ),
    figure(`complete ${trial.name} runs`, total(completions), exactly(completions.length)),
  ].map((one) => ({ ...one, name: `${validators} validators: ${one.name}` }));
}
