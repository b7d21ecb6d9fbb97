// What a trial is: one run of one network, and the figures that it gives. Each trial is run with both programs in turn.

import type { Contender } from "./chain.ts";

export interface Figure {
  readonly what: string;
  readonly unit: "ms" | "s" | "MiB" | "kB/s" | "tx/s";
  /** Otherwise less is better. */
  readonly isMoreBetter?: boolean;
  /** The bound of our figure, by validators. */
  readonly targets?: Readonly<Record<number, number>>;
  /** The bound of our figure as a part of CometBFT's: for all sizes, or by validators. */
  readonly ratioTarget?: number | Readonly<Record<number, number>>;
}

export interface TrialRun {
  readonly contender: Contender;
  readonly validators: number;
  /** How long to measure. */
  readonly seconds: number;
  /** Transactions offered a second, instead of the trial's own rate. */
  readonly txPerSec: number | undefined;
}

export interface Trial {
  readonly name: string;
  readonly validators: readonly number[];
  /** By a name that is its own among all trials. */
  readonly figures: Readonly<Record<string, Figure>>;
  /** A value for each of the figures. */
  measure(run: TrialRun): Promise<Readonly<Record<string, number>>>;
}

export const median = (values: readonly number[]): number => {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  const [low = Number.NaN, high = Number.NaN] = [sorted[middle - 1], sorted[middle]];
  return sorted.length % 2 === 1 ? high : (low + high) / 2;
};
