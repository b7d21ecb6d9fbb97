/**
 * The next step of a task that has begun and holds the permit. It follows from the saved plan and from what is there,
 * so the next pass goes on from whatever came of the last one. One act a pass at most. Pure.
 */
import type { TaskPlan, TimeCoinTask } from "../../api/task.ts";
import { claimName, keysName } from "../../desired/names.ts";
import {
  type Facts,
  FRESH_MS,
  hasSignedSinceRestart,
  isStopped,
  isVoter,
  type MemberFacts,
  type WorkerFacts,
} from "../../plan/facts.ts";
import {
  healthOf,
  quorateState,
  reportedQuorate,
  signingMembers,
  validResponse,
} from "../../plan/health/health.ts";
import { nextKeyFault } from "../../plan/keys/next-key.ts";
import { isGoingDown, isMeantDown, subjectsOf, whyNotStop } from "../../plan/permits/tasks.ts";
import { backupFault, type Findings } from "./findings.ts";
import { givenUp, refused, running, type TaskState } from "./states.ts";
import { checkerName, workerName } from "./worker-pod.ts";

export type Act =
  | {
      readonly kind: "MakeKey" | "Rotate" | "MakeBackupClaim" | "DeleteClaim" | "MakeClaim";
      readonly subject: MemberFacts;
    }
  | {
      readonly kind: "CheckBackup" | "StartWorker";
      readonly subject: MemberFacts;
      readonly lastHash: string | undefined;
    }
  | { readonly kind: "NoteHash"; readonly lastHash: string }
  | { readonly kind: "RemoveWorker"; readonly worker: WorkerFacts };

export interface Step extends TaskState {
  readonly act?: Act;
}

export interface Scene {
  readonly facts: Facts;
  readonly task: TimeCoinTask;
  readonly plan: TaskPlan;
  readonly findings: Findings;
}

/** How long a pod may wait for a node, a volume or its image, where its task can give up. */
const START_MS = 300_000;

export function nextStep(scene: Scene): Step {
  const { facts, task, plan } = scene;
  if (task.status.failure !== undefined) return ended(scene, refused(task.status.failure));
  const subjects = subjectsOf(facts, task);
  const [subject] = subjects;
  if (subject === undefined || subjects.length < plan.members.length)
    return ended(scene, refused(`${plan.members.join(", ")}: a member was removed`));
  if (task.status.step === "Rotating") return rotating(scene, subject);
  if (task.status.step === "Preparing")
    return (task.spec.action === "RotateKey" ? makingKey : preparing)(scene, subject);
  // No pod starts without a Secret that it mounts. The end of the task lets the member run with its old key.
  const fault = nextKeyFault(facts, subject, scene.findings.nextKey);
  if (fault !== undefined) return refused(`${fault}. The chain was not told. Make a new task`);
  if (task.status.step === "Starting") return starting(scene, subjects);
  const hopeless = task.spec.action === "Snapshot" ? whyNoBackup(scene, subject) : undefined;
  if (hopeless !== undefined) return givenUp(hopeless);
  const { height = 0 } = healthOf(facts);
  if (plan.signedUpTo !== undefined && height > plan.signedUpTo)
    return ended(scene, refused(`a member has block ${height} now, so the plan holds no more`));
  const up = subjects.find((each) => !isDown(facts, each));
  if (up !== undefined) return running(whyUp(scene, up));
  if (task.spec.action === "RotateKey")
    return running(`${subject.member.name} starts with both keys`, { step: "Starting" });
  if (task.status.step === "Stopping") return running("the work begins", { step: "Working" });
  return claimStep(scene, subject) ?? working(scene, subjects);
}

/** What is done while the member still runs: a backup gets its claim, or is checked before it is restored. */
function preparing({ facts, task, findings }: Scene, subject: MemberFacts): Step {
  const stops = running(`${subject.member.name} stops`, { step: "Stopping" });
  if (task.spec.action === "Snapshot" && findings.backup === "Missing")
    return { ...running("the backup gets its claim"), act: { kind: "MakeBackupClaim", subject } };
  const fault = whyNoClaim(task, findings);
  if (fault !== undefined) return givenUp(fault);
  if (task.spec.action === "Snapshot") return stops;
  const name = checkerName(task);
  const checker = facts.workers.find((each) => each.name === name);
  if (checker === undefined)
    return {
      ...running(`pod ${name} starts`),
      act: { kind: "CheckBackup", subject, lastHash: findings.lastHash },
    };
  if (checker.hasPassed) return stops;
  const failure = whyNoEnd(facts, checker);
  return failure === undefined ? running(doing(checker)) : givenUp(failure);
}

const whyNoClaim = ({ spec }: TimeCoinTask, findings: Findings): string | undefined =>
  findings.backup === undefined || findings.backup === "Usable"
    ? undefined
    : (backupFault(spec, findings) ?? `claim ${spec.backup?.claimName} is not there`);

function whyNoEnd({ nowMs }: Facts, worker: WorkerFacts): string | undefined {
  const { name, words, hasFailed, createdAtMs } = worker;
  if (hasFailed) return `pod ${name} has failed: ${words}`;
  const isStuck = words !== "" && nowMs - createdAtMs > START_MS;
  return isStuck ? `pod ${name} did not start: ${words}` : undefined;
}

/** A backup changes nothing of its member. So it does not keep the member down in vain, or while the chain needs it. */
function whyNoBackup({ facts, task, findings }: Scene, subject: MemberFacts): string | undefined {
  const worker = facts.workers.find((each) => each.task === task.uid);
  if (worker?.hasPassed === true) return undefined;
  const { status, message } = reportedQuorate(facts, healthOf(facts));
  if (isVoter(subject) && !isMeantDown(facts, subject) && status !== "True")
    return `the chain needs ${subject.member.name}: ${message}`;
  return whyNoClaim(task, findings) ?? (worker && whyNoEnd(facts, worker));
}

const doing = ({ name, words }: WorkerFacts): string =>
  `pod ${name} ${words === "" ? "works" : `waits: ${words}`}`;

/** The Secret of the next key must be there and whole before a pod mounts it. */
function makingKey({ facts, plan, findings }: Scene, subject: MemberFacts): Step {
  const { nextKey = { state: "Unknown" } } = findings;
  const { member, identity } = subject;
  const secret = keysName(facts.network.name, { ...member, keyNumber: plan.keyNumber });
  if (nextKey.state === "Unknown" || identity.state !== "Present")
    return running(`the key of ${member.name} is not known`);
  if (nextKey.state === "Missing")
    return { ...running(`Secret ${secret} is made`), act: { kind: "MakeKey", subject } };
  const fault = nextKeyFault(facts, subject, nextKey);
  if (fault === undefined) return running(`${member.name} stops`, { step: "Stopping" });
  return { reason: "Failed", message: `${fault}. Delete it` };
}

/** The chain is told only of a key that is both in its Secret and in the running node (docs/adr/0061). */
function rotating({ facts, task, plan, findings }: Scene, subject: MemberFacts): Step {
  const { listed, own, nextKey = { state: "Unknown" } } = findings;
  const { name, keyNumber } = subject.member;
  const secret = keysName(facts.network.name, { name, keyNumber: plan.keyNumber });
  if (keyNumber === plan.keyNumber) {
    const message = `${name} has the key in Secret ${secret}. Back it up. Its pod is replaced once more, to drop the old key`;
    return { reason: "Done", message };
  }
  if (subject.chainState === "Ejected") return refused(`evidence has ejected ${name}`);
  const saved = nextKey.state === "Present" ? nextKey.identity.publicKey : undefined;
  if (listed?.formerKey !== undefined) {
    const told = `the chain has key ${listed.publicKey} for ${name}`;
    if (saved !== listed.publicKey && nextKey.state !== "Unknown")
      return refused(
        `${told}, and Secret ${secret} does not hold it. If that Secret was lost, put it back: the pod of ${name} may have the last copy (docs/operations/recovery.md). Else somebody who knew the old key has changed it, and has the vote of ${name} now`,
      );
    return running(
      `${told}. It waits until ${name} has that block. If ${name} has lost its data, delete task ${task.name} and restore ${name}: it gets the new key all the same`,
    );
  }
  const fault = nextKeyFault(facts, subject, nextKey);
  if (fault !== undefined)
    return refused(
      `${fault}. The change may be on its way to the chain, so save the key from the pod of ${name} (docs/operations/recovery.md)`,
    );
  if (subject.pod?.ready !== true || own === undefined)
    return running(`the change of the key waits: ${name} is not ready, or does not answer`);
  if (saved === undefined || own.nextKey !== saved)
    return refused(`${name} does not hold the key in Secret ${secret}. Make a new task`);
  // With this mark the member keeps both keys for a while, if the task is deleted.
  if (facts.network.status.task?.isRotating !== true) return running("the key is changed next");
  return { ...running("the chain is told of the new key"), act: { kind: "Rotate", subject } };
}

/** It has no pod, and Kubernetes knows that it must make none. */
const isDown = (facts: Facts, subject: MemberFacts): boolean =>
  isGoingDown(facts, subject) && subject.workload?.observed !== false && subject.pod === undefined;

function whyUp({ facts, task }: Scene, subject: MemberFacts): string {
  const { member, pod } = subject;
  if (pod?.deleting === true)
    return `pod ${pod.name} stops. If its worker is gone, make sure that the machine is off, and delete the pod with --force`;
  const why = isGoingDown(facts, subject) ? undefined : whyNotStop(facts, task, subject);
  if (why === undefined) return `${member.name} stops`;
  return why.startsWith(`${member.name} `) ? why : `${member.name} may not stop yet: ${why}`;
}

/** What must be done to a claim before the worker starts. */
function claimStep({ facts, task, plan, findings }: Scene, subject: MemberFacts): Step | undefined {
  const { claim, member } = subject;
  if (task.spec.action !== "Restore") return undefined;
  const name = claimName(facts.network.name, member.name);
  const fault = whyNoClaim(task, findings);
  if (fault !== undefined) return failed(fault, task);
  if (claim === undefined)
    return { ...running(`claim ${name} is made`), act: { kind: "MakeClaim", subject } };
  if (claim.deleting)
    return running(`claim ${name} is being deleted. If it stays, look at its finalizers`);
  const hasBegun = facts.workers.some((each) => each.task === task.uid && each.isOnClaim);
  // A claim without a mark has no data yet. Data is given up only while the others decide blocks.
  const losesData = claim.uid === plan.deletesClaim || (claim.signsFor !== "" && !hasBegun);
  const why = losesData ? whyNotStop(facts, task, subject) : undefined;
  if (why !== undefined) return running(why);
  if (claim.uid !== plan.deletesClaim) return undefined;
  return { ...running(`claim ${name} is deleted`), act: { kind: "DeleteClaim", subject } };
}

function working({ facts, task, findings }: Scene, subjects: readonly MemberFacts[]): Step {
  const reports: string[] = [];
  for (const subject of subjects) {
    const name = workerName(task, subject.member);
    const worker = facts.workers.find((each) => each.name === name);
    if (worker === undefined)
      return {
        ...running(`pod ${name} starts`),
        act: { kind: "StartWorker", subject, lastHash: findings.lastHash },
      };
    if (worker.hasFailed)
      return failed(`pod ${name} has failed: ${worker.words}. To try again, delete that pod`, task);
    if (!worker.hasPassed) return running(`${doing(worker)}. To give up, delete task ${task.name}`);
    reports.push(worker.words);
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

/** `last`, once no pod of the task is left. A pod that has ended still keeps its claims from being deleted. */
function ended({ facts, task }: Scene, last: Step): Step {
  const workers = facts.workers.filter((each) => each.task === task.uid);
  if (workers.length === 0) return last;
  const worker = workers.find(({ deleting }) => !deleting);
  return {
    ...running("its pods are removed"),
    ...(worker && { act: { kind: "RemoveWorker", worker } }),
  };
}

/** The hash is kept outside of the volume. So whoever edits a backup cannot make the hash fit. */
function notingHash({ task: { spec, status }, findings }: Scene): Step | undefined {
  if (spec.action !== "Snapshot" || findings.backup !== "Usable") return undefined;
  const lastHash = /has the hash ([0-9a-f]{64})/.exec(status.result ?? "")?.[1];
  if (lastHash === undefined || lastHash === findings.lastHash) return undefined;
  return { ...running("the backup's last hash is noted"), act: { kind: "NoteHash", lastHash } };
}

function starting(scene: Scene, subjects: readonly MemberFacts[]): Step {
  const { task } = scene;
  const noting = notingHash(scene);
  if (noting !== undefined) return ended(scene, noting);
  const away = subjects.find((each) => !isBack(scene, each));
  if (away === undefined && task.spec.action === "RotateKey")
    return running("the key is changed next", { step: "Rotating" });
  if (away === undefined)
    return ended(scene, { reason: "Done", message: task.status.result ?? "" });
  const why = away.pod?.noNode || away.pod?.waiting || "it starts or catches up";
  const message = `${away.member.name} does not take part yet (${why}). If it never does, read its log; deleting the task lets other changes go on`;
  return ended(scene, running(message));
}

function isBack({ facts, task }: Scene, subject: MemberFacts): boolean {
  if (facts.network.spec.suspend || isStopped(facts, subject)) return true;
  if (validResponse(facts, subject, FRESH_MS) === undefined) return false;
  // Where the chain stands nobody signs, and the next task may be what mends that.
  const stands = quorateState(facts, healthOf(facts)).status !== "True";
  if (stands && task.spec.action !== "RecoverQuorum") return true;
  if (subject.pod?.ready !== true) return false;
  if (!isVoter(subject)) return true;
  return hasSignedSinceRestart(subject) && signingMembers(facts, FRESH_MS).has(subject.member.name);
}
