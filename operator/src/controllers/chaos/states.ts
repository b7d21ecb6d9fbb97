/** The status of an experiment in each of its states. Only `finished` can give a verdict other than Inconclusive. */
import type { RunResult } from "@timecoin/chaos/plan/runner-protocol";
import type { ChaosStatus, TimeCoinChaos } from "../../api/chaos.ts";
import { type Condition, type ConditionState, conditionOf } from "../../api/condition.ts";
import type { CHAOS_CONDITIONS } from "../../api/conditions.ts";
import {
  type Kstatus,
  type KstatusType,
  reconciling,
  SETTLED,
  stalled,
} from "../../api/kstatus.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";

type ChaosConditions = typeof CHAOS_CONDITIONS;
type CompleteReason = keyof ChaosConditions["Complete"]["reasons"];

export interface RunState {
  /** What changes in the status. */
  readonly fields: ChaosStatus;
  readonly conditions: Readonly<
    Record<Exclude<keyof ChaosConditions, KstatusType>, ConditionState>
  >;
}

export const unfinished = (
  reason: CompleteReason,
  message: string,
  fields: ChaosStatus = {},
): RunState => ({
  fields,
  conditions: {
    Accepted: { status: "True", reason: "Valid", message: "the network allows it" },
    Injected: {
      status: "Unknown",
      reason: "NotMeasured",
      message: "the runner has given no result",
    },
    Complete: { status: "False", reason, message },
    Passed: { status: "Unknown", reason: "NoVerdict", message: "the run has not finished" },
  },
});

export const withConditions = (
  state: RunState,
  conditions: Partial<RunState["conditions"]>,
): RunState => ({
  ...state,
  conditions: { ...state.conditions, ...conditions },
});

export const inconclusive = (reason: CompleteReason, message: string): RunState =>
  withConditions(unfinished(reason, message, { verdict: "Inconclusive" }), {
    Complete: { status: "True", reason, message },
    Passed: { status: "False", reason: "Inconclusive", message },
  });

export const refused = ({
  reason,
  message,
}: Pick<ConditionState, "reason" | "message">): RunState =>
  withConditions(inconclusive("Refused", message), {
    Accepted: { status: "False", reason, message },
  });

const INJECTED = {
  AllBit: "True",
  DidNotBite: "False",
  NotCleared: "False",
  NotMeasured: "Unknown",
} as const;

export function finished(reason: CompleteReason, result: RunResult, fields: ChaosStatus): RunState {
  const { verdict, checks, reasons, injected } = result;
  const isPassed = verdict === "Passed";
  const message = isPassed ? `all ${checks.length} checks held` : reasons.join("; ");
  return withConditions(unfinished(reason, message, { ...fields, verdict, checks }), {
    Injected: {
      status: INJECTED[injected],
      reason: injected,
      message: "status.injection has the measurements",
    },
    Complete: { status: "True", reason, message: `the verdict is ${verdict}` },
    Passed: { status: isPassed ? "True" : "False", reason: verdict, message },
  });
}

/** Why a network gives no permit, as far as its status shows. */
export function whyNoPermit({ name, spec, status }: TimeCoinNetwork): string {
  if (spec.paused) return `network ${name} is paused`;
  const fence = spec.validators.members.find(({ state }) => state === "Stop");
  if (fence !== undefined) return `${fence.name} of network ${name} is fenced`;
  const { experiment, conditions = [], quorum, validators } = status;
  if (experiment !== undefined) return `experiment ${experiment.name} runs on network ${name}`;
  const obstacle = conditions.find((each) =>
    each.type === "Ready" ? each.status !== "True" : BUSY.has(each.type) && each.status === "True",
  );
  if (obstacle !== undefined) return `network ${name} is not at rest: ${obstacle.message}`;
  if (status.upgrade?.target !== undefined)
    return `the upgrade of network ${name} to ${status.upgrade.target} is not finished`;
  if (quorum?.total !== validators?.active)
    return `the chain of network ${name} has validators that are not its members`;
  return `all validators of network ${name} must be seen to sign`;
}

const BUSY: ReadonlySet<string> = new Set(["Progressing", "DisruptionBlocked"]);

/** Reconciling and Stalled, from the other conditions. A schedule never ends, so nothing waits for it. */
export function experimentKstatus(conditions: readonly Condition[]): Kstatus {
  const [accepted, complete, passed] = ["Accepted", "Complete", "Passed"].map((type) =>
    conditions.find((each) => each.type === type),
  );
  if (complete?.reason === "Scheduled")
    return accepted?.status === "False" ? stalled(accepted) : SETTLED;
  if (complete?.status === "False") return reconciling(complete);
  return passed?.status === "False" ? stalled(passed) : SETTLED;
}

export function statusOf(
  { status, generation }: Pick<TimeCoinChaos, "status" | "generation">,
  { fields, conditions }: RunState,
  now: string,
): ChaosStatus {
  const context = { previous: status.conditions ?? [], generation, now };
  const conditionsOf = (all: RunState["conditions"] | Kstatus): Condition[] =>
    Object.entries(all).map(([type, state]) => conditionOf(type, state, context));
  const own = conditionsOf(conditions);
  return {
    ...status,
    ...fields,
    ...(fields.verdict === undefined ? {} : { completionTime: now, down: [] }),
    observedGeneration: generation,
    conditions: [...own, ...conditionsOf(experimentKstatus(own))],
  };
}
