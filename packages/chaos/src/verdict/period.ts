// A period of a report: the baseline, a step with all its repetitions, or one stage of a step. Pure.

import * as z from "zod";

/** A figure from fewer samples can miss a limit, but never passes. */
export const MIN_PAYMENTS = 10;
export const MIN_BLOCKS = 5;

/** The times are null if no sample has ended. */
const Figures = z.object({
  samples: z.number(),
  /** The samples that never ended, if there are any. They count until the end of the run, so the times are lower bounds. */
  open: z.number().optional(),
  p50: z.number().nullable(),
  p90: z.number().nullable(),
  p99: z.number().nullable(),
  max: z.number().nullable(),
});
export type Figures = z.output<typeof Figures>;

/** What the members' processes used over some time. */
export const Usage = z.object({
  /** The mean of the members. 1,000 is one core. */
  cpuMsPerSecond: z.number(),
  /** The highest resident size of a member at the end of the baseline or of a step. */
  memoryBytes: z.number(),
});
export type Usage = z.output<typeof Usage>;

export const Period = z.object({
  name: z.string(),
  /** Absent for the baseline. A step may have the name "baseline" too. */
  step: z.string().optional(),
  stage: z.string().optional(),
  repetitions: z.number(),
  durationMs: z.number(),
  /** The step removed the quorum. Its figures include the halt. */
  mayHalt: z.boolean(),
  /** The one-way delay that the step added to every link between validators. */
  delayMs: z.number().optional(),
  /** The rate of the load, without its bursts. Only if a step of the experiment has its own. */
  ratePerSecond: z.number().optional(),
  finalityMs: Figures,
  blockIntervalMs: Figures,
  /** The blocks that came during the period. A stored report of 0.3.0 lacks it. */
  blocks: z.number().optional(),
  /** Counts the payments that became final during the period; null without a load. */
  paymentsPerSecond: z.number().nullable(),
  /** Absent if the period is not judged by itself. */
  result: z.enum(["Pass", "Fail", "NotMeasured"]).optional(),
});
export type Period = z.output<typeof Period>;

/** Examples: "crash", "upgrade (mixed)". */
export const periodName = (step: string, stage?: string): string =>
  stage === undefined ? step : `${step} (${stage})`;
