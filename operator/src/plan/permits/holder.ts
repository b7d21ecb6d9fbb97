/**
 * A permit is the right to disrupt a network. A rollout (rollout.ts), an experiment (experiments.ts) or a task
 * (tasks.ts) holds it. It is written to the network's status before any action relies on it, so a new leader sees it.
 */

import type { ConditionState } from "../../api/condition.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { Step } from "../blockers.ts";
import { blocksStep } from "../blockers.ts";

/**
 * The stored permit that blocks this step by the table in blockers.ts, as a reason and a message; undefined if none
 * does. It needs only the status, so the task controller and the plugin can ask too.
 */
export function permitHolder(
  { status }: Pick<TimeCoinNetwork, "status">,
  step: Step,
): Omit<ConditionState, "status"> | undefined {
  const { experiment, task, disruptions: [rollout] = [] } = status;
  if (task !== undefined && blocksStep("TaskRunning", step))
    return { reason: "TaskRunning", message: `it waits for the end of task ${task.name}` };
  if (experiment !== undefined && blocksStep("ExperimentRunning", step, experiment.changes?.open)) {
    const message = `it waits for the verdict of experiment ${experiment.name}`;
    return { reason: "ExperimentRunning", message };
  }
  if (rollout === undefined || !blocksStep("RolloutOpen", step)) return undefined;
  const message = `it waits until ${rollout.member} is back, which was stopped for a rollout`;
  return { reason: "RolloutOpen", message };
}
