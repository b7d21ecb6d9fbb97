/**
 * The plan and the steps of a Restore from the bucket, as far as they differ from other restores. One pod checks the
 * backup before any member stops or gets a claim. Then the pods of all its members run at once. Pure.
 */
import type { TaskPlan, TaskSpec } from "../../api/task.ts";
import { counted, named } from "../../api/wording.ts";
import { failureOfPod } from "../../plan/backup/facts.ts";
import { hasPeersOutside } from "../../plan/backup/restore.ts";
import { type Facts, type MemberFacts, STALE_MS } from "../../plan/facts.ts";
import { validResponse } from "../../plan/health/health.ts";
import { subjectsOf } from "../../plan/permits/tasks.ts";
import { guardsOldBlocks, keepsAllBlocks } from "../../plan/storage/copies.ts";
import { bucketOfTask } from "./bucket-findings.ts";
import { aborted, refused, running, type TaskState, unsafe } from "./states.ts";
import { claimStep, nextStep, type Step, type TaskInput } from "./steps.ts";
import { checkerName, workerName } from "./worker-pod.ts";

/** Why the task cannot use a bucket; undefined if it can, or needs none. */
export const withoutBucket = ({ network }: Facts, spec: TaskSpec): TaskState | undefined =>
  spec.source === "Bucket" && bucketOfTask(network, spec) === undefined
    ? refused(`network ${network.name} has no spec.backup, which names the bucket`)
    : undefined;

export const describeChoice = ({ backupId }: TaskSpec): string =>
  backupId === undefined
    ? "the newest verified backup in the bucket"
    : `backup ${backupId} in the bucket`;

/** Members cannot sync from a pruned backup, and a halted chain makes no snapshot. So each gets the backup itself. */
export function restoreOfAll(
  facts: Facts,
  spec: TaskSpec,
): Omit<TaskPlan, "genesisHash"> | TaskState {
  const mayHaveBlocks = (each: MemberFacts) =>
    each.transfer !== undefined ||
    ((each.claim?.signsFor ?? "") !== "" && validResponse(facts, each, STALE_MS)?.height !== 0);
  const holders = facts.members.filter(mayHaveBlocks).map(({ member }) => member.name);
  if (holders.length > 0)
    return unsafe(
      `${named(holders, "has", "have")} data. Without a member, a Restore is only for a network that has no blocks. Restore one member at a time`,
    );
  const members = facts.members.map(({ member }) => member.name);
  return {
    members,
    keepsOldChain: true,
    steps: [
      `Check ${describeChoice(spec)}.`,
      `Stop all ${counted(members.length, "member")}, and create the claims that are missing.`,
      "Copy the backup to each claim, verify it, and start the members. A chain that is on a claim is set aside.",
    ],
    risks: [
      hasPeersOutside(facts)
        ? "If external nodes have continued the chain, the validators sync from them and sign after ten more blocks, without another task. No other node may run with their keys (docs/incidents/restore.md)."
        : "The chain is then halted at the backup's last block. Without external peers, no validator signs until a RecoverQuorum task has run (docs/incidents/restore.md).",
    ],
  };
}

export function nextBucketStep(input: TaskInput): Step {
  const { step, failure } = input.task.status;
  const subjects = subjectsOf(input.facts, input.task);
  const [first] = subjects;
  if (step === "Preparing" && failure === undefined && first !== undefined)
    return checkingBucket(input, first);
  const ofClaims = () => subjects.map((each) => claimStep(input, each)).find(Boolean);
  return nextStep(input, () => ofClaims() ?? copyingFromBucket(input, subjects));
}

function checkingBucket({ facts, task, findings }: TaskInput, subject: MemberFacts): Step {
  const { pods = [], otherHistory } = findings.bucket ?? {};
  const name = checkerName(task);
  const checker = pods.find((each) => each.name === name);
  if (checker === undefined)
    return { ...running(`pod ${name} starts`), act: { kind: "CheckBucket", subject } };
  const failure = failureOfPod(checker, facts.nowMs) ?? otherHistory;
  if (failure !== undefined) return aborted(failure);
  if (checker.end === undefined)
    return running(
      `pod ${name} ${checker.waiting ? `waits: ${checker.waiting}` : "checks the backup"}`,
    );
  const { backup } = checker.end;
  if (backup === undefined) return aborted(`pod ${name} has reported no backup`);
  const { member, backupId } = task.spec;
  const needsAll = member !== undefined && keepsAllBlocks(facts, subject) && guardsOldBlocks(facts);
  if (needsAll && backupId === undefined && backup.firstHeight > 1)
    return aborted(
      `backup ${backup.id} begins at block ${backup.firstHeight}, and ${member} is to keep all blocks. Name a backup that has block 1 in backupId, or this one to go without the old blocks`,
    );
  return running(`backup ${backup.id} is valid`, { step: "Stopping", backup });
}

function copyingFromBucket(
  { facts, task, findings }: TaskInput,
  subjects: readonly MemberFacts[],
): Step {
  const work = subjects.map((subject) => {
    const name = workerName(task, subject.member);
    const worker = facts.workers.find((each) => each.name === name);
    return { subject, name, worker, pod: findings.bucket?.pods.find((each) => each.name === name) };
  });
  for (const { subject, name, worker } of work)
    if (worker === undefined)
      return { ...running(`pod ${name} starts`), act: { kind: "CopyFromBucket", subject } };
  // They are released together, because the scheduler does not count a pod that has ended when it spreads the others.
  for (const { name, worker } of work)
    if (worker?.binding === "Gated")
      return { ...running(`pod ${name} starts`), act: { kind: "ReleaseWorker", worker } };
  const giveUp = `To give up, delete task ${task.name}`;
  const broken = work.find(({ worker }) => worker?.hasFailed);
  if (broken !== undefined) {
    const { name, pod, worker } = broken;
    const cause = pod?.end?.failure?.message ?? worker?.message;
    return { reason: "Failed", message: `${cause}. To try again, delete pod ${name}. ${giveUp}` };
  }
  const busy = work.filter(({ worker }) => worker?.hasPassed !== true);
  const waits = busy.find(({ worker }) => worker?.message !== "");
  if (waits !== undefined)
    return running(`pod ${waits.name} waits: ${waits.worker?.message}. ${giveUp}`);
  if (busy.length > 0)
    return running(`${counted(busy.length, "pod copies", "pods copy")} the backup. ${giveUp}`);
  const { backup } = task.status;
  const members = named(task.status.plan?.members ?? [], "has", "have");
  const aside = work.flatMap(({ pod }) => pod?.end?.oldChain ?? [])[0];
  const result = `${members} backup ${backup?.id}, whose last block ${backup?.height} has the hash ${backup?.hash}${aside === undefined ? "" : `. The old chain is in ${aside}`}`;
  return running("the work is done", { step: "Starting", result });
}
