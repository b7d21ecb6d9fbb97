// The search for a planted bug as plain data: which runs are tried, in which order, and what a part of the
// search brings. Shared by find.ts and the processes that it starts (trial.ts).

import type { RunRequest } from "../command/run-request.ts";
import { newRng } from "../world/rng.ts";
import type { PlantedBug } from "./planted-bug.ts";

/** One with a wrong quorum that shows nowhere else (n = 3k + 2) among them. */
const SIZES = [4, 5, 7] as const;
const HEIGHTS = 8;
/** Fast runs hide what the formats on the disk do wrong. */
const MODES = ["fast", "whole"] as const;

/** Where a search goes on: its seeds begin at `seed`, and so many runs of it are done. */
export interface SearchPosition {
  readonly seed: number;
  readonly runs: number;
}

export interface Trial {
  readonly name: string;
  readonly from: SearchPosition;
  readonly budgetCpuSeconds: number;
  /** No bound but the CPU time if it is undefined. */
  readonly maxRuns?: number;
}

export interface Finding {
  readonly request: RunRequest;
  /** unsafe, or stuck. */
  readonly outcome: string;
  readonly reason: string;
}

export interface TrialResult {
  readonly runs: number;
  readonly cpuSeconds: number;
  readonly found: Finding | undefined;
}

/** One seed a run: at another size, or in the other mode, it brings much the same faults once more. */
export function* runsFrom(
  place: SearchPosition,
  bug: Pick<PlantedBug, "faulty" | "members">,
): Generator<RunRequest, never> {
  const { seed } = place;
  for (let { runs } = place; ; runs++) {
    const rng = newRng(seed + runs, "search");
    const { members = false } = bug;
    yield {
      seed: seed + runs,
      nodes: rng.pick(SIZES),
      heights: HEIGHTS,
      mode: rng.pick(members ? (["fast"] as const) : MODES),
      twins: false,
      members,
      faulty: bug.faulty ?? "f",
      only: undefined,
      without: [],
      change: {},
    };
  }
}
