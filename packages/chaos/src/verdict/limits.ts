// Compares figures with their limits, for the whole run and for a step alike. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import type { Check } from "./check.ts";
import { MIN_BLOCKS, MIN_PAYMENTS } from "./period.ts";
import type { Lengths } from "./samples.ts";

/** Compares a time with its limit. */
export function within(name: string, observedMs: number, limitMs: number, samples: number): Check {
  const isMeasured = samples > 0;
  const hasFigure = isMeasured && Number.isFinite(observedMs);
  return {
    name,
    result: isMeasured ? (observedMs <= limitMs ? "Pass" : "Fail") : "NotMeasured",
    observed: hasFigure ? formatDuration(observedMs) : isMeasured ? "never" : "nothing",
    limit: formatDuration(limitMs),
    samples,
    ...(hasFigure ? { shareOfLimit: observedMs / limitMs } : {}),
  };
}

export const noted = (check: Check, note: string): Check => ({
  ...check,
  note: check.note === undefined ? note : `${check.note}; ${note}`,
});

/** Makes a check NotMeasured, for lack of samples. */
export const tooFew = (check: Check, neededSamples: number): Check =>
  noted(
    { ...check, result: "NotMeasured", neededSamples },
    `${check.samples} of the ${neededSamples} samples that a pass needs`,
  );

/** A quantile of one kind of waits, and the key of `slo` that limits it. */
export interface Level {
  readonly name: string;
  readonly key: "noProgress" | "blockIntervalP99" | "finalityP50" | "finalityP99";
  readonly of: "gaps" | "blocks" | "payments";
  readonly share: number;
}

export const NO_PROGRESS: Level = { name: "NoProgress", key: "noProgress", of: "gaps", share: 1 };

export const PERCENTILES: readonly Level[] = [
  { name: "BlockIntervalP99", key: "blockIntervalP99", of: "blocks", share: 0.99 },
  { name: "FinalityP50", key: "finalityP50", of: "payments", share: 0.5 },
  { name: "FinalityP99", key: "finalityP99", of: "payments", share: 0.99 },
];

const NEEDED = { gaps: 1, blocks: MIN_BLOCKS, payments: MIN_PAYMENTS } as const;

/** What may keep a figure from being trusted. */
export interface Doubts {
  /** Payments that never became final. */
  readonly open: number;
  readonly hasUnknown: boolean;
}

/** Few samples can fail, because the slower a chain is, the fewer blocks it makes. */
export function qualified(check: Check, of: Level["of"], { open, hasUnknown }: Doubts): Check {
  const remarked =
    of === "payments" && open > 0
      ? noted(check, `payments that never became final count until the end: ${open}`)
      : check;
  if (of === "payments" && hasUnknown) return { ...remarked, result: "NotMeasured" };
  const isShort = check.result !== "Fail" && check.samples < NEEDED[of];
  return isShort ? tooFew(remarked, NEEDED[of]) : remarked;
}

/** Rounded down to a tenth, so that it is below a whole limit only if the exact rate is. */
export const perSecond = ({ final, durationMs }: Lengths): number =>
  durationMs > 0 ? Math.floor((10_000 * final) / durationMs) / 10 : 0;

/** If few payments were due, a low figure is no failure of the network. */
export function throughput(lengths: Lengths, least: number, hasUnknown: boolean): Check {
  const check: Check = {
    name: "Throughput",
    result: hasUnknown ? "NotMeasured" : perSecond(lengths) >= least ? "Pass" : "Fail",
    observed: `${perSecond(lengths)}/s`,
    limit: `${least}/s or more`,
    samples: lengths.payments.length,
  };
  return check.samples < MIN_PAYMENTS ? tooFew(check, MIN_PAYMENTS) : check;
}
