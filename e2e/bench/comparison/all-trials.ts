// Every trial, in the order of the page. The throughput comes before the trials whose rates follow from it.

import { FASTEST_TRIAL, IDLE_TRIAL } from "./empty-blocks.ts";
import { FAILURE_TRIALS } from "./failures.ts";
import { FINALITY_TRIAL, KVSTORE_TRIAL, OVERLOAD_TRIAL, THROUGHPUT_TRIAL } from "./payments.ts";
import type { Figure, Trial } from "./trial.ts";

export const TRIALS: readonly Trial[] = [
  THROUGHPUT_TRIAL,
  KVSTORE_TRIAL,
  OVERLOAD_TRIAL,
  FINALITY_TRIAL,
  IDLE_TRIAL,
  FASTEST_TRIAL,
  ...FAILURE_TRIALS,
];

export const FIGURES: Readonly<Record<string, Figure>> = Object.assign(
  {},
  ...TRIALS.map(({ figures }) => figures),
);
