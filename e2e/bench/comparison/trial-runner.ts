// Runs trials: for each size several pairs with one run of each program, so that a machine that is slower for a while
// is slower for both. A run that fails is counted, and the others go on. Each program is built when it is first needed.

import { reasonOf } from "../../tools/coded-error.ts";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { Progress } from "../../tools/progress.ts";
import type { Measurement, Samples } from "../benchmark.ts";
import { Capacities } from "./capacities.ts";
import { type Application, type Contender, chainsFor } from "./chain.ts";
import { cometbft } from "./cometbft.ts";
import { programOf } from "./cometbft-program.ts";
import {
  appendSamples,
  completionOf,
  figuresOf,
  orderIn,
  resultsOf,
  sampleKey,
} from "./samples.ts";
import { timecoin } from "./timecoin.ts";
import type { Trial, TrialRun, Values } from "./trial.ts";

export const DEFAULT_SECONDS = 30;
const DEFAULT_REPEATS = 3;

/** The runs of each program that the figures of these trials need. */
export const repeatsOf = (trials: readonly Trial[]): number =>
  Math.max(...trials.map(({ repeats = DEFAULT_REPEATS }) => repeats));

export interface Extent {
  /** Instead of each trial's own sizes. */
  readonly validators?: readonly number[] | undefined;
  readonly seconds: number;
  readonly repeats: number;
  /** Instead of the trial's own rate. */
  readonly txPerSec?: number | undefined;
  /** The most payments that can be pending at once, instead of enough for any load. */
  readonly coins?: number;
}

export interface TrialRunnerOptions {
  /** Leaves CometBFT out. */
  readonly isOursAlone?: boolean;
  /** Runs of this build that count too. Their rates and windows are not searched for again. */
  readonly earlier?: Samples;
  /** Plants a fault in our network. */
  readonly withFault?: (ours: Contender) => Contender;
}

interface Run extends TrialRun {
  readonly trial: Trial;
}

const stepOf = ({ trial, validators, contender, repeat }: Run): string =>
  `${trial.name}, ${validators} validators, ${contender.name}, run ${repeat + 1}`;

/** With the start, the settling and the end of a network. */
const plannedSecondsOf = ({ seconds, validators }: Run): number => seconds + 12 + validators;

export class TrialRunner {
  readonly #options: TrialRunnerOptions;
  readonly #progress = new Progress();
  readonly #ours: Contender;
  readonly #peers = new Map<Application, Contender>();
  readonly #capacities: Capacities;

  constructor(options: TrialRunnerOptions = {}) {
    const { earlier = {}, withFault = (ours: Contender) => ours } = options;
    this.#options = options;
    this.#ours = withFault(timecoin(compiledDaemon()));
    this.#capacities = new Capacities({
      ours: this.#ours,
      known: {
        window: (contender, validators) => {
          const isKvstore = contender === this.#peers.get("kvstore");
          const name = isKvstore ? "throughputWindow" : "paymentsWindow";
          return earlier[sampleKey(name, validators, contender.name)]?.[0];
        },
        txPerSec: (validators) => earlier[sampleKey("payments", validators, "ours")] ?? [],
      },
      log: (line) => this.#progress.log("bench", line),
    });
  }

  async run(trials: readonly Trial[], extent: Extent): Promise<Measurement> {
    const runs: Run[] = [];
    for (const trial of trials) runs.push(...(await this.#runsOf(trial, extent)));
    this.#progress.follow(
      Object.fromEntries(runs.map((run) => [`bench: ${stepOf(run)}`, plannedSecondsOf(run)])),
    );
    const measured: Record<string, number[]> = {};
    const failures: string[] = [];
    for (const run of runs) {
      const values = await this.#measure(run).catch((error: unknown): Values => {
        failures.push(`${stepOf(run)}: ${reasonOf(error)}`);
        this.#progress.log("bench", reasonOf(error));
        return { [completionOf(run.trial)]: 0 };
      });
      for (const [name, value] of Object.entries(values)) {
        const key = sampleKey(name, run.validators, run.contender.name);
        measured[key] = [...(measured[key] ?? []), Number(value.toPrecision(5))];
      }
    }
    const { earlier = {} } = this.#options;
    const samples = appendSamples(earlier, measured);
    const all = { ...earlier, ...samples };
    const figures = trials.flatMap((trial) =>
      (extent.validators ?? trial.validators).flatMap((size) => figuresOf(trial, size, all)),
    );
    const results = resultsOf(samples).map((one) => ({
      ...one,
      failures,
      seconds: extent.seconds,
    }));
    return { figures, samples, tables: { results }, detail: failures.join("; ") };
  }

  async #runsOf(trial: Trial, extent: Extent): Promise<readonly Run[]> {
    const contenders = await this.#contendersOf(trial);
    const { seconds, txPerSec } = extent;
    const repeats = Array.from({ length: extent.repeats }, (_, repeat) => repeat);
    return (extent.validators ?? trial.validators).flatMap((validators) => {
      const coins = extent.coins ?? chainsFor(validators);
      const shared = { trial, validators, seconds, txPerSec, coins, capacities: this.#capacities };
      const done =
        this.#options.earlier?.[sampleKey(completionOf(trial), validators, "ours")] ?? [];
      return repeats.flatMap((repeat) =>
        orderIn(done.length + repeat, contenders).map((contender) => ({
          ...shared,
          contender,
          repeat,
        })),
      );
    });
  }

  async #contendersOf({ peer = "kvstore" }: Trial): Promise<readonly Contender[]> {
    if (this.#options.isOursAlone === true || peer === "none") return [this.#ours];
    const contender =
      this.#peers.get(peer) ?? cometbft(await programOf(peer, this.#progress), peer);
    this.#peers.set(peer, contender);
    return [this.#ours, contender];
  }

  async #measure(run: Run): Promise<Values> {
    const { trial } = run;
    const contenders = await this.#contendersOf(trial);
    const values = await this.#progress.step("bench", stepOf(run), async () => {
      for (const contender of contenders) await trial.prepare?.({ ...run, contender });
      return await trial.measure(run);
    });
    const missing = Object.keys(values).filter((name) => !Number.isFinite(values[name]));
    if (missing.length > 0) {
      throw new Error(`too little became final to measure ${missing.join(", ")}`);
    }
    const reported = Object.entries(values).map(([name, value]) => `${name} ${value.toFixed(1)}`);
    this.#progress.log("bench", reported.join(", "));
    return { ...values, [completionOf(run.trial)]: 1 };
  }
}
