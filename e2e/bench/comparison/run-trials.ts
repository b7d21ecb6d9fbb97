// Runs trials: for each size the programs in turn, again and again, so that a machine that is slower for a while is
// slower for both. A run that fails is reported and left out; the others go on.

import { reasonOf } from "../../tools/coded-error.ts";
import type { Progress } from "../../tools/progress.ts";
import type { Capacities } from "./capacities.ts";
import type { Contender } from "./chain.ts";
import { busyCores, type Conditions } from "./machine.ts";
import type { Result } from "./results.ts";
import type { Trial, Values } from "./trial.ts";

export interface Extent {
  /** Instead of the trial's own. */
  readonly validators: readonly number[] | undefined;
  readonly seconds: number;
  readonly txPerSec: number | undefined;
  readonly repeats: number;
}

interface Entry {
  readonly trial: Trial;
  /** Ours first. */
  readonly contenders: readonly Contender[];
}

export interface Plan extends Extent {
  readonly entries: readonly Entry[];
  readonly capacities: Capacities;
  readonly conditions: Conditions;
  readonly progress: Progress;
}

interface Run {
  readonly trial: Trial;
  readonly validators: number;
  readonly contender: Contender;
  readonly repeat: number;
}

const stepOf = ({ trial, validators, contender, repeat }: Run): string =>
  `${trial.name}, ${validators} validators, ${contender.name}, run ${repeat + 1}`;

/** Start, settling and end of a network besides the measured time. */
const secondsOf = ({ validators }: Run, seconds: number): number => seconds + 12 + validators;

function runsOf(entries: readonly Entry[], extent: Extent): readonly Run[] {
  const repeats = Array.from({ length: extent.repeats }, (_, repeat) => repeat);
  return entries.flatMap(({ trial, contenders }) =>
    (extent.validators ?? trial.validators).flatMap((validators) =>
      repeats.flatMap((repeat) =>
        contenders.map((contender) => ({ trial, validators, contender, repeat })),
      ),
    ),
  );
}

interface Sample {
  readonly run: Run;
  readonly values: Values;
  readonly failure: string | undefined;
  readonly busyCores: number;
}

function allFinite(values: Values): Values {
  const missing = Object.keys(values).filter((name) => !Number.isFinite(values[name]));
  if (missing.length > 0)
    throw new Error(`too little became final to measure ${missing.join(", ")}`);
  return values;
}

async function measured(run: Run, plan: Plan): Promise<Sample> {
  const busy = await busyCores();
  const { trial, contender, validators, repeat } = run;
  const { progress, seconds, txPerSec, capacities } = plan;
  const values = await progress
    .step("bench", stepOf(run), () =>
      trial.measure({ contender, validators, repeat, seconds, txPerSec, capacities }),
    )
    .then(allFinite)
    .catch(reasonOf);
  if (typeof values !== "string") {
    const reported = Object.entries(values).map(([name, value]) => `${name} ${value.toFixed(1)}`);
    progress.log("bench", reported.join(", "));
    return { run, values, failure: undefined, busyCores: busy };
  }
  progress.log("bench", values);
  return {
    run,
    values: {},
    failure: `${trial.name}, ${contender.name}: ${values}`,
    busyCores: busy,
  };
}

function resultsOf(samples: readonly Sample[], seconds: number, conditions: Conditions): Result[] {
  const groups = Map.groupBy(samples, ({ run }) => `${run.trial.name} ${run.validators}`);
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const { trial, validators } = first.run;
    return Object.keys(trial.figures).map((figure) => {
      const valuesOf = (name: Contender["name"]): readonly number[] =>
        group
          .filter(({ run }) => run.contender.name === name)
          .flatMap(({ values }) => values[figure] ?? [])
          .map((value) => (Number.isInteger(value) ? value : Number(value.toPrecision(4))));
      return {
        figure,
        validators,
        ours: valuesOf("ours"),
        cometbft: valuesOf("cometbft"),
        failures: group.flatMap(({ failure }) => failure ?? []),
        busyCores: Number(Math.max(...group.map((sample) => sample.busyCores)).toFixed(2)),
        seconds,
        conditions,
      };
    });
  });
}

export async function runTrials(plan: Plan): Promise<readonly Result[]> {
  const { entries, conditions, progress, seconds } = plan;
  const runs = runsOf(entries, plan);
  progress.follow(
    Object.fromEntries(runs.map((run) => [`bench: ${stepOf(run)}`, secondsOf(run, seconds)])),
  );
  const samples: Sample[] = [];
  for (const run of runs) samples.push(await measured(run, plan));
  return resultsOf(samples, seconds, conditions);
}
