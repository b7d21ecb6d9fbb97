/**
 * The action RecoverQuorum with a successor, which ends a chain (docs/design/backups.md#successors). Its only lasting
 * change is the last one, the creation of a ConfigMap. Before that it can abort, and the members start again.
 */

import type { StateSummary } from "@timecoin/protocol/genesis/inherited-state";
import type { Manifest } from "../../../api/manifest.ts";
import type { SuccessorSpec, TaskPlan } from "../../../api/task.ts";
import { isHeldByTask } from "../../../api/task-permit.ts";
import {
  lastStateConfigMap,
  SUCCESSOR_KEY,
  successorSpec,
} from "../../../desired/backup/last-state.ts";
import { stateOfClaimArgs } from "../../../desired/copy/state-pod.ts";
import { lastStateName } from "../../../desired/names.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import { whyNoGenesis } from "../../../observe/copy/copy-facts.ts";
import type { MemberFacts } from "../../../plan/facts.ts";
import { provenOf } from "../../../plan/health/trusted-block.ts";
import { subjectsOf } from "../../../plan/permits/tasks.ts";
import { createOnce } from "../../shared/bucket-objects.ts";
import {
  type ActionModule,
  acting,
  type Job,
  type Step,
  type TaskContext,
  type TaskInput,
} from "../action.ts";
import { claimJob, ended, runJobs } from "../jobs.ts";
import { isScaledUp, scalingDown, whyUp } from "../member-steps.ts";
import { readerPod, reportOf } from "../reader-pod.ts";
import { aborted, failed, refused, running } from "../states.ts";
import { beforeEnd, duringEnd } from "./findings.ts";
import {
  type ClaimReport,
  contradictionOf,
  newestOf,
  reportsOf,
  stateJobName,
} from "./newest-claim.ts";
import { lostBlocks, NO_BLOCKS, type SuccessorFindings, successorOf } from "./plan.ts";

export const successorModule = (asked: SuccessorSpec): ActionModule<SuccessorFindings> => ({
  read: (context) =>
    context.task.status.startTime === undefined
      ? beforeEnd(context, asked.name)
      : duringEnd(context),
  plan: ({ facts, findings }) => successorOf(facts, asked, findings),
  next: (input) => {
    const planned = input.plan.successor;
    return planned ? next({ ...input, asked, planned }) : refused("status.plan has no successor");
  },
  pod: (context, job, { lastHash = "" }) =>
    job.name === stateJobName(context.task)
      ? readerPod(context, job, stateOfClaimArgs(lastHash))
      : readerPod(context, job),
});

interface Input extends TaskInput<SuccessorFindings> {
  readonly asked: SuccessorSpec;
  readonly planned: NonNullable<TaskPlan["successor"]>;
}

const NO_PROOF =
  "no claim has a block that can be proven. Restore a claim or a backup that has all blocks (docs/incidents/volumes.md#restore-a-member), and create this task again";

function next(input: Input): Step {
  const { facts, task, plan, asked, planned } = input;
  const { name, lastBlock } = facts.network;
  // The network controller shares this cache, so it keeps the members stopped once the permit ends.
  if (lastBlock?.hasLastState === true) {
    if (!lastBlock.isMarked) return running("the end is recorded on the genesis and the claims");
    const { height, hash } = lastBlock;
    const result = `the chain has ended with block ${height}, hash ${hash}. To start network ${asked.name}, apply ${SUCCESSOR_KEY} of ConfigMap ${lastStateName(name)}`;
    const fields = { lastBlock: { height, hash }, result };
    return ended(input, { reason: "Done", message: result, fields });
  }
  if (task.status.failure !== undefined) return ended(input, refused(task.status.failure));
  const subjects = subjectsOf(facts, task);
  if (subjects.length !== plan.members.length || subjects.length !== facts.members.length)
    return aborted("a member was added or removed, so the plan is outdated");
  const read = subjects.filter(({ member }) => planned.reads.includes(member.name));
  // An earlier release began with this step.
  if (task.status.step === "Preparing") return running("all members stop", { step: "Stopping" });
  const stop = stoppingAll(input, subjects);
  if (stop !== undefined) return stop;
  if (task.status.step === "Stopping") return running("the claims are read", { step: "Working" });
  const reports = reportsOf(facts, task);
  return reports === undefined ? reading(input, read) : choosing(input, read, reports);
}

/** Undefined once no member has a pod or can get one. */
function stoppingAll(input: Input, subjects: readonly MemberFacts[]): Step | undefined {
  const { facts } = input;
  const up = subjects.filter(
    (each) =>
      !isHeldByTask(facts.network, each.member.name) ||
      isScaledUp(each) ||
      each.workload?.observed === false ||
      each.pod !== undefined,
  );
  return up[0] && (scalingDown(input, up) ?? running(whyUp(input, up[0])));
}

function reading(input: Input, read: readonly MemberFacts[]): Step {
  const { facts, task } = input;
  const jobs = read.map((subject) => claimJob(task, subject));
  const open = jobs.find(({ name }) => reportOf(facts, name) === undefined);
  if (open === undefined) return running("the claims are read");
  return (
    runJobs(input, "ReadClaim", jobs, (cause, job) => unreadable(input, cause, job)) ??
    unreadable(input, `pod ${open.name} has reported no block`, open)
  );
}

const unreadable = ({ task }: Input, cause: string, { subject }: Job): Step =>
  failed(
    /unknown (command|option)/.test(cause)
      ? `${cause}. The node image is too old: set spec.image to this release, and delete that pod`
      : `${cause}. To try again, delete that pod. To continue without that claim, delete task ${task.name} and create one with ${subject.member.name} in successor.skipMembers`,
  );

/** Reads the state on the newest claim as the successor will, so that no chain ends without a usable one. */
function choosing(
  input: Input,
  read: readonly MemberFacts[],
  reports: readonly ClaimReport[],
): Step {
  const { facts, task, findings, asked, planned } = input;
  const newest = newestOf(facts, reports);
  const subject = read.find(({ member }) => member.name === newest?.member);
  if (newest === undefined || subject === undefined)
    return aborted(reports.some(({ height }) => height > 0) ? NO_PROOF : NO_BLOCKS);
  const job = { name: stateJobName(task), subject, isCheck: false };
  const step = runJobs(input, "ReadState", [job], (cause) => unreadable(input, cause, job));
  if (step !== undefined) return step;
  const { summary, summaryFault = "it is not the summary of a state" } = findings;
  if (summary?.state.blockHash !== newest.blockHash)
    return failed(
      `cannot read the log of pod ${job.name}: ${summaryFault}. To read its claim again, delete that pod`,
    );
  const contradiction = contradictionOf(reports, newest, summary.ancestors ?? []);
  if (contradiction !== undefined)
    return aborted(
      `the claims contradict each other: ${contradiction}. Decide which chain counts, and create a task with the members of the other one in successor.skipMembers`,
    );
  const { decidedHeight = 0 } = provenOf(facts);
  const decided = Math.max(planned.decidedHeight, decidedHeight, reports[0]?.height ?? 0);
  if (decided > newest.height && asked.acceptLostBlocks !== true)
    return aborted(lostBlocks(decided, newest.height));
  const others = read.filter(
    (each) =>
      each !== subject &&
      reports.some(
        ({ member, blockHash }) => member === each.member.name && blockHash === newest.blockHash,
      ),
  );
  return recording(input, summary, [subject, ...others]);
}

function recording(
  { facts: { network }, asked, planned }: Input,
  summary: StateSummary,
  holders: readonly MemberFacts[],
): Step {
  const successor = { ...asked, treasury: planned.treasury };
  const end = { summary, members: holders.map(({ member }) => member) };
  const fault = whyNoGenesis({ ...network, spec: successorSpec(network, successor, end) }, summary);
  if (fault !== undefined) return aborted(`the last state gives no valid genesis: ${fault}`);
  const configMap = lastStateConfigMap(network, successor, end);
  return acting(`creating ConfigMap ${configMap.metadata.name}`, "EndChain", endChain, configMap);
}

/** The successor uses the treasury's Secret, so the deletion of the old network must not remove it. */
async function releaseTreasury({ options, view, task }: TaskContext): Promise<void> {
  const name = task.status.plan?.successor?.treasury;
  if (name === undefined) return;
  const { namespace, uid } = view.facts.network;
  const ref = { kind: KINDS.Secret, namespace, name };
  const found = await readIfThere(options.http, ref);
  const { resourceVersion, ownerReferences: owners = [] } = found?.metadata ?? {};
  const others = owners.filter((owner) => owner.uid !== uid);
  if (others.length === owners.length) return;
  const ownerReferences = others.length === 0 ? null : others;
  await options.http.mergePatch(ref, { metadata: { resourceVersion, ownerReferences } });
}

async function endChain(context: TaskContext, record: Manifest): Promise<string | undefined> {
  await releaseTreasury(context);
  const isCreated = await createOnce(context.options, KINDS.ConfigMap, record);
  return isCreated ? `ended the chain: created ConfigMap ${record.metadata.name}` : undefined;
}
