// Jobs that share their preparation, such as a generated chain.

import type { Say } from "../benchmark.ts";
import type { Programs } from "./compile.ts";
import type { JobRun } from "./cost.ts";

export interface JobSetup {
  readonly programs: Programs;
  readonly say: Say;
  /** Turns the small input of a whole run into the input of this run. */
  readonly size: (small: number) => number;
}

/** Runs each of its jobs once, always in the same order. */
export type JobGroup = (setup: JobSetup) => Promise<readonly JobRun[]>;
