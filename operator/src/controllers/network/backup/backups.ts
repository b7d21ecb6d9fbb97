/**
 * Keeps the Backup tasks and the shipping of spec.backup, and the restore of spec.restore. Whatever fails for a backup
 * shows only in the condition BackedUp, and delays nothing else.
 */

import type { ConditionState } from "../../../api/condition.ts";
import type { Advice } from "../../../api/next-steps.ts";
import { bucketPolicy, bucketPolicyName } from "../../../desired/backup/bucket.ts";
import { ownTask } from "../../../desired/task/own-task.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { childOf } from "../../../observe/stores.ts";
import type { RestoreReport } from "../../../plan/backup/restore-report.ts";
import { failedBackups } from "../../../plan/backup/schedule.ts";
import { createOnce } from "../../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";
import { remove } from "../prune.ts";
import { attempt, deleteTask } from "./attempt.ts";
import { performRestoreAction } from "./restore.ts";
import { performShippingActions } from "./shipping.ts";

interface BackupResults {
  readonly restoreStatus: RestoreReport | undefined;
  readonly backedUp: ConditionState | undefined;
}

/** Returns what was planned, unless an action was refused. It throws only for a broken invariant. */
export async function performBackupActions(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
): Promise<BackupResults> {
  const { decision } = work;
  const policyFault = decision.keepBucketPolicy
    ? await attempt(options, view, "keep the bucket's policy", () =>
        keepBucketPolicy(options, view, work),
      )
    : undefined;
  const restoreStatus = await performRestoreAction(options, view, { ...work, policyFault });
  const shippingFault = await performShippingActions(options, view, work);
  const taskFault = await performTaskChanges(options, view, work);
  const fault = policyFault ?? shippingFault ?? taskFault;
  const { backedUp } = decision.findings;
  return { restoreStatus, backedUp: backedUp && fault ? failedBackups(fault.message) : backedUp };
}

export async function keepBucketPolicy(
  options: ReconcileOptions,
  view: NetworkView,
  { object }: Work,
): Promise<void> {
  const { network } = view.facts;
  const policy = options.manifests.of(contextOf(options, view))(bucketPolicy);
  if (policy !== undefined) return await applyOne(options, object, policy);
  const child = childOf(options.reflectors.NetworkPolicy, network, bucketPolicyName(network.name));
  if (child !== undefined) await remove(options, "NetworkPolicy", { child, object });
}

/** Returns the refusal, if there is one. */
async function performTaskChanges(
  options: ReconcileOptions,
  view: NetworkView,
  { decision: { backupTasks }, object }: Work,
): Promise<Advice | undefined> {
  if (backupTasks === undefined) return undefined;
  const { network } = view.facts;
  const { create, remove: surplus, verified: last } = backupTasks;
  if (last !== undefined) {
    // The operator's log repeats the Event, which keeps the hash outside the bucket and the cluster.
    const note = `backup ${last.id} is verified. Its last block ${last.height} has the hash ${last.hash}`;
    const event = { type: "Normal", reason: "BackupVerified", action: "Observe", note } as const;
    options.events.record({ regarding: object, ...event });
  }
  return await attempt(options, view, "keep the Backup tasks", async () => {
    if (create !== undefined)
      await createOnce(options, KINDS.TimeCoinTask, ownTask(network, create, { action: "Backup" }));
    for (const run of surplus) await deleteTask(options, view, run);
  });
}
