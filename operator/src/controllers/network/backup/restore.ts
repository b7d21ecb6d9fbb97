/** Performs the steps of spec.restore, which plan/backup/restore.ts chooses. */

import type { Advice } from "../../../api/next-steps.ts";
import { restoreBucketOf } from "../../../desired/backup/bucket.ts";
import { type RestoreCommand, restoreCommandPod } from "../../../desired/backup/bucket-pods.ts";
import { keysPodName } from "../../../desired/backup/keys-pod.ts";
import { statePodName } from "../../../desired/copy/state-pod.ts";
import { serviceAccount } from "../../../desired/desired.ts";
import { withIntentHash } from "../../../desired/intent-hash.ts";
import { ownTask } from "../../../desired/task/own-task.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { bucketPodsOf } from "../../../observe/backup/bucket-pods.ts";
import { accessTo } from "../../../observe/backup/bucket-secret.ts";
import { runsOf } from "../../../observe/task/task-runs.ts";
import type { TaskRun } from "../../../plan/backup/facts.ts";
import {
  isUnstarted,
  nextRestoreStep,
  type RestoreStep,
  stepWithoutRequest,
} from "../../../plan/backup/restore.ts";
import {
  adviceOf,
  type RestoreReport,
  restoreReport,
  storedReport,
} from "../../../plan/backup/restore-report.ts";
import { createOnce, evictBucketPod } from "../../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";
import { AdvisedError, attempt, deleteTask } from "./attempt.ts";
import { genesisFromBucket } from "./genesis-from-bucket.ts";
import { withUndoneRotations } from "./undone-rotations.ts";

interface RestoreWork extends Work {
  /** Nothing may be written. */
  readonly isIdle: boolean;
  readonly policyFault: Advice | undefined;
}

export async function keepRestore(
  options: ReconcileOptions,
  view: NetworkView,
  work: RestoreWork,
): Promise<RestoreReport | undefined> {
  const { facts } = view;
  const { network } = facts;
  const { restore: request } = network.spec;
  if (work.isIdle || (request ?? network.status.restore) === undefined) return storedReport(facts);
  const [runs, pods] = [
    runsOf(options.reflectors, network),
    bucketPodsOf(options.reflectors, network).filter(
      ({ name }) => name !== keysPodName(network.name) && name !== statePodName(network),
    ),
  ];
  const { findings } = work.decision;
  const input = { facts, findings, runs, pods };
  const step = request ? nextRestoreStep({ ...input, request }) : stepWithoutRequest(input);
  // The restore ends only once the rotations are checked, because its last message is final.
  let status = step?.act?.kind === "CheckRotations" ? storedReport(facts) : step?.status;
  const fault = await attempt(options, view, `restore (${step?.act?.kind ?? "wait"})`, async () => {
    for (const pod of pods.filter(({ ownerUid }) => ownerUid === network.uid))
      if (step?.pods?.includes(pod.name) !== true && !pod.deleting)
        await evictBucketPod(options, network.namespace, pod);
    for (const run of runs.filter(isUnstarted))
      if (run.name !== step?.task) await deleteTask(options, view, run);
    if (step !== undefined) status = await perform(options, view, work, step);
  });
  if (fault === undefined || step === undefined || step.act === undefined) return status;
  return restoreReport(facts, "RestoreFailed", fault);
}

async function perform(
  options: ReconcileOptions,
  view: NetworkView,
  work: RestoreWork,
  { act, status }: RestoreStep,
): Promise<RestoreReport> {
  const { network } = view.facts;
  if (act?.kind === "ReadGenesis") return await genesisFromBucket(options, view, work.object, act);
  if (act?.kind === "CheckRotations")
    return await withUndoneRotations(options, view, work.object, status);
  if (act?.kind === "StartPod") await startPod(options, view, work, act.command);
  if (act?.kind === "CreateTask")
    await createOnce(options, KINDS.TimeCoinTask, ownTask(network, act.name, act.spec));
  if (act?.kind === "Approve") await approve(options, view, act.task);
  return status;
}

async function startPod(
  options: ReconcileOptions,
  view: NetworkView,
  { object, policyFault }: RestoreWork,
  command: RestoreCommand,
): Promise<void> {
  const { network } = view.facts;
  const bucket = restoreBucketOf(network);
  if (bucket === undefined)
    throw new TerminalError("neither spec.restore nor spec.backup names a bucket");
  if (policyFault !== undefined) throw new AdvisedError(policyFault);
  const access = await accessTo(options.http, network, bucket);
  if ("fault" in access) throw new AdvisedError(adviceOf(view.facts, access.fault, "RepairBucket"));
  const context = contextOf(options, view);
  // A network that waits for its genesis has no object yet.
  await applyOne(options, object, withIntentHash(serviceAccount(context)));
  await createOnce(options, KINDS.Pod, restoreCommandPod(context, access, command));
}

/** The hash covers the task's UID, so it approves no other task of that name. */
async function approve(
  { http, actionLog }: ReconcileOptions,
  { key, facts }: NetworkView,
  { name, spec, status: { planHash: approvedPlan } }: TaskRun,
): Promise<void> {
  if (spec.approvedPlan === approvedPlan) return;
  const ref = { kind: KINDS.TimeCoinTask, namespace: facts.network.namespace, name };
  await http.mergePatch(ref, { spec: { approvedPlan } });
  const reason = `spec.restore of ${facts.network.spec.restore?.requestedAt}`;
  actionLog.did("approved a plan", { network: key, object: `TimeCoinTask ${name}`, reason });
}
