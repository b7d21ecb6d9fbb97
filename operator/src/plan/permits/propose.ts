/** The three features that disrupt members: a rollout, an experiment and a task. */

import type { Findings, Proposal } from "../decision.ts";
import type { MemberFacts } from "../facts.ts";
import { awaitsCrd, listNames } from "../facts.ts";
import { BUSY_MS } from "../pace.ts";
import type { Situation } from "../situation.ts";
import { withTestFailure } from "../upgrade/test-progress.ts";
import { outdatedMembers, patchPending } from "./rollout.ts";
import { describeTask, findMembersToStop, isTaskDue } from "./tasks.ts";

/** Starts the members that have no workload, and replaces outdated pods. */
export function proposeRollout(situation: Situation): Proposal {
  const { remainingFacts, rollout, rolloutStartWait } = situation;
  const missing = listNames(remainingFacts.members.filter(mayStart));
  const isWatched = !situation.isDormant && situation.specFault === undefined;
  return {
    actions: { applyWorkloads: [...missing, ...rollout.update], evict: rollout.evict },
    state: { disruptions: situation.rolloutPermits },
    findings: { rolloutWait: rollout.blocked },
    waits: isWatched && rolloutStartWait ? [rolloutStartWait] : [],
    needsFreshResponses: rollout.needsFreshResponses && isWatched,
  };
}

/**
 * A workload is created once its claim and its TimeCoinNode exist. If someone deleted it and orphaned its pod, the new
 * one adopts that pod.
 */
function mayStart({ workload, wanted, claim, node }: MemberFacts): boolean {
  if (workload !== undefined || wanted === undefined) return false;
  if (claim === undefined || claim.deleting) return false;
  return node !== undefined;
}

export function proposeExperiment(situation: Situation): Proposal {
  const { facts, remainingFacts, accepted, checkedUpgrade } = situation;
  const { permit, needsFreshResponses } = situation.experiment;
  const { network } = facts;
  // Nothing else may write the workloads of the members that the experiment has stopped.
  const isAbandoned = accepted.status !== "True" || network.spec.paused || awaitsCrd(network);
  return {
    actions: { restoreReplicas: isAbandoned },
    state: { experiment: withTestFailure(remainingFacts, permit, checkedUpgrade) },
    needsFreshResponses,
    requeueAfterMs: needsFreshResponses ? BUSY_MS : undefined,
  };
}

export function proposeTask(situation: Situation): Proposal {
  const { facts, taskPermit: task } = situation;
  const { paused, suspend } = facts.network.spec;
  if (paused) return { state: { task } };
  if (!situation.hasTask) return { needsFreshResponses: facts.tasks.some(isTaskDue) };
  const mayCreate = situation.whyBlocked("applyWorkloads") === undefined;
  const stopping = findMembersToStop(facts, task).filter(
    (each) => patchPending(each) || (mayCreate && mayStart(each)),
  );
  return {
    actions: { stopForTask: listNames(stopping) },
    state: { task },
    findings: suspend ? {} : { task: reportTask(situation) },
    needsFreshResponses: true,
    requeueAfterMs: BUSY_MS,
  };
}

function reportTask({ facts, taskPermit, rollout }: Situation): NonNullable<Findings["task"]> {
  const message = describeTask(facts, taskPermit);
  // The task restarts its own members, so their updates are not reported as blocked.
  const own = (taskPermit ?? facts.network.status.task)?.members;
  const coversRollout =
    rollout.blocked.reason === "TaskRunning" &&
    outdatedMembers(facts).every(({ member }) => own?.includes(member.name));
  return { progress: { status: "True", reason: "RunningTask", message }, coversRollout };
}
