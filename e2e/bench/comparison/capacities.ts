// The most that each network sustains. It is measured once for each run, and shared by the trials that need it.

import { signatureCheckUs } from "../signature-check.ts";
import type { Contender } from "./chain.ts";
import { loadFiguresOf } from "./load-figures.ts";
import { type MeasuredLoad, measureLoad } from "./measured-load.ts";
import { median } from "./median.ts";
import { OfferedLoad } from "./offered-load.ts";
import { rankWindows } from "./window-search.ts";
import { withChain } from "./with-chain.ts";

/** The interval of empty blocks, and CometBFT's pause after each block. */
export const BLOCK_MS = 1_000;
/** Divided by the validators: about two seconds of what two cores finalize. */
const FIRST_WINDOW = 16_000;

/** Pools and blocks fill before anything counts. Large networks have longer blocks. */
export const rampSecondsOf = (validators: number): number => Math.ceil(2 + validators / 16);
/** A step lasts for several blocks: it finalizes its window this often at the rate of the step before. */
const WINDOWS_IN_STEP = 3;
/**
 * A load continues until this many blocks with payments have followed its ramp. A network may finalize a whole window in
 * one block, with empty ones between, and take longer for that than the load was meant to last.
 */
const MIN_BLOCKS = 4;
const MAX_LOAD_MS = 300_000;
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

type Sustained = Pick<MeasuredLoad, "finalPerSec" | "nodeCores" | "lost">;

/** Keeps a window of transactions pending for some seconds after a ramp. */
type Step = (window: number, seconds: number) => Promise<Sustained>;

export class Capacities {
  readonly #options: CapacitiesOptions;
  readonly #runs: (CapacityRun & Capacity)[] = [];
  readonly #windows: (CapacityRun & Pick<Capacity, "window">)[] = [];

  constructor(options: CapacitiesOptions) {
    this.#options = options;
  }

  /** The best window of a program at a size. It is searched for once, on networks whose rates do not count. */
  async windowOf(run: CapacityRun): Promise<number> {
    const { contender, validators } = run;
    const known =
      this.#windows.find((one) => one.contender === contender && one.validators === validators)
        ?.window ?? this.#options.known.window(contender, validators);
    if (known !== undefined) return known;
    const window = await this.#search(run);
    this.#windows.push({ ...run, window });
    return window;
  }

  /** Measures the best window on a new network. */
  async of(run: CapacityRun): Promise<Capacity> {
    const { contender, validators } = run;
    const done = this.#runsOf(contender, validators).find(({ repeat }) => repeat === run.repeat);
    if (done !== undefined) return done;
    const window = await this.windowOf(run);
    const checkUs = signatureCheckUs();
    const { finalPerSec, nodeCores, lost } = await this.#measure(run, window);
    if (finalPerSec === 0) throw new Error("there are no two blocks to measure between");
    if (lost > 0) throw new Error(`${lost} accepted transactions did not become final`);
    const cpuUsPerTx = (1e6 * nodeCores) / validators / finalPerSec;
    const capacity = { txPerSec: finalPerSec, window, checksPerTx: cpuUsPerTx / checkUs };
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

  /**
   * The steps of a search are short, and later ones meet a larger database. That must not cost a program its best window,
   * so its two fastest are measured again as a run would measure them.
   */
  async #search(run: CapacityRun): Promise<number> {
    const first = Math.ceil(FIRST_WINDOW / Math.max(4, run.validators));
    if (run.coins <= first) return run.coins;
    const range = { least: Math.ceil(first / 8), first, most: run.coins };
    const [best = first, second = first] = await this.#onNewNetwork(run, (step) =>
      rankWindows(range, shortSteps(run, step)),
    );
    const [ofBest, ofSecond] = [await this.#measure(run, best), await this.#measure(run, second)];
    return ofSecond.finalPerSec > ofBest.finalPerSec ? second : best;
  }

  #measure(run: CapacityRun, window: number): Promise<Sustained> {
    return this.#onNewNetwork(run, (step) => step(window, run.seconds));
  }

  #onNewNetwork<T>(run: CapacityRun, use: (step: Step) => Promise<T>): Promise<T> {
    const { contender, validators, coins } = run;
    const conditions = { validators, blockMs: BLOCK_MS, pauseMs: BLOCK_MS };
    const rampSeconds = rampSecondsOf(validators);
    const rampMs = 1_000 * rampSeconds;
    return withChain(contender, conditions, 0, async (chain) => {
      const load = new OfferedLoad(chain.rpcUrls, await chain.transactions(coins));
      return await use(async (size, seconds) => {
        const inTime = contender.mostTxPerSec(validators) * (rampSeconds + seconds);
        load.prepare(size + Math.max(inTime, (MIN_BLOCKS + 1) * size));
        const { outcome, nodeCores, lost } = await measureLoad(chain, load, {
          mode: "window",
          size,
          seconds,
          rampSeconds,
          continuesWhile: (finalMs, nowMs) =>
            nowMs < MAX_LOAD_MS && finalMs.filter((atMs) => atMs >= rampMs).length < MIN_BLOCKS,
        });
        // A rate that began at an empty block would leave out work on the payments of the next.
        const blocks = outcome.blocks.filter(({ count }) => count > 0);
        const { finalPerSec } = loadFiguresOf({ ...outcome, blocks }, rampMs);
        this.#options.log(
          `${contender.name}, a window of ${size}: ${finalPerSec.toFixed(0)} a second`,
        );
        return { finalPerSec, nodeCores, lost };
      });
    });
  }
}

/** Returns the function that measures a window's rate for a few blocks. */
function shortSteps({ validators, seconds }: CapacityRun, step: Step) {
  let lastRate = Infinity;
  return async (size: number): Promise<number> => {
    const wanted = Math.max(leastStepSecondsOf(validators), (WINDOWS_IN_STEP * size) / lastRate);
    lastRate = (await step(size, Math.min(seconds, Math.ceil(wanted)))).finalPerSec;
    return lastRate;
  };
}
