/**
 * The conditions Reconciling and Stalled, which kstatus reads for `helm --wait` and Flux. At most one of them is True.
 * Each kind derives them from its other conditions, and copies the reason and message of the deciding one.
 */
import type { Condition, ConditionState } from "./condition.ts";

export const KSTATUS_TYPES = ["Reconciling", "Stalled"] as const;

export type KstatusType = (typeof KSTATUS_TYPES)[number];

export type Cause = Pick<Condition, "reason" | "message"> & Pick<ConditionState, "nextSteps">;

export type Kstatus = Readonly<Record<KstatusType, Cause & Pick<ConditionState, "status">>>;

/**
 * The CRD's default status. Without it, kstatus reports an object that no operator has seen as Current. Generations
 * start at 1, and every operator version can read 0.
 */
export const UNOBSERVED = { observedGeneration: 0 } as const;

export const SETTLED: Kstatus = {
  Reconciling: { status: "False", reason: "None", message: "no work is in progress" },
  Stalled: { status: "False", reason: "None", message: "no work has failed or was refused" },
};

export const reconciling = ({ reason, message }: Cause): Kstatus => ({
  ...SETTLED,
  Reconciling: { status: "True", reason, message },
});

export const stalled = ({ reason, message, nextSteps }: Cause): Kstatus => ({
  ...SETTLED,
  Stalled: { status: "True", reason, message, ...(nextSteps && { nextSteps }) },
});

const isKstatus = ({ type }: Condition): boolean => KSTATUS_TYPES.some((each) => each === type);

export const withoutKstatus = (conditions: readonly Condition[]): Condition[] =>
  conditions.filter((each) => !isKstatus(each));
