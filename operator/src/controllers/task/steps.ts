/**
 * The next step of a started task that holds the permit. It follows from the saved plan and the observed state, so a
 * reconcile may be interrupted anywhere. At most one action for each reconcile. Pure.
 */

import type { Manifest } from "../../api/manifest.ts";
import type { TaskPlan, TimeCoinTask } from "../../api/task.ts";
import { claimName, keysName } from "../../desired/names.ts";
import { createsKeysInVault } from "../../desired/signers/vault-key.ts";
import {
  type Facts,
  FRESH_MS,
  hasSignedSinceRestart,
  isStopped,
  isVoter,
  type MemberFacts,
  type PodFacts,
  type WorkerFacts,
} from "../../plan/facts.ts";
import {
  healthOf,
  quorateState,
  reportedQuorate,
  signingMembers,
  validResponse,
} from "../../plan/health/health.ts";
import { podsWithKeys } from "../../plan/keys/at-risk.ts";
import { nextKeyFault } from "../../plan/keys/next-key.ts";
import { isGoingDown, isMeantDown, subjectsOf, whyNotStop } from "../../plan/permits/tasks.ts";
import {
  dependsOnSigner,
  isInVault,
  isSignerOutdated,
  isSignerReady,
  signerTrouble,
  usesSigner,
} from "../../plan/signers/signer-state.ts";
import { backupFault, type Findings } from "./findings.ts";
import type { MoveAction } from "./move-acts.ts";
import { aborted, refused, running, type TaskState } from "./states.ts";
import { checkerName, workerName } from "./worker-pod.ts";

export type TaskAction =
  | {
      readonly kind: "MakeKey" | "Rotate" | "MakeBackupClaim" | "DeleteClaim" | "MakeClaim";
      readonly subject: MemberFacts;
    }
  | {
      readonly kind: "CheckBackup" | "StartWorker";
      readonly subject: MemberFacts;
      readonly lastHash: string | undefined;
    }
  | { readonly kind: "CountOwners" | "ScaleDown" | "ReadClaim"; readonly subject: MemberFacts }
  | { readonly kind: "CheckBucket"; readonly subject: MemberFacts }
  | { readonly kind: "CopyFromBucket"; readonly subject: MemberFacts }
  | { readonly kind: "EndChain"; readonly configMap: Manifest }
  | { readonly kind: "Move"; readonly move: MoveAction }
  | { readonly kind: "NoteHash"; readonly lastHash: string }
  | { readonly kind: "ReleaseWorker"; readonly worker: WorkerFacts }
  | { readonly kind: "RemoveWorker"; readonly worker: WorkerFacts };

export interface Step extends TaskState {
  readonly act?: TaskAction;
}

export interface TaskInput {
  readonly facts: Facts;
  readonly task: TimeCoinTask;
  readonly plan: TaskPlan;
  readonly findings: Findings;
}

/** How long a pod may wait for a node, a volume or its image before a task that can abort does so. */
const START_MS = 300_000;

/** `work` replaces the steps that are taken while the member is stopped. */
export function nextStep(
  input: TaskInput,
  work?: (input: TaskInput, subject: MemberFacts) => Step,
): Step {
  const { facts, task, plan } = input;
  if (task.status.failure !== undefined) return ended(input, refused(task.status.failure));
  const subjects = subjectsOf(facts, task);
  const [subject] = subjects;
  if (subject === undefined || subjects.length < plan.members.length)
    return ended(input, refused(`${plan.members.join(", ")}: a member was removed`));
  if (task.status.step === "Rotating") return rotating(input, subject);
  if (task.status.step === "Preparing")
    return (task.spec.action === "RotateKey" ? creatingKey : preparing)(input, subject);
  // A pod cannot start without a Secret that it mounts. Ending the task lets the member run with its old key.
  const fault = nextKeyFault(facts, subject, input.findings.nextKey);
  if (fault !== undefined)
    return refused(`${fault}. The key was not sent to the chain. Create a new task`);
  if (task.status.step === "Starting") return starting(input, subjects);
  const obstacle = task.spec.action === "Snapshot" ? whyNoBackup(input, subject) : undefined;
  if (obstacle !== undefined) return aborted(obstacle);
  const { height = 0 } = healthOf(facts);
  if (plan.signedUpTo !== undefined && height > plan.signedUpTo)
    return ended(input, refused(`a member has block ${height} now, so the plan is outdated`));
  const up = subjects.find((each) => !isDown(facts, each));
  if (up !== undefined) return running(whyUp(input, up));
  if (task.spec.action === "RotateKey") return startingWithBothKeys(facts, subject);
  if (task.status.step === "Stopping") return running("the work starts", { step: "Working" });
  return work?.(input, subject) ?? claimStep(input, subject) ?? working(input, subjects);
}

const withSignerTrouble = (facts: Facts, subject: MemberFacts, doing: string): string =>
  [doing, signerTrouble(facts, subject.member.name, subject) ?? []].flat().join(": ");

/** A signer that must mount the new key is replaced while its node is down. */
const startingWithBothKeys = (facts: Facts, subject: MemberFacts): Step =>
  usesSigner(subject) && !isSignerReady(subject.signer)
    ? running(withSignerTrouble(facts, subject, `${subject.member.name} waits for its signer`))
    : running(`${subject.member.name} starts with both keys`, { step: "Starting" });

/** The steps before the member stops: a Snapshot creates its claim, and a Restore checks its backup. */
function preparing({ facts, task, findings }: TaskInput, subject: MemberFacts): Step {
  const stops = running(`${subject.member.name} stops`, { step: "Stopping" });
  if (task.spec.action === "Snapshot" && findings.backup === "Missing")
    return { ...running("creating the backup's claim"), act: { kind: "MakeBackupClaim", subject } };
  const fault = whyNoClaim(task, findings);
  if (fault !== undefined) return aborted(fault);
  if (task.spec.action === "Snapshot") return stops;
  const name = checkerName(task);
  const checker = facts.workers.find((each) => each.name === name);
  if (checker === undefined)
    return {
      ...running(`pod ${name} starts`),
      act: { kind: "CheckBackup", subject, lastHash: findings.lastHash },
    };
  if (checker.hasPassed) return stops;
  const failure = workerFailure(facts, checker);
  return failure === undefined ? running(describeWorker(checker)) : aborted(failure);
}

const whyNoClaim = ({ spec }: TimeCoinTask, findings: Findings): string | undefined =>
  findings.backup === undefined || findings.backup === "Usable"
    ? undefined
    : (backupFault(spec, findings) ?? `claim ${spec.backup?.claimName} does not exist`);

export function workerFailure({ nowMs }: Facts, worker: WorkerFacts): string | undefined {
  const { name, message, hasFailed, createdAtMs } = worker;
  if (hasFailed) return `pod ${name} has failed: ${message}`;
  const isStuck = message !== "" && nowMs - createdAtMs > START_MS;
  return isStuck ? `pod ${name} did not start: ${message}` : undefined;
}

/** A backup does not change its member, so it aborts if it cannot succeed or if the chain needs the member. */
function whyNoBackup(
  { facts, task, findings }: TaskInput,
  subject: MemberFacts,
): string | undefined {
  const worker = facts.workers.find((each) => each.task === task.uid);
  if (worker?.hasPassed === true) return undefined;
  const { status, message } = reportedQuorate(facts, healthOf(facts));
  if (isVoter(subject) && !isMeantDown(facts, subject) && status !== "True")
    return `the chain needs ${subject.member.name}: ${message}`;
  return whyNoClaim(task, findings) ?? (worker && workerFailure(facts, worker));
}

export const describeWorker = ({ name, message }: WorkerFacts): string =>
  `pod ${name} ${message === "" ? "works" : `waits: ${message}`}`;

/** The Secret of the next key must exist and be valid before a pod mounts it. */
function creatingKey({ facts, plan, findings }: TaskInput, subject: MemberFacts): Step {
  const { nextKey = { state: "Unknown" } } = findings;
  const { member, identity } = subject;
  const secret = keysName(facts.network.name, { ...member, keyNumber: plan.keyNumber });
  if (nextKey.state === "Unknown" || identity.state !== "Present")
    return running(`the key of ${member.name} is not known`);
  // An outdated signer creates no key, and its rollout waits for this task.
  const awaitsRollout =
    createsKeysInVault(facts.network.spec) &&
    dependsOnSigner(subject) &&
    isSignerOutdated(subject.signer);
  if (nextKey.state === "Missing" && awaitsRollout)
    return refused(
      `the signer of ${member.name} must get its new settings first. ${member.name} keeps its key. Create a new task, which starts after that rollout`,
    );
  if (nextKey.state === "Missing")
    return {
      ...running(withSignerTrouble(facts, subject, `creating Secret ${secret}`)),
      act: { kind: "MakeKey", subject },
    };
  const fault = nextKeyFault(facts, subject, nextKey);
  if (fault === undefined) return running(`${member.name} stops`, { step: "Stopping" });
  return { reason: "Failed", message: `${fault}. Delete it` };
}

/**
 * A key is sent to the chain only if it is both in its Secret and in the running node
 * (docs/design/custody.md#rotation).
 */
function rotating({ facts, task, plan, findings }: TaskInput, subject: MemberFacts): Step {
  const { listed, own, nextKey = { state: "Unknown" } } = findings;
  const { name, keyNumber } = subject.member;
  const secret = keysName(facts.network.name, { name, keyNumber: plan.keyNumber });
  if (keyNumber === plan.keyNumber) {
    const where = isInVault(subject.identity)
      ? `in Vault that is named in Secret ${secret}. Back up Vault and that Secret`
      : `in Secret ${secret}. Back it up`;
    const message = `${name} has the key ${where}. Its pod is replaced once more, to drop the old key`;
    return { reason: "Done", message };
  }
  if (subject.chainState === "Ejected") return refused(`evidence has ejected ${name}`);
  const holder =
    podsWithKeys(subject)
      .map((pod) => `pod ${pod}`)
      .join(" or ") || `the pod of ${name}`;
  const saved = nextKey.state === "Present" ? nextKey.identity.publicKey : undefined;
  if (listed?.formerKey !== undefined) {
    const onChain = `the chain has key ${listed.publicKey} for ${name}`;
    if (saved !== listed.publicKey && nextKey.state !== "Unknown")
      return refused(
        `${onChain}, and Secret ${secret} does not hold it. If that Secret was lost, restore it: ${holder} may have the last copy (docs/incidents/recovery.md). Otherwise someone who knew the old key has changed it, and has the vote of ${name} now`,
      );
    return running(
      `${onChain}. It waits until ${name} has that block. If ${name} has lost its data, delete task ${task.name} and restore ${name}: it still gets the new key`,
    );
  }
  const fault = nextKeyFault(facts, subject, nextKey);
  if (fault !== undefined)
    return refused(
      `${fault}. The change may be on its way to the chain, so save the key from ${holder} (docs/incidents/recovery.md)`,
    );
  if (subject.pod?.ready !== true || own === undefined)
    return running(`the change of the key waits: ${name} is not ready, or does not respond`);
  if (saved === undefined || own.nextKey !== saved)
    return refused(`${name} does not hold the key in Secret ${secret}. Create a new task`);
  // With this mark the member keeps both keys for a while, if the task is deleted.
  if (facts.network.status.task?.isRotating !== true) return running("the key is changed next");
  return {
    ...running(withSignerTrouble(facts, subject, "sending the new key to the chain")),
    act: { kind: "Rotate", subject },
  };
}

/** The member has no pod, and the StatefulSet controller has seen that it must not create one. */
const isDown = (facts: Facts, subject: MemberFacts): boolean =>
  isGoingDown(facts, subject) && subject.workload?.observed !== false && subject.pod === undefined;

export const stoppingPod = ({ name }: PodFacts): string =>
  `pod ${name} stops. If its worker is gone, make sure that the machine is off, and delete the pod with --force`;

function whyUp({ facts, task }: TaskInput, subject: MemberFacts): string {
  const { member, pod } = subject;
  if (pod?.deleting === true) return stoppingPod(pod);
  const why = isGoingDown(facts, subject) ? undefined : whyNotStop(facts, task, subject);
  if (why === undefined) return `${member.name} stops`;
  return why.startsWith(`${member.name} `) ? why : `${member.name} may not stop yet: ${why}`;
}

/** What must be done to a claim before the worker starts. */
export function claimStep(
  { facts, task, plan, findings }: TaskInput,
  subject: MemberFacts,
): Step | undefined {
  const { claim, member } = subject;
  if (task.spec.action !== "Restore") return undefined;
  const name = claimName(facts.network.name, member.name);
  const fault = whyNoClaim(task, findings);
  if (fault !== undefined) return failed(fault, task);
  if (claim === undefined)
    return { ...running(`creating claim ${name}`), act: { kind: "MakeClaim", subject } };
  if (claim.deleting)
    return running(`claim ${name} is being deleted. If it stays, look at its finalizers`);
  const hasStarted = facts.workers.some((each) => each.task === task.uid && each.isOnClaim);
  // A claim without a mark has no data yet. Data is deleted only while the others decide blocks.
  const losesData = claim.uid === plan.deletesClaim || (claim.signsFor !== "" && !hasStarted);
  const why = losesData ? whyNotStop(facts, task, subject) : undefined;
  if (why !== undefined) return running(why);
  if (claim.uid !== plan.deletesClaim) return undefined;
  return { ...running(`deleting claim ${name}`), act: { kind: "DeleteClaim", subject } };
}

function working({ facts, task, findings }: TaskInput, subjects: readonly MemberFacts[]): Step {
  const reports: string[] = [];
  for (const subject of subjects) {
    const name = workerName(task, subject.member);
    const worker = facts.workers.find((each) => each.name === name);
    if (worker === undefined)
      return {
        ...running(`pod ${name} starts`),
        act: { kind: "StartWorker", subject, lastHash: findings.lastHash },
      };
    if (worker.binding === "Gated")
      return { ...running(`pod ${name} starts`), act: { kind: "ReleaseWorker", worker } };
    if (worker.hasFailed)
      return failed(
        `pod ${name} has failed: ${worker.message}. To try again, delete that pod`,
        task,
      );
    if (!worker.hasPassed)
      return running(`${describeWorker(worker)}. To give up, delete task ${task.name}`);
    reports.push(worker.message);
  }
  const { plan } = task.status;
  const result =
    plan?.signedUpTo === undefined
      ? reports.join("; ")
      : `${plan.members.join(", ")} may sign above height ${plan.signedUpTo}`;
  return running("the work is done", { step: "Starting", result });
}

const failed = (message: string, { name, status }: TimeCoinTask): Step => ({
  reason: "Failed",
  message: `${message}. Until then ${status.plan?.members.join(", ")} stays stopped. To give up and let it start, delete task ${name}`,
});

/** Returns `last` once the task's pods are gone. Even a finished pod keeps its claims from being deleted. */
export function ended({ facts, task }: TaskInput, last: Step): Step {
  const workers = facts.workers.filter((each) => each.task === task.uid);
  if (workers.length === 0) return last;
  const worker = workers.find(({ deleting }) => !deleting);
  return {
    ...running("removing the task's pods"),
    ...(worker && { act: { kind: "RemoveWorker", worker } }),
  };
}

/** The hash is stored outside the volume, so someone who edits a backup cannot adjust it. */
function recordingHash({ task: { spec, status }, findings }: TaskInput): Step | undefined {
  if (spec.action !== "Snapshot" || findings.backup !== "Usable") return undefined;
  const lastHash = /has the hash ([0-9a-f]{64})/.exec(status.result ?? "")?.[1];
  if (lastHash === undefined || lastHash === findings.lastHash) return undefined;
  return { ...running("recording the backup's last hash"), act: { kind: "NoteHash", lastHash } };
}

function starting(input: TaskInput, subjects: readonly MemberFacts[]): Step {
  const { task } = input;
  const recording = recordingHash(input);
  if (recording !== undefined) return ended(input, recording);
  const subject = input.facts.members.find(
    ({ member, claim }) => claim === undefined && input.plan.emptyClaims?.includes(member.name),
  );
  if (subject !== undefined) {
    const message = `creating the claim of ${subject.member.name}`;
    return ended(input, { ...running(message), act: { kind: "MakeClaim", subject } });
  }
  const away = subjects.find((each) => !isBack(input, each));
  if (away === undefined && task.spec.action === "RotateKey")
    return running("the key is changed next", { step: "Rotating" });
  if (away === undefined)
    return ended(input, { reason: "Done", message: task.status.result ?? "" });
  const why =
    away.pod?.noNode ||
    away.pod?.waiting ||
    signerTrouble(input.facts, away.member.name, away) ||
    "it starts or catches up";
  const message = `${away.member.name} does not take part yet (${why}). If it never does, read its log; deleting the task lets other changes continue`;
  return ended(input, running(message));
}

function isBack({ facts, task }: TaskInput, subject: MemberFacts): boolean {
  if (facts.network.spec.suspend || isStopped(facts, subject)) return true;
  if (validResponse(facts, subject, FRESH_MS) === undefined) return false;
  // Nobody signs while the chain is halted, and the next task may be the one that fixes that.
  const isHalted = quorateState(facts, healthOf(facts)).status !== "True";
  if (isHalted && task.spec.action !== "RecoverQuorum") return true;
  if (subject.pod?.ready !== true) return false;
  if (!isVoter(subject)) return true;
  return hasSignedSinceRestart(subject) && signingMembers(facts, FRESH_MS).has(subject.member.name);
}
