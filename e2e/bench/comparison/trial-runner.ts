// The programs of one command, each built when it is first needed, and what their trials share.

import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import type { Progress } from "../../tools/progress.ts";
import { Capacities, type KnownCapacities } from "./capacities.ts";
import type { Application, Contender } from "./chain.ts";
import { cometbft } from "./cometbft.ts";
import { COMETBFT_VERSION, programOf } from "./cometbft-program.ts";
import { type Conditions, conditions } from "./machine.ts";
import { keyOf, type Result } from "./results.ts";
import { type Extent, runTrials } from "./run-trials.ts";
import { timecoin } from "./timecoin.ts";
import type { Trial } from "./trial.ts";

export const DEFAULT_SECONDS = 30;
export const DEFAULT_REPEATS = 3;

export interface TrialRunnerOptions {
  readonly progress: Progress;
  /** Leaves CometBFT out. */
  readonly isOursAlone: boolean;
  /** Earlier results by `keyOf`. The rates and windows of those with this commit are not searched for again. */
  readonly earlier: ReadonlyMap<string, Result>;
}

export class TrialRunner {
  readonly #options: TrialRunnerOptions;
  readonly #conditions: Conditions = conditions(COMETBFT_VERSION);
  readonly #ours: Contender = timecoin(compiledDaemon());
  readonly #peers = new Map<Application, Contender>();
  readonly #capacities: Capacities;

  constructor(options: TrialRunnerOptions) {
    this.#options = options;
    const log = (line: string): void => options.progress.log("bench", line);
    this.#capacities = new Capacities({ ours: this.#ours, known: this.#known(), log });
  }

  async run(trials: readonly Trial[], extent: Extent): Promise<readonly Result[]> {
    const entries = [];
    for (const trial of trials)
      entries.push({ trial, contenders: await this.#contendersOf(trial) });
    return await runTrials({
      ...extent,
      entries,
      capacities: this.#capacities,
      conditions: this.#conditions,
      progress: this.#options.progress,
    });
  }

  async #contendersOf({ peer = "kvstore" }: Trial): Promise<readonly Contender[]> {
    const { isOursAlone, progress } = this.#options;
    if (isOursAlone || peer === "none") return [this.#ours];
    const contender = this.#peers.get(peer) ?? cometbft(await programOf(peer, progress), peer);
    this.#peers.set(peer, contender);
    return [this.#ours, contender];
  }

  #known(): KnownCapacities {
    const earlier = (figure: string, validators: number): Result | undefined => {
      const result = this.#options.earlier.get(keyOf({ figure, validators }));
      return result?.conditions.commit === this.#conditions.commit ? result : undefined;
    };
    return {
      window: (contender, validators) => {
        const isKvstore = contender === this.#peers.get("kvstore");
        const result = earlier(isKvstore ? "throughputWindow" : "paymentsWindow", validators);
        return result?.[contender.name][0];
      },
      txPerSec: (validators) => earlier("payments", validators)?.ours ?? [],
    };
  }
}
