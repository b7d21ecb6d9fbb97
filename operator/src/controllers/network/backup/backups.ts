/**
 * Keeps the Backup tasks and the shipping of spec.backup, and the restore of spec.restore. Whatever fails for a backup
 * shows only in the condition BackedUp, and delays nothing else.
 */
import {
  type BackupSpec,
  type StoredBackup,
  withBackupDefaults,
} from "../../../api/backup-spec.ts";
import type { ConditionState } from "../../../api/condition.ts";
import { bucketPolicy, bucketPolicyName } from "../../../desired/backup/bucket.ts";
import { ownTask } from "../../../desired/task/own-task.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { storedBackupOf } from "../../../observe/backup/bucket-pods.ts";
import { childOf } from "../../../observe/stores.ts";
import { runsOf } from "../../../observe/task/task-runs.ts";
import { failedBackups, NO_BACKUPS, planBackups } from "../../../plan/backup/schedule.ts";
import { isShippingOff, withShipping } from "../../../plan/backup/shipping.ts";
import type { BucketResults } from "../../../status/backup-status.ts";
import { createOnce } from "../../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import { awaitsCrd } from "../../shared/old-crd.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";
import { remove } from "../prune.ts";
import { attempt, deleteTask } from "./attempt.ts";
import { keepRestore } from "./restore.ts";
import { keepShipping, removeShipping } from "./shipping.ts";

/** It throws only for a broken invariant. */
export async function keepBackups(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
): Promise<BucketResults> {
  const { network, leftovers } = view.facts;
  const isIdle = network.spec.paused || awaitsCrd(network) || leftovers.length > 0;
  const policyFault = isIdle
    ? undefined
    : await attempt(options, view, "keep the bucket's policy", () =>
        keepBucketPolicy(options, view, work),
      );
  const restore = await keepRestore(options, view, { ...work, isIdle, policyFault });
  const status = { ...network.status, restore };
  const facts = { ...view.facts, network: { ...network, status } };
  const backups = await keepChainInBucket(options, { ...view, facts }, { ...work, isIdle });
  const condition: ConditionState =
    policyFault === undefined || network.spec.backup === undefined
      ? backups.condition
      : failedBackups(policyFault.message);
  return { ...backups, restore, condition };
}

async function keepChainInBucket(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work & { readonly isIdle: boolean },
): Promise<Omit<BucketResults, "restore">> {
  const { network } = view.facts;
  const spec = network.spec.backup && withBackupDefaults(network.spec.backup);
  const continuous = isShippingOff(view.facts) ? undefined : spec?.continuous;
  if (continuous === undefined) {
    options.shippingChecks.delete(network.uid);
    if (!work.isIdle) await removeShipping(options, view, work);
  }
  if (spec === undefined) return { condition: NO_BACKUPS };
  if (continuous === undefined) {
    const { status, condition } = await keepSchedule(options, view, { ...work, spec });
    const { continuous: _off, ...backup } = status;
    return { backup, condition };
  }
  const { status } = planBackups(view.facts, spec, runsOf(options.reflectors, network));
  const shipping = await keepShipping(options, view, { ...work, spec, continuous, status });
  const full = shipping.seen.response?.fullBackup;
  const ofShipper = full && storedBackupOf(full);
  const scheduled = await keepSchedule(options, view, { ...work, spec, ofShipper });
  const condition =
    shipping.fault === undefined
      ? withShipping(scheduled.condition, continuous, shipping.record)
      : failedBackups(shipping.fault.message);
  return { backup: { ...scheduled.status, ...shipping.record }, condition };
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

interface ScheduleWork extends Work {
  readonly spec: BackupSpec;
  readonly isIdle: boolean;
  readonly ofShipper?: StoredBackup | undefined;
}

async function keepSchedule(
  options: ReconcileOptions,
  view: NetworkView,
  { spec, isIdle, ofShipper, object }: ScheduleWork,
) {
  const { network } = view.facts;
  const planned = planBackups(view.facts, spec, runsOf(options.reflectors, network), ofShipper);
  const { status, condition, create, remove: surplus } = planned;
  if (isIdle) return planned;
  const { last } = status;
  if (last !== undefined && last.id !== network.status.backup?.last?.id) {
    // The operator's log repeats the Event, which keeps the hash outside the bucket and the cluster.
    const note = `backup ${last.id} is verified. Its last block ${last.height} has the hash ${last.hash}`;
    const event = { type: "Normal", reason: "BackupVerified", action: "Observe", note } as const;
    options.events.record({ regarding: object, ...event });
  }
  const fault = await attempt(options, view, "keep the Backup tasks", async () => {
    if (create !== undefined)
      await createOnce(options, KINDS.TimeCoinTask, ownTask(network, create, { action: "Backup" }));
    for (const run of surplus) await deleteTask(options, view, run);
  });
  return { status, condition: fault === undefined ? condition : failedBackups(fault.message) };
}
