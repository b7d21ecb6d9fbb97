/**
 * Keeps the Backup tasks of spec.backup and the restore of spec.restore. Whatever fails for a backup shows only in the
 * condition BackedUp, and delays nothing else.
 */
import type { BackupSpec } from "../../../api/backup-spec.ts";
import type { ConditionState } from "../../../api/condition.ts";
import { bucketPolicy, bucketPolicyName } from "../../../desired/backup/bucket.ts";
import { ownTask } from "../../../desired/task/own-task.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { childOf } from "../../../observe/stores.ts";
import { runsOf } from "../../../observe/task/task-runs.ts";
import { failedBackups, NO_BACKUPS, planBackups } from "../../../plan/backup/schedule.ts";
import type { BucketResults } from "../../../status/backup-status.ts";
import { createOnce } from "../../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import { awaitsCrd } from "../../shared/old-crd.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";
import { remove } from "../prune.ts";
import { attempt, deleteTask } from "./attempt.ts";
import { keepRestore } from "./restore.ts";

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
        keepPolicy(options, view, work),
      );
  const restore = await keepRestore(options, view, { ...work, isIdle, policyFault });
  const { backup: spec } = network.spec;
  if (spec === undefined) return { restore, condition: NO_BACKUPS };
  const status = { ...network.status, restore };
  const facts = { ...view.facts, network: { ...network, status } };
  const backups = await keepSchedule(options, { ...view, facts }, { ...work, spec, isIdle });
  const condition: ConditionState =
    policyFault === undefined ? backups.condition : failedBackups(policyFault.message);
  return { restore, backup: backups.status, condition };
}

async function keepPolicy(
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

async function keepSchedule(
  options: ReconcileOptions,
  view: NetworkView,
  { spec, isIdle, object }: Work & { readonly spec: BackupSpec; readonly isIdle: boolean },
) {
  const { network } = view.facts;
  const planned = planBackups(view.facts, spec, runsOf(options.reflectors, network));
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
