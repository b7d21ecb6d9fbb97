/**
 * The next step of a task that ends a chain (docs/design/backups.md#successors). Its only lasting change is the last
 * one, the creation of a ConfigMap. Before that it can abort, and the members start again. Pure, and resumable as
 * steps.ts is.
 */

import { MAX_ALLOCATIONS } from "@timecoin/protocol/types/limits";
import type { SuccessorSpec, TaskPlan } from "../../api/task.ts";
import { isHeldByTask } from "../../api/task-permit.ts";
import {
  lastStateConfigMap,
  SUCCESSOR_KEY,
  successorSpec,
} from "../../desired/backup/last-state.ts";
import { genesisPlanOf } from "../../desired/keys/genesis-config-map.ts";
import { lastStateName } from "../../desired/names.ts";
import { whyNoGenesis } from "../../observe/backup/last-state.ts";
import type { MemberFacts } from "../../plan/facts.ts";
import { provenOf } from "../../plan/health/trusted-block.ts";
import { subjectsOf, whyNotEnd } from "../../plan/permits/tasks.ts";
import {
  type ClaimReport,
  contradictionOf,
  newestOf,
  reportOf,
  reportsOf,
} from "./newest-claim.ts";
import { aborted, refused, running } from "./states.ts";
import {
  describeWorker,
  ended,
  type Step,
  stoppingPod,
  type TaskInput,
  workerFailure,
} from "./steps.ts";
import { lostBlocks, NO_BLOCKS } from "./successor-plan.ts";
import { checkerName, workerName } from "./worker-pod.ts";

interface Input extends TaskInput {
  readonly asked: SuccessorSpec;
  readonly planned: NonNullable<TaskPlan["successor"]>;
}

const NO_PROOF =
  "no claim has a block that can be proven. Restore a claim or a backup that has all blocks (docs/guides/kubernetes/backup.md#restore-a-member), and create this task again";

export function nextSuccessorStep(input: Input): Step {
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
  const stop = stopping(input, subjects);
  if (stop !== undefined) return stop;
  if (task.status.step === "Stopping") return running("the claims are read", { step: "Working" });
  const reports = reportsOf(facts, task);
  return reports === undefined ? reading(input, read) : recording(input, reports);
}

/** Only too many owners abort the task here. The pod runs beside its member, so it may fail for other reasons. */
function counting(input: Input, read: readonly MemberFacts[]): Step {
  const { facts, task } = input;
  const stops = running("all members stop", { step: "Stopping" });
  const name = checkerName(task);
  const checker = facts.workers.find((each) => each.name === name);
  const subject = read.find(({ claim }) => (claim?.signsFor ?? "") !== "");
  if (subject === undefined) return stops;
  if (checker === undefined)
    return { ...running(`pod ${name} starts`), act: { kind: "CountOwners", subject } };
  if (!checker.hasPassed && workerFailure(facts, checker) === undefined)
    return running(describeWorker(checker));
  const excess = whyTooMany(input, reportOf(checker)?.owners ?? 0);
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
function stopping({ facts, findings }: Input, subjects: readonly MemberFacts[]): Step | undefined {
  const isHeld = ({ member }: MemberFacts) => isHeldByTask(facts.network, member.name);
  const isScaledUp = ({ member }: MemberFacts) => findings.scaledUp?.includes(member.name) === true;
  // The network cannot build the StatefulSet of a member whose key is lost, so it cannot scale it down either.
  const subject = subjects.find(
    (each) =>
      each.wanted === undefined &&
      isHeld(each) &&
      isScaledUp(each) &&
      whyNotEnd(facts, each) === undefined,
  );
  if (subject !== undefined)
    return { ...running(`${subject.member.name} stops`), act: { kind: "ScaleDown", subject } };
  const up = subjects.find(
    (each) =>
      !isHeld(each) ||
      isScaledUp(each) ||
      each.workload?.observed === false ||
      each.pod !== undefined,
  );
  if (up === undefined) return undefined;
  if (up.pod?.deleting === true) return running(stoppingPod(up.pod));
  return running(whyNotEnd(facts, up) ?? `${up.member.name} stops`);
}

/** All claims are read at the same time. */
function reading({ facts, task }: Input, read: readonly MemberFacts[]): Step {
  const pods = read.map((subject) => {
    const name = workerName(task, subject.member);
    return { subject, name, worker: facts.workers.find((each) => each.name === name) };
  });
  const missing = pods.find(({ worker }) => worker === undefined);
  if (missing !== undefined) {
    const { subject, name } = missing;
    return { ...running(`pod ${name} starts`), act: { kind: "ReadClaim", subject } };
  }
  const open = pods.filter(({ worker }) => reportOf(worker) === undefined);
  for (const { subject, name, worker } of open) {
    const failure =
      worker?.hasPassed === true
        ? `pod ${name} has reported no block`
        : worker && workerFailure(facts, worker);
    if (failure === undefined) continue;
    const message = `${failure}. To try again, delete that pod. To continue without that claim, delete task ${task.name} and create one with ${subject.member.name} in successor.skipMembers`;
    return { reason: "Failed", message };
  }
  const worker = open[0]?.worker;
  return running(worker === undefined ? "the claims are read" : describeWorker(worker));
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
  return {
    ...running(`creating ConfigMap ${configMap.metadata.name}`),
    act: { kind: "EndChain", configMap },
  };
}
