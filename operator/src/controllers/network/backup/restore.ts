/** Performs the steps of spec.restore, which plan/backup/restore.ts chooses. */

import type { Advice } from "../../../api/next-steps.ts";
import { restoreBucketOf } from "../../../desired/backup/bucket.ts";
import { type RestoreCommand, restoreCommandPod } from "../../../desired/backup/bucket-pods.ts";
import { serviceAccount } from "../../../desired/desired.ts";
import { withIntentHash } from "../../../desired/intent-hash.ts";
import { ownTask } from "../../../desired/task/own-task.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { accessTo } from "../../../observe/backup/bucket-secret.ts";
import type { RestoreStep } from "../../../plan/backup/actions.ts";
import type { TaskRun } from "../../../plan/backup/facts.ts";
import {
  adviceOf,
  type RestoreReport,
  restoreReport,
} from "../../../plan/backup/restore-report.ts";
import { createOnce, evictBucketPod } from "../../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";
import { AdvisedError, attempt, deleteTask } from "./attempt.ts";
import { genesisFromBucket } from "./genesis-from-bucket.ts";
import { withUndoneRotations } from "./undone-rotations.ts";

interface WorkWithPolicy extends Work {
  /** Why the NetworkPolicy that a pod needs could not be written. */
  readonly policyFault: Advice | undefined;
}

/** Returns the planned status, unless the step has another result. */
export async function performRestoreAction(
  options: ReconcileOptions,
  view: NetworkView,
  work: WorkWithPolicy,
): Promise<RestoreReport | undefined> {
  const { facts } = view;
  let status = work.decision.restoreStatus;
  if (work.decision.restore === undefined) return status;
  const { step, removePods, removeTasks } = work.decision.restore;
  const fault = await attempt(options, view, `restore (${step?.act?.kind ?? "wait"})`, async () => {
    for (const pod of removePods) await evictBucketPod(options, facts.network.namespace, pod);
    for (const run of removeTasks) await deleteTask(options, view, run);
    if (step !== undefined) status = await perform(options, view, work, step);
  });
  if (fault === undefined || step?.act === undefined) return status;
  return restoreReport(facts, "RestoreFailed", fault);
}

async function perform(
  options: ReconcileOptions,
  view: NetworkView,
  work: WorkWithPolicy,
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
  { object, policyFault }: WorkWithPolicy,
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
