/**
 * The action RecoverQuorum with a successor, which ends a chain (docs/design/backups.md#successors). Its only lasting
 * change is the last one, the creation of a ConfigMap. Before that it can abort, and the members start again.
 */

import { MAX_ALLOCATIONS } from "@timecoin/protocol/types/limits";
import type { Manifest } from "../../../api/manifest.ts";
import type { SuccessorSpec, TaskPlan } from "../../../api/task.ts";
import { isHeldByTask } from "../../../api/task-permit.ts";
import {
  lastStateConfigMap,
  SUCCESSOR_KEY,
  successorSpec,
} from "../../../desired/backup/last-state.ts";
import { genesisPlanOf } from "../../../desired/keys/genesis-config-map.ts";
import { lastStateName } from "../../../desired/names.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { whyNoGenesis } from "../../../observe/backup/last-state.ts";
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
import { checkJob, claimJob, ended, runJobs } from "../jobs.ts";
import { isScaledUp, scalingDown, whyUp } from "../member-steps.ts";
import { readerPod, reportOf } from "../reader-pod.ts";
import { aborted, failed, refused, running } from "../states.ts";
import { beforeEnd, duringEnd } from "./findings.ts";
import { type ClaimReport, contradictionOf, newestOf, reportsOf } from "./newest-claim.ts";
import { lostBlocks, NO_BLOCKS, type SuccessorFindings, successorOf } from "./plan.ts";

export const successorModule = (asked: SuccessorSpec): ActionModule<SuccessorFindings> => ({
  read: (context) =>
    context.task.status.startTime === undefined
      ? beforeEnd(context, asked.name)
      : duringEnd(context),
  plan: ({ facts, findings }) => successorOf(facts, asked, findings),
  prepares: () => true,
  next: (input) => {
    const planned = input.plan.successor;
    return planned ? next({ ...input, asked, planned }) : refused("status.plan has no successor");
  },
  pod: readerPod,
});

interface Input extends TaskInput<SuccessorFindings> {
  readonly asked: SuccessorSpec;
  readonly planned: NonNullable<TaskPlan["successor"]>;
}

const NO_PROOF =
  "no claim has a block that can be proven. Restore a claim or a backup that has all blocks (docs/incidents/restore-member.md), and create this task again";

function next(input: Input): Step {
  const { facts, task, plan, asked, planned } = input;
  const { name, lastBlock } = facts.network;
  // The network controller shares this cache, so it keeps the members stopped once the permit ends.
  if (lastBlock !== undefined) {
    const result = `the chain has ended with block ${lastBlock.height}, hash ${lastBlock.hash}. To start network ${asked.name}, apply ${SUCCESSOR_KEY} of ConfigMap ${lastStateName(name)}`;
    return ended(input, { reason: "Done", message: result, fields: { lastBlock, result } });
  }
  if (task.status.failure !== undefined) return ended(input, refused(task.status.failure));
  const subjects = subjectsOf(facts, task);
  if (subjects.length !== plan.members.length || subjects.length !== facts.members.length)
    return aborted("a member was added or removed, so the plan is outdated");
  const read = subjects.filter(({ member }) => planned.reads.includes(member.name));
  if (task.status.step === "Preparing") return counting(input, read);
  const stop = stoppingAll(input, subjects);
  if (stop !== undefined) return stop;
  if (task.status.step === "Stopping") return running("the claims are read", { step: "Working" });
  const reports = reportsOf(facts, task);
  return reports === undefined ? reading(input, read) : recording(input, reports);
}

/** Only too many owners abort the task here. The pod runs beside its member, so it may fail for other reasons. */
function counting(input: Input, read: readonly MemberFacts[]): Step {
  const { facts, task } = input;
  const stops = running("all members stop", { step: "Stopping" });
  const subject = read.find(({ claim }) => (claim?.signsFor ?? "") !== "");
  if (subject === undefined) return stops;
  const job = checkJob(task, subject);
  const step = runJobs(input, "CountOwners", [job], () => stops);
  if (step !== undefined) return step;
  const excess = whyTooMany(input, reportOf(facts, job.name)?.owners ?? 0);
  return excess === undefined ? stops : aborted(excess);
}

function whyTooMany({ facts, asked, planned }: Input, owners: number): string | undefined {
  const successor = { ...asked, treasury: planned.treasury };
  const spec = successorSpec(facts.network, successor);
  const own = genesisPlanOf({ ...facts.network, spec }).allocations.length;
  if (owners + own <= MAX_ALLOCATIONS) return undefined;
  const count = owners > MAX_ALLOCATIONS ? `more than ${MAX_ALLOCATIONS}` : owners;
  const reserved = own === 0 ? "" : `, of which the successor's new keys need ${own}`;
  return `${count} addresses own coins, and a genesis holds ${MAX_ALLOCATIONS} allocations${reserved}`;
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
  const onFailure = (cause: string, { subject }: Job): Step =>
    failed(
      `${cause}. To try again, delete that pod. To continue without that claim, delete task ${task.name} and create one with ${subject.member.name} in successor.skipMembers`,
    );
  const open = jobs.find(({ name }) => reportOf(facts, name) === undefined);
  if (open === undefined) return running("the claims are read");
  return (
    runJobs(input, "ReadClaim", jobs, onFailure) ??
    onFailure(`pod ${open.name} has reported no block`, open)
  );
}

function recording(input: Input, reports: readonly ClaimReport[]): Step {
  const { facts, findings, asked, planned } = input;
  const newest = newestOf(facts, reports);
  if (newest === undefined)
    return aborted(reports.some(({ height }) => height > 0) ? NO_PROOF : NO_BLOCKS);
  const excess = whyTooMany(input, newest.owners);
  if (excess !== undefined) return aborted(excess);
  const { output, outputFault = "it is not a last state" } = findings;
  if (output?.state.blockHash !== newest.blockHash) {
    const message = `cannot read the log of pod ${newest.pod}: ${outputFault}. To read its claim again, delete that pod`;
    return { reason: "Failed", message };
  }
  const contradiction = contradictionOf(reports, newest, output);
  if (contradiction !== undefined)
    return aborted(
      `the claims contradict each other: ${contradiction}. Decide which chain counts, and create a task with the members of the other one in successor.skipMembers`,
    );
  const { decidedHeight = 0 } = provenOf(facts);
  const decided = Math.max(planned.decidedHeight, decidedHeight, reports[0]?.height ?? 0);
  if (decided > newest.height && asked.acceptLostBlocks !== true)
    return aborted(lostBlocks(decided, newest.height));
  const { network } = facts;
  const successor = { ...asked, treasury: planned.treasury };
  const spec = successorSpec(network, successor, output.state);
  const fault = whyNoGenesis({ ...network, spec }, output.state);
  if (fault !== undefined) return aborted(`the last state gives no valid genesis: ${fault}`);
  const configMap = lastStateConfigMap(network, successor, output.state);
  return acting(`creating ConfigMap ${configMap.metadata.name}`, "EndChain", endChain, configMap);
}

async function endChain({ options }: TaskContext, record: Manifest): Promise<string | undefined> {
  const isCreated = await createOnce(options, KINDS.ConfigMap, record);
  return isCreated ? `ended the chain: created ConfigMap ${record.metadata.name}` : undefined;
}
