/** The status of a task in each of its states. */
import { type Condition, type ConditionState, conditionOf } from "../../api/condition.ts";
import type { TASK_CONDITIONS } from "../../api/conditions.ts";
import { KSTATUS_TYPES, type Kstatus, reconciling, SETTLED, stalled } from "../../api/kstatus.ts";
import type { TaskStatus, TimeCoinTask } from "../../api/task.ts";

export interface TaskState {
  readonly reason: keyof (typeof TASK_CONDITIONS)["Complete"]["reasons"];
  readonly message: string;
  /** What changes in the status. */
  readonly fields?: TaskStatus;
}

export const waiting = (message: string): TaskState => ({ reason: "Waiting", message });
export const unsafe = (message: string): TaskState => ({ reason: "Unsafe", message });
export const refused = (message: string): TaskState => ({ reason: "Refused", message });
/** The task goes on once the cause is removed. */
export const failed = (message: string): TaskState => ({ reason: "Failed", message });
export const running = (message: string, fields: TaskStatus = {}): TaskState => ({
  reason: "Running",
  message,
  fields,
});

/** Aborts a task that has changed no data. Its pods are removed, its member restarts, and the task ends as Refused. */
export const aborted = (failure: string): TaskState =>
  running(`aborting: ${failure}`, { step: "Starting", failure: failure.slice(0, 2048) });

/** The last sentence of a message, or "". The operator would create a deleted task of spec.restore again. */
export const howToGiveUp = ({ name, spec, isOwned }: TimeCoinTask, effect = ""): string =>
  isOwned && spec.action !== "Backup" ? "" : `. To give up${effect}, delete task ${name}`;

export const isOver = ({ reason }: TaskState): boolean => reason === "Done" || reason === "Refused";

/** Reconciling and Stalled, from the condition Complete. */
export function taskKstatus(complete: Pick<Condition, "reason" | "message">): Kstatus {
  if (complete.reason === "Done") return SETTLED;
  return ["Failed", "Refused"].includes(complete.reason)
    ? stalled(complete)
    : reconciling(complete);
}

/** Until a task has started, each reconcile recomputes its plan, so an outdated plan cannot be approved. */
export function statusOf(
  { status, generation }: Pick<TimeCoinTask, "status" | "generation">,
  state: TaskState,
  now: string,
): TaskStatus {
  const { reason, message, fields } = state;
  const context = { previous: status.conditions ?? [], generation, now };
  const succeeded: ConditionState = isOver(state)
    ? { status: reason === "Done" ? "True" : "False", reason, message }
    : { status: "Unknown", reason: "NotOver", message: "the task has not finished" };
  const kstatus = taskKstatus(state);
  const { waitingSince: _, ...lasting } = status;
  return {
    ...(status.startTime === undefined ? {} : lasting),
    ...fields,
    ...(isOver(state) ? { completionTime: now } : {}),
    observedGeneration: generation,
    conditions: [
      conditionOf(
        "Complete",
        { status: isOver(state) ? "True" : "False", reason, message },
        context,
      ),
      conditionOf("Succeeded", succeeded, context),
      ...KSTATUS_TYPES.map((type) => conditionOf(type, kstatus[type], context)),
    ],
  };
}
