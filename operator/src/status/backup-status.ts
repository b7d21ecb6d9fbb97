/**
 * What backups and a restore add to a network's status. Backups have their own condition, BackedUp, so they never make
 * a network unready or unhealthy for a GitOps tool. An open restore takes the place of the lost genesis or claims in
 * Ready and in the summary, so that such a tool waits for it instead of failing. While the restore only waits for the
 * network, the network's own cause and Stalled are reported.
 */

import { type BackupStatus, isRestoreOpen, shippingOf } from "../api/backup-spec.ts";
import type { ConditionState } from "../api/condition.ts";
import { type Kstatus, reconciling, stalled } from "../api/kstatus.ts";
import type { NetworkStatus } from "../api/network-status.ts";
import { NO_BACKUPS } from "../plan/backup/schedule.ts";
import { keyStorageWait } from "../plan/backup/stored-keys.ts";
import type { Decision } from "../plan/decision.ts";
import { type Facts, isValidator } from "../plan/facts.ts";
import { neverSaved } from "../plan/keys/saved-keys.ts";

interface BucketReport {
  readonly fields: Pick<NetworkStatus, "backup" | "restore">;
  readonly states: {
    readonly BackedUp: ConditionState;
    readonly Ready?: ConditionState;
  } & Partial<Kstatus>;
  readonly summary?: { readonly doing: string; readonly detail: string };
}

/** What the network would report without a restore. */
interface OwnReport {
  readonly kstatus: Kstatus;
  readonly summary: { readonly detail: string };
}

export function bucketReport(decision: Decision, own: OwnReport): BucketReport {
  const { backup, restoreStatus: report } = decision;
  const { backedUp: BackedUp = NO_BACKUPS } = decision.findings;
  if (report === undefined) return { fields: { ...(backup && { backup }) }, states: { BackedUp } };
  const { nextSteps = [], awaitsNetwork = false, ...restore } = report;
  const fields = { ...(backup && { backup }), restore };
  if (!isRestoreOpen(restore)) return { fields, states: { BackedUp } };
  const { state: reason } = restore;
  const reported = (message: string, kstatus: Kstatus): BucketReport => ({
    fields,
    states: { BackedUp, Ready: { status: "False", reason, message }, ...kstatus },
    summary: { doing: reason, detail: message },
  });
  if (reason !== "Restoring")
    return reported(restore.message, stalled({ reason, message: restore.message, nextSteps }));
  const { Stalled } = own.kstatus;
  // Until the PVCs are filled, the network's faults are those that the restore is about to repair.
  const needsUser = awaitsNetwork || restore.hasData === true || Stalled.reason === "NoProgress";
  if (Stalled.status === "True" && needsUser)
    return reported(withCause(restore.message, Stalled.message), own.kstatus);
  const message = withCause(restore.message, awaitsNetwork ? own.summary.detail : "");
  return reported(message, reconciling({ reason, message }));
}

/** The column RESTORABLE: Yes, or why not. */
export function restorableOf(
  facts: Facts,
  backup: BackupStatus | undefined,
  { BackedUp, KeysSaved }: Readonly<Record<"BackedUp" | "KeysSaved", ConditionState>>,
): string {
  const spec = facts.network.spec.backup;
  if (spec === undefined) return "NoBucket";
  const continuesRestored =
    backup?.restoredFrom !== undefined &&
    (backup.shipped !== undefined || shippingOf(spec) === undefined);
  const harmless = ["Verified", "DeletionFailed", ...(continuesRestored ? ["NoBackupYet"] : [])];
  if (!harmless.includes(BackedUp.reason)) return BackedUp.reason;
  // The keys are uploaded again after each backup, and the earlier file counts meanwhile.
  const hasKeys =
    spec.keys === undefined
      ? neverSaved(facts) === undefined
      : KeysSaved.reason !== "StoreFailed" &&
        facts.members
          .filter(isValidator)
          .every(({ member, identity }) => !keyStorageWait(facts, member.name, identity));
  return hasKeys ? "Yes" : "KeysNotSaved";
}

function withCause(step: string, cause: string): string {
  if (step.includes(cause)) return step;
  return cause.includes(step) ? cause : `${step}; ${cause}`;
}
