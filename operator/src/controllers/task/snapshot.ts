/** The action Snapshot: stops a member, and copies its chain to a claim. */

import { ChainSaved } from "@timecoin/sdk/node/backup";
import { largerOf } from "../../api/quantity.ts";
import { BACKUP_LABEL, LAST_HASH_ANNOTATION } from "../../desired/labels.ts";
import { templateOf } from "../../desired/member/member-template.ts";
import { KINDS } from "../../kube/kinds.ts";
import { type Facts, isVoter, type MemberFacts } from "../../plan/facts.ts";
import { needsCopy } from "../../plan/health/chain-copy.ts";
import { healthOf, reportedQuorate } from "../../plan/health/health.ts";
import { isMeantDown, rpcWarnings } from "../../plan/permits/tasks.ts";
import { lacksOldBlocks } from "../../plan/storage/copies.ts";
import { createOnce } from "../shared/bucket-objects.ts";
import {
  type ActionModule,
  acting,
  type Job,
  type Proposal,
  type Step,
  type TaskContext,
  type TaskInput,
} from "./action.ts";
import {
  BACKUP_ARGS,
  backupFault,
  backupMounts,
  type ClaimFindings,
  readBackupClaim,
  whyNoClaim,
} from "./backup-claim.ts";
import { extraClaim, lacksClass } from "./claims.ts";
import { claimJob, ended, outputOf, resultOf, runJobs, workerNamed } from "./jobs.ts";
import { type MemberInput, planForMember, takesVote } from "./member-plan.ts";
import {
  beforeWork,
  prepared,
  type Subjects,
  starting,
  withSubjects,
  worked,
} from "./member-steps.ts";
import { aborted, refused, waiting } from "./states.ts";
import { chainArgs, dataMount, taskPod } from "./task-pod.ts";

type Input = TaskInput<ClaimFindings>;

export const SNAPSHOT: ActionModule<ClaimFindings> = {
  read,
  plan: (input) => planForMember(input, snapshotOf, ", or name a full node, or set spec.suspend"),
  prepares: () => true,
  next: (input) => withSubjects(input, next),
  pod: (context, job) =>
    taskPod(context, job, {
      args: [...chainArgs("save"), ...BACKUP_ARGS],
      container: { env: [{ name: "TIMED_REPORT_FORMAT", value: "json" }] },
      mounts: [dataMount(context, job), ...backupMounts(context, false)],
    }),
};

async function read(context: TaskContext): Promise<ClaimFindings> {
  const found = await readBackupClaim(context);
  const name = found.backup === "Missing" ? context.task.spec.backup?.storageClassName : undefined;
  return (await lacksClass(context, name)) ? { backup: "NoClass" } : found;
}

function snapshotOf({ facts, spec, findings, subject }: MemberInput<ClaimFindings>): Proposal {
  const { member, claim } = subject;
  const { name } = member;
  const fault = backupFault(spec, findings);
  if (fault !== undefined) return refused(fault);
  if (findings.lastHash !== undefined)
    return refused(
      `claim ${spec.backup?.claimName} holds a backup already. Name another one. If you have emptied it, remove its annotation ${LAST_HASH_ANNOTATION}`,
    );
  if ((claim?.signsFor ?? "") === "") return waiting(`${name} has no data yet`);
  if (facts.members.length === 1 && takesVote(facts, spec, subject))
    return refused(
      `no other member would show whether the chain needs ${name} while it is down. Add a full node, or back up to a bucket, which stops no member`,
    );
  if (findings.backup === "NoClass")
    return refused(`StorageClass ${spec.backup?.storageClassName} does not exist`);
  return {
    members: [name],
    steps: [
      `Stop ${name}.`,
      `Copy its chain into claim ${spec.backup?.claimName}, and check the copy. No key and no sign state is copied.`,
      `Start ${name}.`,
    ],
    risks: [
      `${name} is down while the copy is made and checked.`,
      ...(lacksOldBlocks(facts, subject)
        ? [`${name} lacks old blocks, and so will the backup. Only its last hash proves it.`]
        : []),
      ...rpcWarnings(facts, [name]),
    ],
  };
}

function next(input: Input, subjects: Subjects): Step {
  const { facts, task, findings } = input;
  const { step } = task.status;
  const [subject] = subjects;
  if (step === "Preparing" && findings.backup === "Missing")
    return acting("creating the backup's claim", "MakeBackupClaim", makeBackupClaim, subject);
  if (step === "Starting") return recordingHash(input) ?? starting(input, subjects);
  const fault = whyNoClaim(task, findings);
  if (fault !== undefined) return aborted(fault);
  if (step === "Preparing") return prepared(subject);
  const job = claimJob(task, subject);
  if (workerNamed(facts, job.name)?.hasPassed === true) return saved(facts, job);
  // A Snapshot does not change its member, so it aborts if the chain needs that member.
  const { status, message } = reportedQuorate(facts, healthOf(facts));
  if (isVoter(subject) && !isMeantDown(facts, subject) && status !== "True" && !needsCopy(facts))
    return aborted(`the chain needs ${subject.member.name}: ${message}`);
  return (
    beforeWork(input, subjects) ??
    runJobs(input, "StartWorker", [job], aborted) ??
    saved(facts, job)
  );
}

const withoutHash = (output: string): Step =>
  aborted(
    `the copy cannot be trusted, because its result has no block hash: "${output}". Check the member's image`,
  );

function saved(facts: Facts, { name }: Job): Step {
  const output = outputOf(facts, name);
  const result = resultOf(facts, name, ChainSaved);
  if (result === undefined) return withoutHash(output);
  const { firstHeight, height, blockHash: hash } = result;
  const text = `saved blocks ${firstHeight} to ${height}; the last has the hash ${hash}`;
  return worked(text, { lastBlock: { height, hash } });
}

/** The hash is stored outside the volume, so someone who edits a backup cannot adjust it. */
function recordingHash(input: Input): Step | undefined {
  const { lastBlock, result = "" } = input.task.status;
  const hash = lastBlock?.hash;
  if (hash === undefined) return withoutHash(result);
  if (input.findings.backup !== "Usable" || hash === input.findings.lastHash) return undefined;
  return ended(input, acting("recording the backup's last hash", "NoteHash", recordHash, hash));
}

async function recordHash({ options: { http }, task }: TaskContext, hash: string): Promise<string> {
  const { namespace, spec } = task;
  const name = spec.backup?.claimName ?? "";
  const metadata = { annotations: { [LAST_HASH_ANNOTATION]: hash } };
  await http.mergePatch({ kind: KINDS.PersistentVolumeClaim, namespace, name }, { metadata });
  return `recorded on claim ${name} that the last block of its backup has the hash ${hash}`;
}

/** As large as the member's claim. It has none of the network's labels, so nothing removes it. */
async function makeBackupClaim(
  context: TaskContext,
  { member, claim }: MemberFacts,
): Promise<string | undefined> {
  const { network, task, options } = context;
  const { claimName: name = "", storageClassName } = task.spec.backup ?? {};
  const size = largerOf(templateOf(network.spec, member).storage.size, claim?.sizeBytes);
  const labels = { [BACKUP_LABEL]: network.name };
  const manifest = extraClaim(context, member, { name, labels, size, storageClassName });
  const isCreated = await createOnce(options, KINDS.PersistentVolumeClaim, manifest);
  return isCreated ? `created claim ${name} for the backup` : undefined;
}
