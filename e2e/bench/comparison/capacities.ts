// The most that each network sustains. It is measured once for each run, and shared by the trials that need it.

import { signatureCheckUs } from "../signature-check.ts";
import { type Chain, type Contender } from "./chain.ts";
import { measureLoad } from "./measured-load.ts";
import { median } from "./median.ts";
import { OfferedLoad } from "./offered-load.ts";
import { bestWindow } from "./window-search.ts";
import { withChain } from "./with-chain.ts";

/** The interval of empty blocks, and CometBFT's pause after each block. */
export const BLOCK_MS = 1_000;
/** Divided by the validators: about two seconds of what two cores finalize. */
const FIRST_WINDOW = 16_000;

/** Pools and blocks fill before anything counts. Large networks have longer blocks. */
export const rampSecondsOf = (validators: number): number => Math.ceil(2 + validators / 16);
/** A step lasts for several blocks: it finalizes its window this often at the rate of the step before. */
const WINDOWS_IN_STEP = 3;
/** A step with fewer blocks is unreliable, and is repeated for longer. */
const MIN_BLOCKS = 3;
const leastStepSecondsOf = (validators: number): number => 5 + validators / 5;

export interface Capacity {
  readonly txPerSec: number;
  /** Transactions sent and not yet final at that rate. */
  readonly window: number;
  /** CPU time of a validator for a transaction, in signature checks. */
  readonly checksPerTx: number;
}

export interface CapacityRun {
  readonly contender: Contender;
  readonly validators: number;
  readonly seconds: number;
  /** The most payments that can be pending at once. */
  readonly coins: number;
  /** Counts from 0. */
  readonly repeat: number;
}

/** What earlier runs of the same build found. */
export interface KnownCapacities {
  window(contender: Contender, validators: number): number | undefined;
  /** Our rates. */
  txPerSec(validators: number): readonly number[];
}

export interface CapacitiesOptions {
  readonly ours: Contender;
  readonly known: KnownCapacities;
  readonly log: (line: string) => void;
}

export class Capacities {
  readonly #options: CapacitiesOptions;
  readonly #runs: (CapacityRun & Capacity)[] = [];

  constructor(options: CapacitiesOptions) {
    this.#options = options;
  }

  /** The first run of a size searches for the window; later ones measure at that window on a new network. */
  async of(run: CapacityRun): Promise<Capacity> {
    const { contender, validators } = run;
    const done = this.#runsOf(contender, validators).find(({ repeat }) => repeat === run.repeat);
    if (done !== undefined) return done;
    const checkUs = signatureCheckUs();
    const conditions = { validators, blockMs: BLOCK_MS, pauseMs: BLOCK_MS };
    const found = await withChain(contender, conditions, 0, (chain) => this.#measure(chain, run));
    const capacity = { ...found, checksPerTx: found.cpuUsPerTx / checkUs };
    this.#runs.push({ ...run, ...capacity });
    return capacity;
  }

  /** The median of our rates at this size. It is measured once if none is known. */
  async ours(run: CapacityRun): Promise<number> {
    const { validators } = run;
    const { ours, known } = this.#options;
    const measured = this.#runsOf(ours, validators).map(({ txPerSec }) => txPerSec);
    const rates = [...known.txPerSec(validators), ...measured];
    if (rates.length > 0) return median(rates);
    return (await this.of({ ...run, contender: ours, repeat: 0 })).txPerSec;
  }

  #runsOf(contender: Contender, validators: number): readonly (CapacityRun & Capacity)[] {
    return this.#runs.filter((run) => run.contender === contender && run.validators === validators);
  }

  /** The rate is measured again after the search, because the best of several steps is also the luckiest. */
  async #measure(chain: Chain, { contender, validators, seconds, coins: most }: CapacityRun) {
    const { known, log } = this.#options;
    const load = new OfferedLoad(chain.rpcUrls, await chain.transactions(most));
    const rampSeconds = rampSecondsOf(validators);
    const step = async (size: number, forSeconds: number) => {
      load.prepare(size + contender.mostTxPerSec(validators) * (rampSeconds + forSeconds));
      const offer = { mode: "window", size, seconds: forSeconds, rampSeconds } as const;
      const measured = await measureLoad(chain, load, offer);
      log(`a window of ${size}: ${measured.finalPerSec.toFixed(0)} a second`);
      return measured;
    };
    const first = Math.min(most, Math.ceil(FIRST_WINDOW / Math.max(4, validators)));
    let lastRate = Infinity;
    const rateAt = async (size: number): Promise<number> => {
      const wanted = Math.max(leastStepSecondsOf(validators), (WINDOWS_IN_STEP * size) / lastRate);
      let forSeconds = Math.min(seconds, Math.ceil(wanted));
      let measured = await step(size, forSeconds);
      while (measured.blocks.length < MIN_BLOCKS && forSeconds < seconds) {
        forSeconds = Math.min(seconds, 2 * forSeconds);
        measured = await step(size, forSeconds);
      }
      lastRate = measured.finalPerSec;
      return lastRate;
    };
    const window =
      this.#runsOf(contender, validators)[0]?.window ??
      known.window(contender, validators) ??
      (await bestWindow({ least: Math.ceil(first / 8), first, most }, rateAt));
    const { finalPerSec, cpuUsPerTx, lost } = await step(window, seconds);
    if (finalPerSec === 0) throw new Error("there are no two blocks to measure between");
    if (lost > 0) throw new Error(`${lost} accepted transactions did not become final`);
    return { txPerSec: finalPerSec, window, cpuUsPerTx };
  }
}
