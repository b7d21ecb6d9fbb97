// Runs trials: for each size the sweeps, and then several pairs with one run of each program, so that a machine that is
// slower for a while is slower for both. A run that fails is counted, and the others go on. Each program is built when
// it is first needed.

import { reasonOf } from "../../../tools/programs/coded-error.ts";
import { Progress } from "../../../tools/programs/progress.ts";
import { compiledDaemon } from "../../harness/processes/compiled-daemon.ts";
import type { Measurement, Samples } from "../benchmark.ts";
import { Capacities } from "./capacities.ts";
import { type Application, type Contender } from "./chain.ts";
import { cometbft } from "./cometbft.ts";
import { programOf } from "./cometbft-program.ts";
import type { Point } from "./point.ts";
import {
  appendSamples,
  completionOf,
  figuresOf,
  orderIn,
  resultsOf,
  sampleKey,
} from "./samples.ts";
import { SETTINGS, type SettingName } from "./settings.ts";
import { timecoin } from "./timecoin.ts";
import type { Trial, TrialRun, Values } from "./trial.ts";

export const DEFAULT_SECONDS = 30;
const DEFAULT_REPEATS = 3;
/** Pairs of a trial that has time to spare. */
const MAX_REPEATS = 5;

/** The runs of each program that the figures of these trials need. */
export const repeatsOf = (trials: readonly Trial[]): number =>
  Math.max(...trials.map(({ repeats = DEFAULT_REPEATS }) => repeats));

export interface Extent {
  /** Instead of each trial's own sizes. */
  readonly validators?: readonly number[] | undefined;
  readonly seconds: number;
  /** Instead of the number that the trials need, and of those for which they have time. */
  readonly repeats?: number | undefined;
  /** Instead of the trial's own rate. */
  readonly txPerSec?: number | undefined;
}

export interface TrialRunnerOptions {
  /** Leaves CometBFT out. */
  readonly isOursAlone?: boolean;
  /** Runs of this build that count too. Their capacity is not measured again. */
  readonly earlier?: Samples;
  /** Their sweeps, which are not repeated. */
  readonly earlierPoints?: readonly Point[];
}

/** One trial at one size. */
type Row = Omit<TrialRun, "contender" | "pair"> & {
  readonly trial: Trial;
  readonly contenders: readonly Contender[];
  readonly repeats: number;
  /** For further pairs, counted from the start of the row. */
  readonly allowedMs: number;
};

/** What the runs of one call have found. */
interface Found {
  readonly samples: Record<string, number[]>;
  readonly failures: string[];
}

const stepOf = ({ trial, validators }: Row, { name }: Contender, repeat: number): string =>
  `${trial.name}, ${validators} validators, ${name}, run ${repeat + 1}`;

const sweepStepOf = ({ validators }: Row, setting: SettingName): string =>
  `sweep ${setting}, ${validators} validators`;

/** The seconds of each step, with the start, the settling and the end of a network. */
function planOf(row: Row): readonly (readonly [string, number])[] {
  const { trial, contenders, repeats, seconds, validators } = row;
  const runs = Array.from({ length: repeats }, (_, repeat) =>
    contenders.map((contender) => stepOf(row, contender, repeat)),
  ).flat();
  const steps = [...(trial.sweeps ?? []).map((setting) => sweepStepOf(row, setting)), ...runs];
  const each = Math.max(seconds + 12 + validators, row.allowedMs / 1_000 / steps.length);
  return steps.map((step) => [`bench: ${step}`, each]);
}

export class TrialRunner {
  readonly #options: TrialRunnerOptions;
  readonly #progress = new Progress();
  readonly #ours: Contender;
  readonly #peers = new Map<Application, Contender>();
  readonly #capacities: Capacities;

  constructor(options: TrialRunnerOptions = {}) {
    const { earlierPoints = [] } = options;
    this.#options = options;
    this.#ours = timecoin(compiledDaemon());
    this.#capacities = new Capacities({
      ours: this.#ours,
      knownPoints: (contender) =>
        earlierPoints.filter(({ setting }) => SETTINGS[setting].program === contender.name),
      log: (line) => this.#progress.log("bench", line),
    });
  }

  async run(trials: readonly Trial[], extent: Extent): Promise<Measurement> {
    const rows: Row[] = [];
    for (const trial of trials)
      rows.push(...(await this.#rowsOf(trial, extent, repeatsOf(trials))));
    this.#progress.follow(Object.fromEntries(rows.flatMap(planOf)));
    const found: Found = { samples: {}, failures: [] };
    const points: Point[] = [];
    for (const row of rows) {
      const endMs = performance.now() + row.allowedMs;
      points.push(...(await this.#sweep(row)));
      await this.#runPairs(row, endMs, found);
    }
    const { earlier = {} } = this.#options;
    const { failures } = found;
    const samples = appendSamples(earlier, found.samples);
    const all = { ...earlier, ...samples };
    const figures = rows.flatMap((row) => figuresOf(row.trial, row.validators, all, points));
    const results = resultsOf(samples).map((one) => ({
      ...one,
      failures,
      seconds: extent.seconds,
    }));
    const curves = points.length === 0 ? {} : { points };
    const tables = { results, ...curves };
    return { figures, samples, ...curves, tables, detail: failures.join("; ") };
  }

  async #rowsOf(trial: Trial, extent: Extent, needed: number): Promise<readonly Row[]> {
    const { seconds, txPerSec, repeats = needed } = extent;
    const contenders = await this.#contendersOf(trial);
    const shared = { trial, contenders, seconds, txPerSec, repeats };
    return (extent.validators ?? trial.validators).map((validators) => {
      const minutes = extent.repeats === undefined ? (trial.minutes?.[validators] ?? 0) : 0;
      return { ...shared, validators, allowedMs: 60_000 * minutes, capacities: this.#capacities };
    });
  }

  /** Returns the points of the row's curves. */
  async #sweep(row: Row): Promise<readonly Point[]> {
    const { trial, contenders, validators } = row;
    if (trial.sweeps === undefined) return [];
    for (const setting of trial.sweeps) {
      const contender = contenders.find(({ name }) => name === SETTINGS[setting].program);
      if (contender === undefined) continue;
      const sweep = () => this.#capacities.sweep({ ...row, contender }, setting);
      await this.#progress.step("bench", sweepStepOf(row, setting), sweep);
    }
    return contenders.flatMap((contender) => this.#capacities.pointsOf(contender, validators));
  }

  async #runPairs(row: Row, endMs: number, { samples, failures }: Found): Promise<void> {
    const { trial, contenders, validators } = row;
    const done = this.#options.earlier?.[sampleKey(completionOf(trial), validators, "ours")] ?? [];
    let longestMs = 0;
    const hasTime = (): boolean => performance.now() + longestMs < endMs;
    for (let repeat = 0; repeat < row.repeats || (repeat < MAX_REPEATS && hasTime()); repeat++) {
      const startMs = performance.now();
      for (const contender of orderIn(done.length + repeat, contenders)) {
        const values = await this.#measure(row, contender, repeat).catch(
          (error: unknown): Values => {
            failures.push(`${stepOf(row, contender, repeat)}: ${reasonOf(error)}`);
            this.#progress.log("bench", reasonOf(error));
            return { [completionOf(trial)]: 0 };
          },
        );
        for (const [name, value] of Object.entries(values)) {
          const key = sampleKey(name, validators, contender.name);
          samples[key] = [...(samples[key] ?? []), Number(value.toPrecision(5))];
        }
      }
      longestMs = Math.max(longestMs, performance.now() - startMs);
    }
  }

  async #contendersOf({ peer = "kvstore" }: Trial): Promise<readonly Contender[]> {
    if (this.#options.isOursAlone === true || peer === "none") return [this.#ours];
    const contender =
      this.#peers.get(peer) ?? cometbft(await programOf(peer, this.#progress), peer);
    this.#peers.set(peer, contender);
    return [this.#ours, contender];
  }

  async #measure(row: Row, contender: Contender, repeat: number): Promise<Values> {
    const measure = () => row.trial.measure({ ...row, contender, pair: repeat });
    const values = await this.#progress.step("bench", stepOf(row, contender, repeat), measure);
    const missing = Object.keys(values).filter((name) => !Number.isFinite(values[name]));
    if (missing.length > 0) {
      throw new Error(`too little became final to measure ${missing.join(", ")}`);
    }
    const reported = Object.entries(values).map(([name, value]) => `${name} ${value.toFixed(1)}`);
    this.#progress.log("bench", reported.join(", "));
    return { ...values, [completionOf(row.trial)]: 1 };
  }
}
