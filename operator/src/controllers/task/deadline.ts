/** The bound on the waits of a started task, which holds the permit and so blocks every other change. Pure. */

import { rfc3339 } from "../../api/rfc3339.ts";
import { stateOfRun } from "../../plan/backup/facts.ts";
import type { Step, TaskInput } from "./action.ts";
import { ended } from "./jobs.ts";
import { failed, refused } from "./states.ts";

/** The time that a rollout allows for an image and a volume. */
const DEADLINE_MINUTES = 10;

/** Bounds a wait that has made no progress for the deadline. */
export function withDeadline(input: TaskInput, step: Step): Step {
  const { facts, task } = input;
  if (step.reason !== "Running" || step.isLong === true) return step;
  const isNewAct = step.act !== undefined && !stateOfRun(task).message.includes(step.message);
  const hasProgress = isNewAct || step.fields?.step !== undefined;
  const waitingSince = (hasProgress ? undefined : task.status.waitingSince) ?? rfc3339(facts.nowMs);
  const isLate = facts.nowMs - Date.parse(waitingSince) > DEADLINE_MINUTES * 60_000;
  return { ...(isLate ? overdue(input, step) : step), fields: { ...step.fields, waitingSince } };
}

/**
 * A task that could stop none of its members ends, because its permit may block the repair that it waits for. Any other
 * task is reported as Failed, and continues if the cause passes.
 */
function overdue(input: TaskInput, step: Step): Step {
  const { facts, task } = input;
  const cause = `no progress for ${DEADLINE_MINUTES} minutes: ${step.message}`;
  if (task.status.step !== "Stopping" || facts.network.status.task?.held.length !== 0)
    return { ...step, ...failed(cause) };
  const next = "The task has stopped no member. Create a new task once the cause is removed";
  return ended(input, refused(`${cause}. ${next}`));
}
