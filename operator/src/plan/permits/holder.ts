/**
 * A permit is the right to disrupt a network. A rollout (rollout.ts), an experiment (experiments.ts) or a task
 * (tasks.ts) holds it. It is written to the network's status before any action relies on it, so a new leader sees it.
 */
import type { Change } from "@timecoin/chaos/plan/changes";
import type { ConditionState } from "../../api/condition.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";

type Holder = "Experiment" | "Task" | "Rollout";

interface Rule {
  /** The permits that it waits for. The first one that is open is reported. */
  readonly waitsFor: readonly Holder[];
  /** It does not wait for an experiment whose open step is one of these. */
  readonly requestedAs?: readonly Change[];
}

/**
 * Who waits for whom. An experiment is not listed: it starts only while no change is in progress (experiments.ts), and
 * a task that has the permit keeps it out (tasks.ts).
 */
const RULES = {
  StopMember: { waitsFor: ["Experiment", "Task"], requestedAs: ["Rollout", "Upgrade"] },
  ChangeValidators: { waitsFor: ["Experiment", "Task", "Rollout"], requestedAs: ["Join", "Leave"] },
  /** Of a validator that has left. A task may be waiting for it to start, and a member under removal never starts. */
  RemoveMember: { waitsFor: ["Task"] },
  ChangeImage: { waitsFor: ["Experiment"], requestedAs: ["Upgrade"] },
  /** A task may repair the very member that a rollout waits for. */
  StartTask: { waitsFor: ["Task", "Experiment"] },
} as const satisfies Record<string, Rule>;

type Wait = Omit<ConditionState, "status">;

/** Who holds a permit that `action` must wait for, as a reason and a message; undefined if nobody does. */
export function permitHolder(
  { status }: Pick<TimeCoinNetwork, "status">,
  action: keyof typeof RULES,
): Wait | undefined {
  const { waitsFor, requestedAs = [] }: Rule = RULES[action];
  const { experiment, task, disruptions: [rollout] = [] } = status;
  const isRequested = requestedAs.some((change) => change === experiment?.changes?.open);
  const open: Record<Holder, Wait | undefined> = {
    Experiment:
      experiment === undefined || isRequested
        ? undefined
        : {
            reason: "ExperimentRunning",
            message: `it waits for the verdict of experiment ${experiment.name}`,
          },
    Task: task && { reason: "TaskRunning", message: `it waits for the end of task ${task.name}` },
    Rollout: rollout && {
      reason: "RolloutOpen",
      message: `it waits until ${rollout.member} is back, which was stopped for a rollout`,
    },
  };
  return waitsFor.map((holder) => open[holder]).find((wait) => wait !== undefined);
}
