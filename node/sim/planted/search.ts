// The search for a planted bug as plain data: the runs to try, their order, and their results.

import type { RunRequest } from "../command/run-request.ts";
import { newRng } from "../world/rng.ts";
import type { PlantedBug } from "./planted-bug.ts";

/** Includes n = 3k + 2, the only size at which one wrong quorum shows. */
const SIZES = [4, 5, 7] as const;
/** Votes are relayed from ten validators on. */
const FAIR_SIZES = [4, 5, 7, 10] as const;
const PAUSES_SIZE = 10;
const HEIGHTS = 8;
/** Fast runs hide bugs in the file formats. */
const MODES = ["fast", "whole"] as const;

/** Where a search resumes: its first seed, and the number of runs done. */
export interface SearchPosition {
  readonly seed: number;
  readonly runs: number;
}

export interface Trial {
  readonly name: string;
  readonly from: SearchPosition;
  readonly budgetCpuSeconds: number;
  /** If undefined, only the CPU time limits the search. */
  readonly maxRuns?: number;
}

export interface Finding {
  readonly request: RunRequest;
  /** unsafe, stuck or unfair. */
  readonly outcome: string;
  readonly reason: string;
}

export interface TrialResult {
  readonly runs: number;
  readonly cpuSeconds: number;
  readonly found: Finding | undefined;
}

/** Each run has its own seed. The same seed at another size or mode would repeat most faults. */
export function* runsFrom(
  position: SearchPosition,
  bug: Omit<PlantedBug, "name" | "edits">,
): Generator<RunRequest, never> {
  const { seed } = position;
  for (let { runs } = position; ; runs++) {
    const rng = newRng(seed + runs, "search");
    const { members = false, fair, pauses, storage, takeover } = bug;
    const hasScene = members || storage || takeover || fair || pauses;
    yield {
      seed: seed + runs,
      nodes: pauses ? PAUSES_SIZE : rng.pick(fair ? FAIR_SIZES : SIZES),
      heights: HEIGHTS,
      mode: rng.pick(hasScene ? (["fast"] as const) : MODES),
      twins: false,
      members,
      rules: bug.rules,
      fair,
      pauses,
      storage,
      takeover,
      signers: bug.signers,
      faulty: bug.faulty ?? "f",
      only: undefined,
      without: [],
      change: {},
    };
  }
}
