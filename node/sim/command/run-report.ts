// The result of a run.

import type { Counts } from "../checks/coverage.ts";
import type { HeightTime } from "../checks/height-times.ts";

export interface RunReport {
  readonly seed: number;
  /** forked and halted are correct outcomes with f + 1 faulty, and occur only then. */
  readonly outcome: "ok" | "unsafe" | "stuck" | "unfair" | "forked" | "halted";
  readonly reason: string;
  readonly events: number;
  readonly virtualMs: number;
  /** Heights that the furthest honest node decided. */
  readonly heights: number;
  /** The heights outside outages, each with its time and its bound. */
  readonly heightTimes: readonly HeightTime[];
  readonly byzantine: string;
  /** Highest round that an honest validator signed in. */
  readonly maxRound: number;
  /** Payments in the chain. */
  readonly transactions: number;
  /** Validators convicted by evidence in a block. */
  readonly convicted: number;
  /** Processes that ended, by a fault of the plan or of their disk. */
  readonly deaths: number;
  readonly coverage: Counts;
}

/** Whether the run shows a protocol bug. With more than f faulty, a stuck or unfair run does not. */
export const isFailure = ({ outcome }: RunReport, faulty: "f" | "f+1" = "f"): boolean =>
  outcome === "unsafe" || ((outcome === "stuck" || outcome === "unfair") && faulty !== "f+1");

/** For runs that measure. @throws Error if the run did not end well. */
export function assertOk({ seed, outcome, reason }: RunReport): void {
  if (outcome !== "ok") throw new Error(`seed ${seed}: ${outcome}: ${reason}`);
}
