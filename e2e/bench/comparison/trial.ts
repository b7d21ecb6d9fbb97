// A trial is one run of one network, and the quantities that it measures. Each trial runs with both programs in turn.

import type { Target } from "../figure.ts";
import type { Capacities, CapacityRun } from "./capacities.ts";
import type { Application } from "./chain.ts";
import type { SettingName } from "./settings.ts";

/** One target for all sizes, or one for each number of validators. */
export type Targets = Target | Readonly<Record<number, Target>>;

export interface Quantity {
  /** The name of its figure. */
  readonly what: string;
  readonly unit?: string;
  /** It counts failures: the worst run counts instead of the median, and the machine's speed is no excuse. */
  readonly isFailureCount?: boolean;
  readonly target?: Targets;
  /** The figure of our value as a multiple of CometBFT's: the median of the pairs of runs. */
  readonly ratio?: { readonly what: string; readonly target: Targets };
  /** A figure of CometBFT's value, which must meet its target for the comparison to be fair. */
  readonly theirs?: { readonly what: string; readonly target: Targets };
}

export interface TrialRun extends CapacityRun {
  /** Transactions offered a second, instead of the trial's own rate. */
  readonly txPerSec: number | undefined;
  readonly capacities: Capacities;
  /** The same number for the two runs that are compared. */
  readonly pair: number;
}

/** By the name of the quantity, which is unique among all trials. */
export type Values = Readonly<Record<string, number>>;

export interface Trial {
  readonly name: string;
  readonly validators: readonly number[];
  /** The application with which CometBFT runs it; the kvstore if absent. */
  readonly peer?: Application | "none";
  /** Runs of each program that a figure needs, if not the usual number. */
  readonly repeats?: number;
  /** By size: further pairs of runs follow while the trial, with its sweeps, stays within this time. */
  readonly minutes?: Readonly<Record<number, number>>;
  /** The settings whose curves it reports. They are swept first, so that no sweep separates the runs of a pair. */
  readonly sweeps?: readonly SettingName[];
  readonly quantities: Readonly<Record<string, Quantity>>;
  /** A value for each quantity. Further values are only printed. */
  measure(run: TrialRun): Promise<Values>;
}
