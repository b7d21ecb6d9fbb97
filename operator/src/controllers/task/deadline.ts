/** The bound on the waits of a started task, which holds the permit and so blocks every other change. Pure. */

import { rfc3339 } from "../../api/rfc3339.ts";
import { stateOfRun } from "../../plan/backup/facts.ts";
import type { Step, TaskInput } from "./action.ts";
import { failed } from "./states.ts";

/** The time that a rollout allows for an image and a volume. */
const DEADLINE_MINUTES = 10;

/** Reports a wait that has lasted too long as Failed. The task still continues if the cause passes. */
export function withDeadline({ facts, task }: TaskInput, step: Step): Step {
  if (step.reason !== "Running" || step.isLong === true) return step;
  const isNewAct = step.act !== undefined && !stateOfRun(task).message.includes(step.message);
  const hasProgress = isNewAct || step.fields?.step !== undefined;
  const waitingSince = (hasProgress ? undefined : task.status.waitingSince) ?? rfc3339(facts.nowMs);
  const isLate = facts.nowMs - Date.parse(waitingSince) > DEADLINE_MINUTES * 60_000;
  return {
    ...step,
    ...(isLate && failed(`no progress for ${DEADLINE_MINUTES} minutes: ${step.message}`)),
    fields: { ...step.fields, waitingSince },
  };
}
