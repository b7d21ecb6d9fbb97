/**
 * The bound on every wait: a network that should be Ready, is not, and makes no progress becomes Stalled with the
 * reason NoProgress. So does a Ready network whose scaling is blocked, or whose task has failed. The message has the
 * cause and the next step.
 */

import { DEFAULT_BACKUP_TIMEOUT, isRestoreOpen } from "../api/backup-spec.ts";
import type { Cause } from "../api/kstatus.ts";
import { type Advice, advice, nextStep } from "../api/next-steps.ts";
import { durationMs } from "../api/quantity.ts";
import type { TimeCoinTask } from "../api/task.ts";
import { stateOfRun } from "../plan/backup/facts.ts";
import { hasLeft } from "../plan/consortium/membership.ts";
import { type Facts, isStopped, type MemberFacts } from "../plan/facts.ts";
import { mayHaveBlocks } from "../plan/health/chain-copy.ts";
import {
  hasFullDisk,
  repairOf,
  stepForFailing,
  takesPart,
  whatFails,
} from "../plan/health/failing.ts";
import { lockedBlockAdvice } from "../plan/health/locked-block.ts";
import { hasNoPeers } from "../plan/health/no-peers.ts";
import { lostQuorumAdvice, noSnapshotAdvice } from "../plan/health/repairs.ts";
import { provenOf } from "../plan/health/trusted-block.ts";
import { othersOf } from "../plan/keys/external-validators.ts";
import {
  hasNewerKey,
  isKeyLost,
  lacksKey,
  newerKeyText,
  stepsIfKeyIsLost,
} from "../plan/keys/lost-keys.ts";
import { lacksSigner, signerTrouble } from "../plan/signers/signer-state.ts";
import {
  blockedScalingAdvice,
  isScalingBlocked,
  lastCopyAdvice,
  unreadyNewcomer,
} from "./blocked-scaling.ts";
import type { Assessment } from "./conditions.ts";
import { copyingPods, type Goal, type ProgressClock } from "./progress-clock.ts";

/** For a cause that only a person can remove. The delay covers the pauses between the steps of a repair. */
const KNOWN_CAUSE_MS = 60_000;
/** For any other cause. It is also the time that a rollout allows for an image and a volume. */
const DEADLINE_MS = 600_000;

/** What the network should reach within the bound; undefined if it may stay as it is. */
function goalOf(facts: Facts, assessment: Assessment): Goal | undefined {
  const { Ready } = assessment.conditions;
  const { spec, status } = facts.network;
  if (spec.suspend || spec.paused || status.experiment !== undefined) return undefined;
  if (Ready.reason === "AwaitingGenesis" || hasLeft(facts)) return undefined;
  // Reading a state has its own bound.
  if (assessment.findings.copy !== undefined) return undefined;
  const restore = assessment.restoreStatus;
  if (isRestoreOpen(restore)) return restore.state === "Restoring" ? "Ready" : undefined;
  if (Ready.status !== "True") return "Ready";
  const isBlocked = isScalingBlocked(facts, assessment) || failedTaskAdvice(facts) !== undefined;
  return isBlocked ? "Finished" : undefined;
}

interface Reading {
  readonly clock: ProgressClock;
  readonly key: string;
  /** Monotonic. */
  readonly nowMs: number;
}

export function withIdleTime(
  facts: Facts,
  assessment: Assessment,
  { clock, key, nowMs }: Reading,
): Assessment {
  const goal = goalOf(facts, assessment);
  if (goal === "Finished") clock.forget(key, ["Ready"]);
  // A new validator in a crash loop makes Ready flap, which must not restart the time of its join.
  else if (!isScalingBlocked(facts, assessment)) clock.forget(key, ["Finished"]);
  if (goal !== undefined) return { ...assessment, idleMs: clock.idleMs(key, facts, goal, nowMs) };
  clock.forget(key);
  return assessment;
}

/** A task's pod gets as long as a backup of the whole chain. The pod is only reported, because it may still work. */
function overduePod(facts: Facts): Advice | undefined {
  const { network, nowMs } = facts;
  const { timeout = DEFAULT_BACKUP_TIMEOUT } = network.spec.backup ?? {};
  const limit =
    durationMs(timeout) > durationMs(DEFAULT_BACKUP_TIMEOUT) ? timeout : DEFAULT_BACKUP_TIMEOUT;
  const pod = copyingPods(facts).find(({ createdAtMs }) => nowMs - createdAtMs > durationMs(limit));
  if (pod === undefined || network.spec.paused) return undefined;
  return advice(
    `pod ${pod.name} of task ${network.status.task?.name} has run for more than ${limit}`,
    nextStep(network, "RestartTaskPod", { object: pod.name }),
  );
}

export function noProgress(facts: Facts, assessment: Assessment): Cause | undefined {
  const overdue = overduePod(facts);
  if (overdue !== undefined) return { reason: "NoProgress", ...overdue };
  const { idleMs = 0 } = assessment;
  if (idleMs < KNOWN_CAUSE_MS) return undefined;
  const isLate = idleMs >= DEADLINE_MS;
  const found =
    goalOf(facts, assessment) === "Finished"
      ? (failedTaskAdvice(facts) ?? scalingCause(facts, assessment, isLate))
      : (knownCause(facts, assessment) ?? (isLate ? otherCause(facts, assessment) : undefined));
  return found && { reason: "NoProgress", ...found };
}

const REPAIRS: ReadonlySet<string> = new Set(["Restore", "RecoverQuorum", "Move", "Snapshot"]);

const holderOf = ({ network, tasks }: Facts): TimeCoinTask | undefined =>
  tasks.find(({ uid }) => uid === network.status.task?.uid);

const taskAdvice = (
  { network }: Facts,
  task: TimeCoinTask,
  action: "ApproveTask" | "AwaitTask" | "DeleteTask",
): Advice =>
  advice(
    `task ${task.name}: ${stateOfRun(task).message.replace(/\.$/, "")}`,
    nextStep(network, action, { object: task.name }),
  );

/** Such a Restore repairs nothing, so the user has probably named the wrong member. */
function restoresSoundMember(facts: Facts, { spec }: TimeCoinTask): boolean {
  const subject = facts.members.find(({ member }) => member.name === spec.member);
  if (spec.action !== "Restore" || subject?.pod?.ready !== true) return false;
  const { decidedHeight = 0 } = provenOf(facts);
  return mayHaveBlocks(facts, subject) && (subject.response?.height ?? 0) >= decidedHeight;
}

/** A failed task keeps the permit, and so blocks every other change. */
function failedTaskAdvice(facts: Facts): Advice | undefined {
  const holder = holderOf(facts);
  const hasFailed = holder !== undefined && stateOfRun(holder).reason === "Failed";
  return hasFailed ? taskAdvice(facts, holder, "DeleteTask") : undefined;
}

/** A task that has failed, or a repair that waits for its approval. spec.restore approves its own tasks. */
function taskThatNeedsUser(facts: Facts): Advice | undefined {
  if (holderOf(facts) !== undefined) return failedTaskAdvice(facts);
  const isRestoring = isRestoreOpen(facts.network.status.restore);
  const waiting = facts.tasks.find(
    (task) =>
      REPAIRS.has(task.spec.action) &&
      stateOfRun(task).reason === "AwaitingApproval" &&
      !restoresSoundMember(facts, task) &&
      !(isRestoring && task.spec.member === undefined && task.spec.successor === undefined),
  );
  return waiting && taskAdvice(facts, waiting, "ApproveTask");
}

/** The step of a repair that the user has begun. It comes before the advice to begin another. */
export function repairUnderWay(facts: Facts, assessment: Assessment): Advice | undefined {
  const holder = holderOf(facts);
  const needsUser = taskThatNeedsUser(facts) ?? overduePod(facts);
  if (needsUser !== undefined || holder === undefined) return needsUser;
  if (!REPAIRS.has(holder.spec.action)) return undefined;
  const { idleMs = 0 } = assessment;
  return taskAdvice(facts, holder, idleMs < DEADLINE_MS ? "AwaitTask" : "DeleteTask");
}

const failingOf = (facts: Facts, { health }: Assessment): readonly MemberFacts[] =>
  facts.members.filter(
    (each) =>
      each.workload !== undefined &&
      !isStopped(facts, each) &&
      !isKeyLost(facts, each) &&
      (!takesPart(health, each) || each.response?.lowestPeerBlock !== undefined),
  );

/** Members come before the quorum, because RecoverQuorum needs their blocks. */
function knownCause(facts: Facts, assessment: Assessment): Advice | undefined {
  const ofTask = taskThatNeedsUser(facts);
  if (ofTask !== undefined) return ofTask;
  const failing = failingOf(facts, assessment);
  // A member that is down may still have the missing blocks.
  const areAllUp = failing.every(({ pod }) => pod?.running === true);
  // The RecoverQuorum task keeps waiting for its validators to sign.
  const ofLock = areAllUp ? lockedBlockAdvice(facts) : undefined;
  if (ofLock !== undefined || facts.network.status.task !== undefined) return ofLock;
  const [ofMember] = failing.flatMap(
    (each) => noSnapshotAdvice(facts, each) ?? repairOf(facts, each) ?? [],
  );
  if (ofMember !== undefined) return ofMember;
  const retired = failing.find((each) => hasNewerKey(facts, each));
  if (retired !== undefined)
    return advice(newerKeyText(retired.member.name), ...stepsIfKeyIsLost(facts, retired));
  const [ofSigner] = failing
    .filter(({ response }) => response?.signerProblem?.code === "SIGNER_KEY_UNKNOWN")
    .flatMap((each) => diskOrSigner(facts, each) ?? []);
  if (ofSigner !== undefined) return ofSigner;
  // spec.restore recovers the quorum by itself.
  const restore = assessment.restoreStatus;
  const recoversItself = isRestoreOpen(restore) && !restore.awaitsNetwork;
  if (recoversItself || !areAllUp) return undefined;
  return lostQuorumAdvice(facts, assessment.conditions.Quorate.message);
}

function otherCause(facts: Facts, assessment: Assessment): Advice {
  const { network } = facts;
  const { Ready, Quorate } = assessment.conditions;
  const failing = failingOf(facts, assessment);
  const [outside] = failing.flatMap((each) => diskOrSigner(facts, each) ?? []);
  if (outside !== undefined) return outside;
  const holder = holderOf(facts);
  if (holder !== undefined) return taskAdvice(facts, holder, "DeleteTask");
  const restore = assessment.restoreStatus;
  const state = isRestoreOpen(restore) ? restore.message : Ready.message;
  // On a halted chain no validator signs, so only a member that is down or alone is a cause.
  const suspect = failing.find(
    (each) => Quorate.status === "True" || each.pod?.ready !== true || hasNoPeers(facts, each),
  );
  if (suspect !== undefined)
    return advice(
      [whatFails(facts, suspect), suspect.response?.joining ?? []].flat().join(": "),
      stepForFailing(facts, suspect),
      ...stepsIfKeyIsLost(facts, suspect),
    );
  const needsPartners = othersOf(facts) > 0 && Quorate.status !== "True";
  if (needsPartners) return advice(state, nextStep(network, "AskPartners"));
  return lastCopyAdvice(facts, assessment) ?? advice(state, nextStep(network, "Investigate"));
}

function scalingCause(facts: Facts, assessment: Assessment, isLate: boolean): Advice | undefined {
  const ofLastCopy = lastCopyAdvice(facts, assessment);
  // A user who has just made the advised copy does not wait for the deadline again.
  if (!isLate) return ofLastCopy?.nextSteps[0]?.action === "DeleteClaim" ? ofLastCopy : undefined;
  const newcomer = unreadyNewcomer(facts);
  return (
    taskThatNeedsUser(facts) ??
    (newcomer && (repairOf(facts, newcomer) ?? diskOrSigner(facts, newcomer))) ??
    ofLastCopy ??
    blockedScalingAdvice(facts, assessment)
  );
}

/** Both may recover without the user: a volume grows, or Vault fails over. */
function diskOrSigner(facts: Facts, subject: MemberFacts): Advice | undefined {
  const member = subject.member.name;
  if (hasFullDisk(facts, subject))
    return advice(`${member} has a full disk`, nextStep(facts.network, "FreeDisk", { member }));
  if (lacksKey(facts, subject)) return undefined;
  const trouble = lacksSigner(subject) ? signerTrouble(facts, member, subject) : undefined;
  return trouble === undefined
    ? undefined
    : advice(
        trouble,
        nextStep(facts.network, "RepairSigner", { member }),
        ...stepsIfKeyIsLost(facts, subject),
      );
}
