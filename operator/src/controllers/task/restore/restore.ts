/** The action Restore with a claim or the peers as its source: replaces the chain of one member. */

import type { JsonObject, Manifest } from "../../../api/manifest.ts";
import type { TimeCoinTask } from "../../../api/task.ts";
import { claimName } from "../../../desired/names.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import type { Facts, MemberFacts } from "../../../plan/facts.ts";
import { whyNotStop } from "../../../plan/permits/tasks.ts";
import {
  type ActionModule,
  acting,
  type Job,
  type Step,
  type TaskContext,
  type TaskInput,
} from "../action.ts";
import { BACKUP_ARGS, backupMounts, readBackupClaim, whyNoClaim } from "../backup-claim.ts";
import { deletePlannedClaim, makeClaim } from "../claims.ts";
import { checkJob, claimJob, ended, outputOf, removing, runJobs } from "../jobs.ts";
import { planForMember } from "../member-plan.ts";
import {
  beforeWork,
  failedWhileStopped,
  prepared,
  type Subjects,
  starting,
  withSubjects,
  worked,
  working,
} from "../member-steps.ts";
import { aborted, running } from "../states.ts";
import { chainArgs, dataMount, taskPod } from "../task-pod.ts";
import { countCopies } from "./copies.ts";
import { type RestoreFindings, restoreOf } from "./plan.ts";

type Input = TaskInput<RestoreFindings>;

export const RESTORE: ActionModule<RestoreFindings> = {
  read: async (context) => ({
    ...(await readBackupClaim(context)),
    ...(await countCopies(context)),
  }),
  plan: (input) => planForMember(input, restoreOf),
  prepares: ({ backup }) => backup !== undefined,
  next: (input) => withSubjects(input, next),
  pod,
};

function next(input: Input, subjects: Subjects): Step {
  const { facts, task, findings } = input;
  const [subject] = subjects;
  if (task.status.step === "Starting")
    return creatingEmptyClaims(input) ?? starting(input, subjects);
  const fault = whyNoClaim(task, findings);
  if (task.status.step === "Preparing") {
    if (fault !== undefined) return aborted(fault);
    return runJobs(input, "CheckBackup", [checkJob(task, subject)], aborted) ?? prepared(subject);
  }
  return (
    beforeWork(input, subjects) ??
    (fault === undefined ? claimStep(input, subject) : failedWhileStopped(fault, task)) ??
    working(input, subjects) ??
    worked(outputOf(facts, claimJob(task, subject).name))
  );
}

/** What must be done to a claim before the worker starts. */
export function claimStep(
  { facts, task, plan }: TaskInput,
  subject: MemberFacts,
): Step | undefined {
  const { claim, member } = subject;
  const name = claimName(facts.network.name, member.name);
  // If someone deletes the claim, the result of its pod no longer counts, and that pod would hold up the deletion.
  const own = facts.workers.filter((each) => each.name === claimJob(task, subject).name);
  if (claim?.deleting !== false && own.length > 0) return removing(own);
  if (claim === undefined) return acting(`creating claim ${name}`, "MakeClaim", makeClaim, subject);
  if (claim.deleting)
    return running(`claim ${name} is being deleted. If it stays, look at its finalizers`);
  const hasStarted = facts.workers.some((each) => each.task === task.uid && each.isOnClaim);
  // A claim without a mark has no data yet. Data is deleted only while the others decide blocks.
  const losesData = claim.uid === plan.deletesClaim || (claim.signsFor !== "" && !hasStarted);
  const why = losesData ? whyNotStop(facts, task, subject) : undefined;
  if (why !== undefined) return running(why);
  if (claim.uid !== plan.deletesClaim) return undefined;
  return acting(`deleting claim ${name}`, "DeleteClaim", deletePlannedClaim, subject);
}

function creatingEmptyClaims(input: TaskInput): Step | undefined {
  const subject = input.facts.members.find(
    ({ member, claim }) => claim === undefined && input.plan.emptyClaims?.includes(member.name),
  );
  const message = `creating the claim of ${subject?.member.name}`;
  return subject && ended(input, acting(message, "MakeClaim", makeClaim, subject));
}

/**
 * The key for which a restore records a lost sign state; undefined for a full node. It comes from the roster, because
 * the member's Secret may be missing or hold another key.
 */
export function publicKeyOf({ genesis }: Facts, { member }: MemberFacts): string | undefined {
  if (member.role !== "Validator") return undefined;
  const validators = genesis.state === "Present" ? genesis.genesis.roster.validators : [];
  const entry = validators.find(({ name }) => name === member.name);
  if (entry === undefined) throw new TerminalError(`the key of ${member.name} is missing`);
  return entry.publicKey;
}

/**
 * A restore would set aside a chain that has later blocks than the backup, and so fill the claim. It is a variable,
 * because an older image would refuse an unknown flag.
 */
export const oldChainEnv = ({ status }: TimeCoinTask): JsonObject[] =>
  status.plan?.keepsOldChain === true ? [] : [{ name: "TIMED_DELETE_OLD", value: "true" }];

function pod(context: TaskContext, job: Job, { lastHash }: RestoreFindings): Manifest {
  const { spec, status } = context.task;
  const data = dataMount(context, job);
  const keep = status.plan?.keepsOldChain === true ? ["--keep-old"] : [];
  if (spec.backup === undefined)
    return taskPod(context, job, { args: [...chainArgs("drop"), ...keep], mounts: [data] });
  const publicKey = publicKeyOf(context.view.facts, job.subject);
  const key = publicKey === undefined ? [] : ["--public-key", publicKey];
  // A variable, because an older image would refuse an unknown flag.
  const hash = lastHash === undefined ? [] : [{ name: "TIMED_LAST_HASH", value: lastHash }];
  return taskPod(context, job, {
    args: job.isCheck
      ? [...chainArgs("check"), ...BACKUP_ARGS]
      : [...chainArgs("restore"), ...BACKUP_ARGS, ...keep, ...key],
    container: { env: [...hash, ...(job.isCheck ? [] : oldChainEnv(context.task))] },
    mounts: [
      job.isCheck ? { ...data, source: { emptyDir: {} } } : data,
      ...backupMounts(context, true),
    ],
  });
}
