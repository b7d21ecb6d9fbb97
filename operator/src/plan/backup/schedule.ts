/**
 * When a backup is due, and what the status says about backups. Both follow from the stored status and the Backup
 * tasks, so an interrupted reconcile loses nothing. All runs that were missed count as one.
 */
import { nextCronTime } from "@timecoin/chaos/plan/schedule";
import {
  type BackupSpec,
  type BackupStatus,
  DEFAULT_BACKUP_TIMEOUT,
  hasRetention,
  MAX_BACKUP_MESSAGE,
  type StoredBackup,
} from "../../api/backup-spec.ts";
import type { ConditionState } from "../../api/condition.ts";
import { durationMs } from "../../api/quantity.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { bucketUrlOf } from "../../desired/backup/bucket.ts";
import { discardsOldBlocks } from "../../desired/storage/retention.ts";
import type { Facts } from "../facts.ts";
import { awaitsGenesis } from "../keys/founding.ts";
import { isFinished, stateOfRun, type TaskRun } from "./facts.ts";
import { whyNoBackups } from "./source.ts";

/** A failed run is repeated after this time, unless the schedule is earlier. */
const RETRY_MS = 30 * 60_000;
/** A backup is never late by less, because its source may be in a rollout. */
const LEAST_LATE_MS = 10 * 60_000;
/** How many succeeded tasks are kept, and how many failed ones. */
export const KEPT_TASKS = 3;

export interface BackupDecision {
  readonly status: BackupStatus;
  readonly condition: ConditionState;
  /** The name of the task to create. It has the minute, so a repeated reconcile creates no second one. */
  readonly create: string | undefined;
  readonly remove: readonly TaskRun[];
}

export const timeoutMsOf = ({ timeout = DEFAULT_BACKUP_TIMEOUT }: BackupSpec): number =>
  durationMs(timeout);

/** @param ofShipper the last backup that the shipping pod has made. */
export function planBackups(
  facts: Facts,
  spec: BackupSpec,
  tasks: readonly TaskRun[],
  ofShipper?: StoredBackup,
): BackupDecision {
  const { network, nowMs } = facts;
  const runs = tasks.filter((each) => each.spec.action === "Backup");
  const hold = whyNoBackups(facts);
  const recorded = recordOf(
    network.status.backup,
    spec,
    runs,
    ofShipper && { ...ofShipper, verifiedAt: rfc3339(nowMs) },
  );
  // Any other hold counts towards Late, so that backups cannot stop unnoticed.
  const isExpected = !network.spec.suspend && !awaitsGenesis(network);
  const { since = isExpected ? rfc3339(nowMs) : undefined, lastComplete, ...results } = recorded;
  // With spec.discardOldBlocksOf, retention deletes that backup like any other.
  const isKept = !hasRetention(spec) || !discardsOldBlocks(network.spec);
  const restoredFrom = restoredBackupOf(facts, recorded.bucket, tasks);
  const record = {
    ...results,
    ...(restoredFrom && { restoredFrom }),
    ...(lastComplete && isKept && { lastComplete }),
    ...(spec.schedule && since && { since }),
  };
  const nextMs = nextRunMs(facts, spec, record);
  const isDue = nextMs !== undefined && nextMs <= nowMs && hold === undefined;
  const minute = rfc3339(nowMs).slice(0, 16).replaceAll(/\D/g, "");
  const open = runs.find((run) => !isFinished(run));
  return {
    status: { ...record, ...(nextMs === undefined ? {} : { nextRunAt: rfc3339(nextMs) }) },
    condition: conditionOf(facts, spec, record, { open, hold }),
    create: isDue && open === undefined ? `${network.name}-backup-${minute}` : undefined,
    remove: surplusOf(runs),
  };
}

/** It is recorded once a Restore of all members has checked it, so it outlives that task and spec.restore. */
function restoredBackupOf(
  { network: { uid, status } }: Facts,
  bucket: string,
  tasks: readonly TaskRun[],
): StoredBackup | undefined {
  const backup = tasks.findLast(
    (run) => run.spec.action === "Restore" && run.status.bucket === bucket && !run.spec.member,
  )?.status.backup;
  // Retention may delete a backup of the network's own series.
  if (backup !== undefined && !backup.id.endsWith(uid)) return backup;
  return status.backup?.bucket === bucket ? status.backup.restoredFrom : undefined;
}

const later = (a: string | undefined, b: string | undefined): boolean =>
  Date.parse(a ?? "") > Date.parse(b ?? rfc3339(0));

function newestComplete({
  last,
  lastComplete,
  shipped,
}: BackupStatus): BackupStatus["lastComplete"] {
  if (last === undefined || last.firstHeight > 1) return lastComplete;
  const { verifiedAt: _, ...backup } = last;
  return { ...backup, ...(shipped && { shippedHeight: shipped.height }) };
}

/** The stored status, updated with the tasks. What it says about another bucket is dropped. */
function recordOf(
  stored: BackupStatus | undefined,
  spec: BackupSpec,
  runs: readonly TaskRun[],
  ofShipper: BackupStatus["last"],
): Omit<BackupStatus, "nextRunAt"> {
  const bucket = bucketUrlOf(spec.bucket);
  const before: BackupStatus = stored?.bucket === bucket ? stored : { bucket };
  let { last, earliestTime, failure, deletionFailure, missingBlocks, lastRunAt } = before;
  for (const run of runs) {
    const { completionTime: time, backup } = run.status;
    if ((run.status.bucket ?? (isFinished(run) ? "" : bucket)) !== bucket) continue;
    if (later(rfc3339(run.createdAtMs), lastRunAt)) lastRunAt = rfc3339(run.createdAtMs);
    if (time === undefined || !later(time, last?.verifiedAt)) continue;
    if (backup !== undefined) {
      last = { ...backup, verifiedAt: time };
      ({ deletionFailure, missingBlocks } = run.status);
      // Image 0.3.0 does not report which backups it has kept.
      earliestTime = run.status.earliestTime ?? (hasRetention(spec) ? undefined : earliestTime);
    } else if (later(time, failure?.time)) {
      const message = `task ${run.name}: ${stateOfRun(run).message}`;
      failure = { time, message: message.slice(0, MAX_BACKUP_MESSAGE) };
    }
  }
  // An id begins with the time of its last block.
  if (ofShipper !== undefined && ofShipper.id > (last?.id ?? "")) last = ofShipper;
  const { shipped, continuous } = before;
  const lastComplete = (last?.firstHeight ?? 1) > 1 ? newestComplete(before) : undefined;
  const isShipped = spec.continuous !== undefined || !later(last?.blockTime, shipped?.blockTime);
  return {
    bucket,
    ...(last && { last }),
    ...(earliestTime && { earliestTime }),
    ...(lastComplete && { lastComplete }),
    ...(shipped && isShipped && { shipped }),
    ...(spec.continuous && continuous && { continuous }),
    ...(failure && later(failure.time, last?.verifiedAt) && { failure }),
    ...(deletionFailure && { deletionFailure }),
    ...(missingBlocks && { missingBlocks }),
    ...(before.since && { since: before.since }),
    ...(lastRunAt && { lastRunAt }),
  };
}

/** The first backup is due at once, and so is one after a failure and a change of the spec. */
function nextRunMs(
  { network, nowMs }: Facts,
  { schedule }: BackupSpec,
  { since, lastRunAt, failure }: BackupStatus,
): number | undefined {
  if (schedule === undefined || since === undefined) return undefined;
  const scheduledMs = nextCronTime(schedule, Date.parse(lastRunAt ?? since));
  if (scheduledMs === undefined) return undefined;
  if (lastRunAt === undefined) return Date.parse(since);
  if (failure === undefined || later(lastRunAt, failure.time)) return scheduledMs;
  // It stays due until a task is created, because the one that has failed may have the name of this minute.
  const storedMs = Date.parse(network.status.backup?.nextRunAt ?? "");
  const isChanged = network.status.observedGeneration !== network.generation;
  return Math.min(
    scheduledMs,
    isChanged ? nowMs : Date.parse(failure.time) + RETRY_MS,
    storedMs >= Date.parse(failure.time) ? storedMs : Number.POSITIVE_INFINITY,
  );
}

/** When the oldest backup that is still missing was due, if it is late by a period of the schedule or by the timeout. */
function lateSinceMs(nowMs: number, spec: BackupSpec, { last, since }: BackupStatus) {
  const { schedule } = spec;
  if (schedule === undefined || since === undefined) return undefined;
  const dueMs = later(last?.verifiedAt, since)
    ? nextCronTime(schedule, Date.parse(last?.verifiedAt ?? ""))
    : Date.parse(since);
  if (dueMs === undefined || nowMs - dueMs <= LEAST_LATE_MS) return undefined;
  const periodMs = (nextCronTime(schedule, dueMs) ?? dueMs) - dueMs;
  return nowMs - dueMs > Math.min(periodMs, timeoutMsOf(spec)) ? dueMs : undefined;
}

const notBackedUp = (reason: ConditionState["reason"], message: string): ConditionState => ({
  status: "False",
  reason,
  message,
});

export const failedBackups = (message: string): ConditionState => notBackedUp("Failed", message);

export const NO_BACKUPS: ConditionState = {
  status: "Unknown",
  reason: "NotApplicable",
  message: "spec.backup is not set",
};

function conditionOf(
  { network, nowMs }: Facts,
  spec: BackupSpec,
  record: BackupStatus,
  { open, hold }: { readonly open: TaskRun | undefined; readonly hold: string | undefined },
): ConditionState {
  const { last, failure } = record;
  if (spec.schedule !== undefined && nextCronTime(spec.schedule, nowMs) === undefined)
    return notBackedUp(
      "InvalidSpec",
      `spec.backup.schedule "${spec.schedule}" has a number that is out of range, or names no day that exists`,
    );
  const progress = open && `task ${open.name}: ${stateOfRun(open).message}`;
  if (open !== undefined && stateOfRun(open).reason === "Failed")
    return failedBackups(progress ?? "");
  if (failure !== undefined) return failedBackups(failure.message);
  const why = [progress ?? hold].filter((each) => each !== undefined);
  const dueMs = network.spec.suspend ? undefined : lateSinceMs(nowMs, spec, record);
  if (dueMs !== undefined)
    return notBackedUp("Late", [`the backup of ${rfc3339(dueMs)} is missing`, ...why].join("; "));
  if (last === undefined) {
    const message = ["no backup has been verified yet", ...why].join("; ");
    return { status: "Unknown", reason: "NoBackupYet", message };
  }
  return verifiedCondition(network, spec, { ...record, last });
}

function verifiedCondition(
  network: Facts["network"],
  spec: BackupSpec,
  {
    last,
    missingBlocks,
    deletionFailure,
  }: BackupStatus & { readonly last: NonNullable<BackupStatus["last"]> },
): ConditionState {
  const keepsAll = hasRetention(spec) && last.firstHeight > 1 && !discardsOldBlocks(network.spec);
  const kept = keepsAll
    ? `. It has no block below ${last.firstHeight}, so no backup is deleted without spec.discardOldBlocksOf`
    : "";
  const message = `backup ${last.id} of height ${last.height} was verified at ${last.verifiedAt}${kept}`;
  if (missingBlocks !== undefined)
    return notBackedUp(
      "BlocksMissing",
      `${message}, but the bucket lacks older blocks: ${missingBlocks}`,
    );
  return deletionFailure === undefined
    ? { status: "True", reason: "Verified", message }
    : notBackedUp("DeletionFailed", `${message}, but older ones remain: ${deletionFailure}`);
}

/** Failed tasks are counted apart, so that later successes do not remove the last cause. */
function surplusOf(runs: readonly TaskRun[]): readonly TaskRun[] {
  const finished = runs.filter((run) => run.isOwned && isFinished(run));
  const byResult = Map.groupBy(finished, ({ status }) => status.backup === undefined);
  return [...byResult.values()].flatMap((alike) => alike.slice(0, -KEPT_TASKS));
}
