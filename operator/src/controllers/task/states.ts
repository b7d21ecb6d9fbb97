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
export const running = (message: string, fields: TaskStatus = {}): TaskState => ({
  reason: "Running",
  message,
  fields,
});

/** For a task that has changed no data. Its pods are removed, its member starts again, and then it is refused. */
export const givenUp = (failure: string): TaskState =>
  running(`it gives up: ${failure}`, { step: "Starting", failure: failure.slice(0, 2048) });

export const isOver = ({ reason }: TaskState): boolean => reason === "Done" || reason === "Refused";

/** Reconciling and Stalled, from the condition Complete. */
export function taskKstatus(complete: Pick<Condition, "reason" | "message">): Kstatus {
  if (complete.reason === "Done") return SETTLED;
  return ["Failed", "Refused"].includes(complete.reason)
    ? stalled(complete)
    : reconciling(complete);
}

/** Until a task has begun, each pass makes its plan anew. So a plan that holds no more cannot be approved. */
export function statusOf(
  { status, generation }: Pick<TimeCoinTask, "status" | "generation">,
  state: TaskState,
  now: string,
): TaskStatus {
  const { reason, message, fields } = state;
  const context = { previous: status.conditions ?? [], generation, now };
  const succeeded: ConditionState = isOver(state)
    ? { status: reason === "Done" ? "True" : "False", reason, message }
    : { status: "Unknown", reason: "NotOver", message: "the task is not over" };
  const kstatus = taskKstatus(state);
  return {
    ...(status.startTime === undefined ? {} : status),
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
