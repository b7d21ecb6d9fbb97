// How often each fault is drawn, as the share of runs that have it. If you change a weight, the corpus may need new
// seeds. With all faults at once, each round fails for many reasons and the effect of a single one is rarely visible.
// So some runs are calm: they have few faults, mostly those that need a quiet network.

import type { FaultName } from "./plan.ts";

export interface Weight {
  /** Share of the runs that are not calm. */
  readonly share: number;
  /** Share of the calm runs. The default is CALM_PART times `share`. */
  readonly calm?: number;
}

/** Share of the runs that are calm. */
export const CALM = 0.4;
const CALM_PART = 0.15;

export const WEIGHTS: Readonly<Record<FaultName, Weight>> = {
  startHeight: { share: 0.05, calm: 0.05 },
  storms: { share: 0.015 },
  deadLinks: { share: 0.06 },
  wipes: { share: 0.06, calm: 0.03 },
  culprits: { share: 0.9, calm: 0.6 },
  jitterMs: { share: 1, calm: 1 },
  loss: { share: 0.5 },
  prevoteLoss: { share: 0.4 },
  precommitLoss: { share: 0.4 },
  straggle: { share: 0.6 },
  farMs: { share: 0.07 },
  unevenLinks: { share: 0.3 },
  slowWays: { share: 0.04 },
  bandwidth: { share: 0.01 },
  partitions: { share: 0.5 },
  roundCuts: { share: 0.4, calm: 0.7 },
  stalls: { share: 0.2 },
  cuts: { share: 0.4 },
  strangers: { share: 0.1 },
  lateStarts: { share: 0.1 },
  deaths: { share: 0.5 },
  powerLossesAtMs: { share: 0.3 },
  troubles: { share: 0.3 },
  forgets: { share: 1 },
  clocks: { share: 0.8 },
  jumps: { share: 0.3 },
  payments: { share: 0.5, calm: 0.3 },
  // Sent only under rules version 4.
  attempts: { share: 0.6, calm: 0.6 },
  floods: { share: 0.06, calm: 0.1 },
  // Of the runs with floods and reliable links.
  forwardLoss: { share: 0.7, calm: 0.7 },
  // Only with --signers.
  signers: { share: 0 },
};

/** How often a fault is drawn in a run of either kind. */
export const shareOf = (name: FaultName, isCalm: boolean): number => {
  const { share, calm = CALM_PART * share } = WEIGHTS[name];
  return isCalm ? calm : share;
};

export const FAULT_NAMES = Object.keys(WEIGHTS) as readonly FaultName[];
