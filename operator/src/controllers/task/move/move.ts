/**
 * The action Move: carries the data of a stopped member (docs/design/backups.md#moves). A claim cannot be renamed, so
 * the data goes to a transfer claim and from there to a new claim with the old name.
 *
 * A claim is deleted only after a pod has moved its data away. `timed chain move` leaves its source unable to start a
 * node, so the sign state is in one place at a time. The progress is recorded on the claims, where the next task finds it.
 */

import type { Manifest } from "../../../api/manifest.ts";
import { memberManifests } from "../../../desired/desired.ts";
import {
  NOT_BACKED_UP,
  networkLabels,
  SIGNS_FOR_ANNOTATION,
  TAKEN_FROM_ANNOTATION,
} from "../../../desired/labels.ts";
import { DATA_FOLDER } from "../../../desired/member/paths.ts";
import { claimName, transferName } from "../../../desired/names.ts";
import { claimMount, REPORT_FILE } from "../../../desired/task/one-shot-pod.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { refuseUnowned } from "../../../observe/by-name.ts";
import { FIELD_MANAGER } from "../../../observe/drift/drift.ts";
import type { MemberFacts, TransferFacts } from "../../../plan/facts.ts";
import { deleteClaim } from "../../shared/guards.ts";
import {
  type ActionModule,
  acting,
  type Job,
  type Step,
  type TaskContext,
  type TaskInput,
} from "../action.ts";
import { deletePlannedClaim, extraClaim, lacksClass } from "../claims.ts";
import { claimJob, removing, runJobs } from "../jobs.ts";
import { planForMember } from "../member-plan.ts";
import { beforeWork, type Subjects, starting, withSubjects, worked } from "../member-steps.ts";
import { running } from "../states.ts";
import { dataMount, specImage, taskPod } from "../task-pod.ts";
import { type MoveFindings, moveOf } from "./plan.ts";

/** The suffixes of the two pods: out of the member's old claim, and into its new one. */
const [OUT, IN] = ["-out", "-in"];
const TRANSFER_FOLDER = "/transfer";
const CLAIM = KINDS.PersistentVolumeClaim;

export const MOVE: ActionModule<MoveFindings> = {
  read,
  plan: (input) => planForMember(input, moveOf, ", or set spec.suspend"),
  next: (input) => withSubjects(input, next),
  pod,
};

async function read(context: TaskContext): Promise<MoveFindings> {
  const { spec, status } = context.task;
  if (status.startTime !== undefined) return {};
  return { lacksTransferClass: await lacksClass(context, spec.move?.transferClassName) };
}

function next(input: TaskInput, subjects: Subjects): Step {
  if (input.task.status.step === "Starting") return starting(input, subjects);
  return beforeWork(input, subjects) ?? moving(input, subjects[0]);
}

function moving(input: TaskInput, subject: MemberFacts): Step {
  const { facts, plan } = input;
  const { member, claim, transfer } = subject;
  const carrier = `claim ${transferName(facts.network.name, member.name)}`;
  const isOld = claim?.uid === plan.deletesClaim;
  const isCarrying = transfer !== undefined && !transfer.deleting;
  if (isCarrying && transfer.takenFrom !== undefined)
    return afterFirstCopy(input, subject, transfer);
  if (!isCarrying && claim !== undefined && !isOld)
    return worked(`moved ${member.name} to a claim of ${plan.size}`);
  if (!isOld || claim?.deleting === true || transfer?.deleting === true)
    return moveFailed(input, `someone has deleted the claim of ${member.name}, or ${carrier}`);
  if (transfer === undefined)
    return acting(`creating ${carrier}`, "MakeTransfer", makeTransfer, subject);
  return (
    copying(input, subject, OUT) ??
    acting(`${carrier} holds the data`, "MarkTransfer", markTransfer, subject)
  );
}

function afterFirstCopy(input: TaskInput, subject: MemberFacts, transfer: TransferFacts): Step {
  const { facts, task } = input;
  const { member, claim } = subject;
  const data = `claim ${claimName(facts.network.name, member.name)}`;
  if (claim?.uid === transfer.takenFrom && claim?.deleting === false)
    return acting(`deleting the old ${data}`, "DeleteClaim", deletePlannedClaim, subject);
  const { name } = claimJob(task, subject, OUT);
  const removal = removing(facts.workers.filter((each) => each.name === name));
  if (removal !== undefined) return removal;
  if (claim === undefined)
    return acting(`creating ${data}`, "MakeLargerClaim", makeLargerClaim, subject);
  if (claim.deleting)
    return running(`${data} is being deleted. If it stays, look at its finalizers`);
  return (
    copying(input, subject, IN) ??
    acting("deleting the transfer claim", "DeleteTransfer", deleteTransfer, subject)
  );
}

const copying = (input: TaskInput, subject: MemberFacts, suffix: string): Step | undefined =>
  runJobs(input, "StartMover", [claimJob(input.task, subject, suffix)], (cause) =>
    moveFailed(input, `${cause}. To try again, delete that pod`),
  );

const moveFailed = ({ task }: TaskInput, message: string): Step => ({
  reason: "Failed",
  message: `${message}. Until then ${task.spec.member} stays stopped (docs/guides/kubernetes/storage.md#if-a-move-fails)`,
});

function pod(context: TaskContext, job: Job): Manifest {
  const [from, to] = job.name.endsWith(OUT)
    ? [DATA_FOLDER, TRANSFER_FOLDER]
    : [TRANSFER_FOLDER, DATA_FOLDER];
  const { name } = transferOf(context, job.subject);
  return taskPod(context, job, {
    image: specImage(context),
    args: ["chain", "move", "--data-dir", from, "--to", to, "--report-file", REPORT_FILE],
    mounts: [dataMount(context, job), claimMount("transfer", TRANSFER_FOLDER, name)],
  });
}

const transferOf = ({ network }: TaskContext, { member, transfer }: MemberFacts) => ({
  namespace: network.namespace,
  name: transferName(network.name, member.name),
  uid: transfer?.uid ?? "",
});

async function makeTransfer(
  context: TaskContext,
  subject: MemberFacts,
): Promise<string | undefined> {
  const { network, task, options } = context;
  const claim = extraClaim(context, subject.member, {
    name: transferOf(context, subject).name,
    // A restored copy would have an old sign state.
    labels: { ...networkLabels(network.name), ...NOT_BACKED_UP },
    size: task.status.plan?.size ?? "",
    storageClassName: task.spec.move?.transferClassName,
  });
  if ((await refuseUnowned(options.http, claim)) !== undefined) return undefined;
  await options.http.create(CLAIM, claim);
  return `created claim ${claim.metadata.name}`;
}

async function markTransfer(context: TaskContext, subject: MemberFacts): Promise<string> {
  const { genesisHash = "", deletesClaim: old } = context.task.status.plan ?? {};
  const { uid, ...ref } = transferOf(context, subject);
  const annotations = { [TAKEN_FROM_ANNOTATION]: old, [SIGNS_FOR_ANNOTATION]: genesisHash };
  await context.options.http.mergePatch(
    { kind: CLAIM, ...ref },
    { metadata: { uid, annotations } },
  );
  return `claim ${ref.name} holds the data of ${subject.member.name}`;
}

async function makeLargerClaim(context: TaskContext, { member }: MemberFacts): Promise<string> {
  const { genesisHash = "", size } = context.task.status.plan ?? {};
  const { claim } = memberManifests(context, member, genesisHash, size);
  await context.options.http.apply(CLAIM, claim, { fieldManager: FIELD_MANAGER });
  return `created claim ${claim.metadata.name} with ${size}`;
}

async function deleteTransfer(context: TaskContext, subject: MemberFacts): Promise<string> {
  const transfer = transferOf(context, subject);
  await deleteClaim(context.options, transfer);
  return `deleted claim ${transfer.name}`;
}
