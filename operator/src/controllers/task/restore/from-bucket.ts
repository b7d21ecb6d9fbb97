/**
 * The action Restore with the bucket as its source. One pod checks the backup before any member stops or gets a claim.
 * Then the pods of all members of the plan run at once.
 */

import { ask } from "@timecoin/sdk/client/rpc-client";
import { z } from "zod";
import type { BucketSpec, StoredBackup } from "../../../api/backup-spec.ts";
import type { Manifest } from "../../../api/manifest.ts";
import type { TimeCoinNetwork } from "../../../api/network.ts";
import type { TaskSpec } from "../../../api/task.ts";
import { named } from "../../../api/wording.ts";
import { bucketUrlOf, restoreBucketOf } from "../../../desired/backup/bucket.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { bucketPodsOf } from "../../../observe/backup/bucket-pods.ts";
import { accessTo } from "../../../observe/backup/bucket-secret.ts";
import { resultOrNothing } from "../../../observe/membership/validator-list.ts";
import { type BucketPodFacts, intactHeightIn } from "../../../plan/backup/facts.ts";
import type { MemberFacts } from "../../../plan/facts.ts";
import { healthOf, quorateState } from "../../../plan/health/health.ts";
import { guardsOldBlocks, keepsAllBlocks } from "../../../plan/storage/copies.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import type {
  ActionModule,
  Job,
  PlanInput,
  Proposal,
  Step,
  TaskContext,
  TaskInput,
} from "../action.ts";
import { checkJob, claimJob, jobName, runJobs } from "../jobs.ts";
import { planForMember } from "../member-plan.ts";
import { beforeWork, type Subjects, starting, withSubjects, worked } from "../member-steps.ts";
import { aborted, failed, howToGiveUp, refused, running } from "../states.ts";
import { bucketWorkerPod } from "./bucket-pod.ts";
import { countCopies } from "./copies.ts";
import { type RestoreFindings, restoreOf, restoreOfAll } from "./plan.ts";
import { claimStep } from "./restore.ts";

interface BucketFindings extends RestoreFindings {
  readonly pods: readonly BucketPodFacts[];
  /** Why the checked backup is not a part of the members' chain. */
  readonly otherHistory?: string | undefined;
}

type Input = TaskInput<BucketFindings>;

export const RESTORE_FROM_BUCKET: ActionModule<BucketFindings> = {
  read,
  plan,
  prepares: () => true,
  next: (input) => withSubjects(input, next),
  pod,
};

/** One member takes the network's own backups. All members come from the bucket of spec.restore. */
const bucketOfTask = (network: TimeCoinNetwork, { member }: TaskSpec): BucketSpec | undefined =>
  (member === undefined ? undefined : network.spec.backup?.bucket) ?? restoreBucketOf(network);

const endOf = (pods: readonly BucketPodFacts[], name: string): BucketPodFacts["end"] =>
  pods.find((each) => each.name === name)?.end;

async function read(context: TaskContext): Promise<BucketFindings> {
  const { options, view, task } = context;
  const pods = bucketPodsOf(options.reflectors, view.facts.network);
  const backup = endOf(pods, jobName(task, "check"))?.backup;
  if (backup === undefined || task.status.step !== "Preparing")
    return { pods, ...(await countCopies(context)) };
  return { pods, otherHistory: await otherHistoryOf(options, view, backup) };
}

/**
 * After a restore, the bucket may hold blocks that were given up. They are validly signed, so a member with them would
 * show the others a fork, and all would halt.
 */
async function otherHistoryOf(
  { collector }: ReconcileOptions,
  { key, facts }: NetworkView,
  { id, height, hash, blockTime }: StoredBackup,
): Promise<string | undefined> {
  const advice = "It is of a history that was given up. Name another one in backupId";
  const hashes = await Promise.all(
    [...collector.clientsOf(key)]
      .filter(([name]) => facts.members.some(({ member }) => member.name === name))
      .map(([, client]) => resultOrNothing(ask(client, "getblockhash", { height }, z.string()))),
  );
  const others = hashes.filter((each) => each !== undefined && each !== hash).length;
  const same = hashes.filter((each) => each === hash).length;
  if (others > same) return `the members have another block ${height} than backup ${id}. ${advice}`;
  const health = healthOf(facts);
  const isRunning = quorateState(facts, health).status === "True";
  const isAhead = same === 0 && isRunning && height > (health.height ?? 0);
  return isAhead
    ? `backup ${id} has a block ${height} of ${blockTime}, which the running chain has not reached. ${advice}`
    : undefined;
}

function plan(input: PlanInput<BucketFindings>): Proposal {
  const { facts, spec } = input;
  if (bucketOfTask(facts.network, spec) === undefined)
    return refused(`network ${facts.network.name} has no spec.backup, which names the bucket`);
  return spec.member === undefined ? restoreOfAll(facts, spec) : planForMember(input, restoreOf);
}

function next(input: Input, subjects: Subjects): Step {
  const { step } = input.task.status;
  if (step === "Preparing") return checking(input, subjects[0]);
  if (step === "Starting") return starting(input, subjects);
  return (
    beforeWork(input, subjects) ??
    subjects.map((each) => claimStep(input, each)).find(Boolean) ??
    copying(input, subjects)
  );
}

function withWayOn(failure: string): string {
  const height = intactHeightIn(failure);
  if (height === undefined) return failure;
  return `${failure}. Put the object back and repeat the task, or leave out the later blocks with untilHeight ${height}`;
}

/** Why the backup ends before the last shipped block, although the task does not ask for that. */
function whyTooShort(
  { facts, task }: Input,
  { id, height, blockTime }: StoredBackup,
  leftOutHeight: number | undefined,
): string | undefined {
  const { untilHeight, backupId } = task.spec;
  if (untilHeight !== undefined) return undefined;
  const orElse = `or leave out the later blocks with untilHeight ${height}`;
  if (leftOutHeight !== undefined && task.spec.lastHash !== undefined)
    return `lastHash names block ${height}, and blocks are shipped up to ${leftOutHeight}. Remove lastHash, ${orElse}`;
  const { shipped } = facts.network.status.backup ?? {};
  // A running chain has always shipped more since the check, and gives the member those blocks.
  const isRunning = quorateState(facts, healthOf(facts)).status === "True";
  if (shipped === undefined || backupId !== undefined || isRunning) return undefined;
  return shipped.height > height && shipped.blockTime >= blockTime
    ? `backup ${id} ends at block ${height}, and blocks were shipped up to ${shipped.height}. Name a newer backup in backupId, ${orElse}`
    : undefined;
}

function checking(input: Input, subject: MemberFacts): Step {
  const { facts, task, findings } = input;
  const job = checkJob(task, subject);
  const { backup, failure, leftOutHeight } = endOf(findings.pods, job.name) ?? {};
  const step = runJobs(input, "CheckBucket", [job], (cause) =>
    aborted(withWayOn(failure?.message ?? cause)),
  );
  if (step !== undefined) return step;
  if (findings.otherHistory !== undefined) return aborted(findings.otherHistory);
  if (backup === undefined) return aborted(`pod ${job.name} has reported no backup`);
  const shortfall = whyTooShort(input, backup, leftOutHeight);
  if (shortfall !== undefined) return aborted(shortfall);
  const bucket = bucketOfTask(facts.network, task.spec);
  const fields = { backup, ...(bucket && { bucket: bucketUrlOf(bucket) }) };
  return running(`backup ${backup.id} is valid`, { step: "Stopping", ...fields });
}

function copying(input: Input, subjects: Subjects): Step {
  const { facts, task, findings } = input;
  const jobs = subjects.map((subject) => claimJob(task, subject));
  const step = runJobs(input, "CopyFromBucket", jobs, (cause, { name }) =>
    failed(
      `${endOf(findings.pods, name)?.failure?.message ?? cause}. To try again, delete pod ${name}${howToGiveUp(task)}`,
    ),
  );
  if (step !== undefined) return step;
  const { backup } = task.status;
  const members = named(input.plan.members, "has", "have");
  const [aside] = jobs.flatMap(({ name }) => endOf(findings.pods, name)?.oldChain ?? []);
  const isArchive = guardsOldBlocks(facts) && subjects.some((each) => keepsAllBlocks(facts, each));
  const first = backup?.firstHeight ?? 1;
  const lack = isArchive && first > 1 ? `. That backup has no blocks below ${first}` : "";
  return worked(
    `${members} backup ${backup?.id}, whose last block ${backup?.height} has the hash ${backup?.hash}${lack}${aside === undefined ? "" : `. The old chain is in ${aside}`}`,
  );
}

async function pod(context: TaskContext, job: Job): Promise<Manifest> {
  const { options, view, task } = context;
  const bucket = bucketOfTask(view.facts.network, task.spec);
  if (bucket === undefined) throw new TerminalError("spec.backup, which names the bucket, is gone");
  const access = await accessTo(options.http, view.facts.network, bucket);
  if ("fault" in access) throw new TerminalError(access.fault);
  return bucketWorkerPod(context, view.facts, job, access);
}
