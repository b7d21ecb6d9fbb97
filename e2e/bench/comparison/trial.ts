// What a trial is: one run of one network, and the figures that it gives. Each trial is run with both programs in turn.

import type { Capacities, CapacityRun } from "./capacities.ts";
import type { Application } from "./chain.ts";

/** One bound for all sizes, or one for each number of validators. */
export type Bound = number | Readonly<Record<number, number>>;

export interface Figure {
  readonly what: string;
  readonly unit:
    | "ms"
    | "s"
    | "MiB"
    | "MB"
    | "kB/s"
    | "tx/s"
    | "tx"
    | "blocks"
    | "signature checks"
    | "%"
    | "×";
  /** Otherwise less is better. */
  readonly isMoreBetter?: boolean;
  /** The largest value of the runs counts, instead of their median. */
  readonly isWorstCounted?: boolean;
  /** The bound of our figure. */
  readonly targets?: Bound;
  /** The bound of our figure as a multiple of CometBFT's. */
  readonly ratioTarget?: Bound;
}

export interface TrialRun extends CapacityRun {
  /** Transactions offered a second, instead of the trial's own rate. */
  readonly txPerSec: number | undefined;
  readonly capacities: Capacities;
}

/** By the name of the figure. */
export type Values = Readonly<Record<string, number>>;

export interface Trial {
  readonly name: string;
  readonly validators: readonly number[];
  /** The application with which CometBFT runs it; the kvstore if absent. */
  readonly peer?: Application | "none";
  /** By a name that is its own among all trials. */
  readonly figures: Readonly<Record<string, Figure>>;
  /** A value for each of the figures. */
  measure(run: TrialRun): Promise<Values>;
}
