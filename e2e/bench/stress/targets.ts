// The load that a stress network of some size gets, and the targets that it must meet. Pure.

import { atMost, type Target } from "../figure.ts";

export interface Members {
  readonly validators: number;
  readonly fullNodes: number;
}

/** Larger sets have a slower pace and a lighter load, so they need no more cores. */
export const FULL_PACE_VALIDATORS = 50;

/** Between two blocks under load, at every size. */
export const MAX_GAP_SECONDS = 10;

/** In seconds. A figure without a target is only reported. */
export interface StressTargets {
  readonly quorate?: Target;
  /** Of the mean time between blocks, given the least that the genesis sets. */
  readonly interval: (minBlockMs: number) => Target;
  readonly recovery?: Target;
  readonly gapAfterKills: Target;
}

const FULL_PACE: StressTargets = {
  interval: () => atMost(2.2),
  recovery: atMost(90),
  gapAfterKills: atMost(MAX_GAP_SECONDS),
};

const LARGE: StressTargets = {
  interval: (minBlockMs) => atMost((minBlockMs + minBlockMs / 10) / 1_000),
  gapAfterKills: atMost(30),
};

export function targetsOf({ validators, fullNodes }: Members): StressTargets {
  const [targets, quorate] = validators > FULL_PACE_VALIDATORS ? [LARGE, 200] : [FULL_PACE, 60];
  return fullNodes > 0 ? targets : { ...targets, quorate: atMost(quorate) };
}

export const txPerSecOf = (validators: number): number =>
  validators > FULL_PACE_VALIDATORS ? 20 : 50;
