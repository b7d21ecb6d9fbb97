/** When each row of blockers.ts applies. */

import type { ConditionState } from "../api/condition.ts";
import { awaitsCrd } from "./facts.ts";
import { findUnreserved } from "./keys/reservations.ts";
import { firstKeysSaved } from "./keys/saved-keys.ts";
import { checksPromotedImage } from "./lifecycle/lifecycle.ts";
import { awaitsRemoval } from "./membership/keyless-removal.ts";
import { outdatedMembers } from "./permits/rollout.ts";
import { describeTask, findMembersWithWorker } from "./permits/tasks.ts";
import { outdatedText } from "./progress.ts";
import type { ActiveBlocker, Detectors } from "./situation.ts";

const NOT_ACCEPTED = { message: "the network is not Accepted" };

const unlessTrue = ({ status, reason, message }: ConditionState): ActiveBlocker | undefined =>
  status === "True" ? undefined : { message, cause: reason };

const forMembers = (members: readonly string[], message: string): ActiveBlocker | false =>
  members.length > 0 && { members, message };

export const DETECTORS: Detectors = {
  Paused: ({ facts }) => facts.network.spec.paused && { message: "spec.paused is set" },
  Suspended: ({ facts, suspension }) =>
    suspension && {
      message: suspension.message,
      cause: checksPromotedImage(facts, suspension) ? "ImagePromoted" : undefined,
    },
  UpgradeStatusLost: ({ lostUpgrade, isDormant }) => !isDormant && lostUpgrade?.progress,
  TaskRunning: (situation) =>
    situation.facts.network.status.task && {
      message: describeTask(situation.facts, situation.taskPermit),
    },
  TaskStarting: ({ facts, taskPermit }) =>
    facts.network.status.task === undefined &&
    taskPermit && { message: describeTask(facts, taskPermit) },
  Resuming: ({ facts, resuming }) =>
    resuming && {
      message: resuming.message,
      cause: facts.network.status.upgrade?.stopHeight === undefined ? undefined : "AtHeight",
    },
  SpecFault: ({ specFault }) => specFault,
  NotAccepted: ({ accepted }) => unlessTrue(accepted),
  NotQuorate: ({ reportedQuorate }) => unlessTrue(reportedQuorate),
  ExperimentRunning: ({ facts }) => {
    const { experiment } = facts.network.status;
    const cause = experiment?.changes?.open;
    return experiment && { message: `experiment ${experiment.name} is running`, cause };
  },
  ExperimentStarting: ({ facts, experiment: { permit } }) =>
    facts.network.status.experiment === undefined &&
    permit && { message: `experiment ${permit.name} is running` },
  RolloutOpen: ({ facts }) => {
    const [permit] = facts.network.status.disruptions ?? [];
    return permit && { message: `${permit.member} was stopped for a rollout` };
  },
  ValidatorSetChanging: ({ facts, scaling }) => {
    const isRefused = facts.network.status.conditions?.some(
      ({ type, status }) => type === "ScaleRefused" && status === "True",
    );
    return scaling.isSetChanging && !isRefused && { message: "validators join or leave" };
  },
  MembersChanging: ({ facts, reportedChange: change, upgradeProgress }) => {
    // A rollout may be waiting for the replacement of a lost key, which waits for the vote.
    if (awaitsRemoval(facts)) return undefined;
    // Scaling does not count: it may itself wait for a lower `minValidators`, or for another admission key.
    const update = ["Complete", "Scaling"].includes(change.reason) ? upgradeProgress : change;
    return update ?? (outdatedMembers(facts).length > 0 && { message: outdatedText(facts) });
  },
  DataAtRisk: ({ dataAtRisk }) => dataAtRisk,
  KeysNotSaved: ({ facts }) => firstKeysSaved(facts),
  KeyNotReserved: ({ facts }) => forMembers(findUnreserved(facts), "its key is not reserved"),
  HeldByTask: ({ facts }) => forMembers(facts.network.status.task?.held ?? [], "a task holds it"),
  WorkerOnClaim: ({ facts }) =>
    forMembers(findMembersWithWorker(facts), "a pod of a task uses its claim"),
  NothingCreated: ({ isHeld }) => isHeld && NOT_ACCEPTED,
  Leftovers: ({ facts }) => facts.leftovers.length > 0 && NOT_ACCEPTED,
  CrdOutdated: ({ facts }) => awaitsCrd(facts.network) && NOT_ACCEPTED,
  // A suspension starts no pod, and must stop that of the faucet.
  GrantRefused: ({ facts: { network } }) =>
    network.grants?.refusal !== undefined && !network.spec.suspend && NOT_ACCEPTED,
};
