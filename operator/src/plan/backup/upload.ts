/**
 * The next step of a Backup task. It needs no permit, because it stops no member. Its result is saved before its pod is
 * removed, so an operator that dies in between neither loses nor repeats the backup.
 */
import { type BackupSpec, MAX_BACKUP_MESSAGE, type Retention } from "../../api/backup-spec.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import type { TaskStatus, TimeCoinTask } from "../../api/task.ts";
import { counted } from "../../api/wording.ts";
import { bucketUrlOf } from "../../desired/backup/bucket.ts";
import { formatSavedMembers } from "../../desired/backup/saved-members.ts";
import type { Facts } from "../facts.ts";
import {
  type BucketPodEnd,
  type BucketPodFacts,
  failureOfPod,
  isFinished,
  isPassing,
  stateOfRun,
  type TaskRun,
} from "./facts.ts";
import { timeoutMsOf } from "./schedule.ts";
import { type Source, sourceOf, whyNoBackups } from "./source.ts";

/** A rollout may restart one source after another. */
export const MAX_ATTEMPTS = 8;
const PAUSE_MS_PER_ATTEMPT = 10_000;
/** How long a backup waits for a better source. */
const PATIENCE_MS = 300_000;

export interface UploadInput {
  readonly facts: Facts;
  readonly task: TimeCoinTask;
  readonly runs: readonly TaskRun[];
  /** The network's one backup pod, which may be another task's. */
  readonly pod: BucketPodFacts | undefined;
}

export interface UploadStep {
  readonly reason: "Waiting" | "Running" | "Refused" | "Done";
  readonly message: string;
  readonly fields?: TaskStatus;
  readonly remove?: BucketPodFacts;
  readonly start?: {
    readonly spec: BackupSpec;
    readonly source: Source;
    readonly retention: Retention;
  };
}

const running = (message: string, fields: TaskStatus = {}): UploadStep => ({
  reason: "Running",
  message,
  fields,
});

const giveUp = (failure: string): UploadStep =>
  running(`aborting: ${failure}`, { failure: failure.slice(0, MAX_BACKUP_MESSAGE) });

const removing = (pod: BucketPodFacts): UploadStep => ({
  ...running(`removing pod ${pod.name}`),
  ...(pod.deleting ? {} : { remove: pod }),
});

export function nextUploadStep(input: UploadInput): UploadStep {
  const { facts, task, pod } = input;
  const { backup: spec } = facts.network.spec;
  const { startTime, bucket, backup, failure, result = "" } = task.status;
  const own = pod?.ownerUid === task.uid ? pod : undefined;
  if (backup !== undefined || failure !== undefined) {
    if (own !== undefined) return removing(own);
    return { reason: backup === undefined ? "Refused" : "Done", message: failure ?? result };
  }
  if (own?.end?.backup !== undefined) return verified(own.end);
  if (spec === undefined) {
    const message = `network ${facts.network.name} has no spec.backup, which names the bucket`;
    return startTime === undefined ? { reason: "Refused", message } : giveUp(message);
  }
  if (startTime === undefined) return beforeStart(input, spec);
  if (bucket !== bucketUrlOf(spec.bucket)) return giveUp("spec.backup names another bucket now");
  const step = own === undefined ? withoutPod(input, spec) : following(input, own);
  const isOverdue = facts.nowMs - Date.parse(startTime) > timeoutMsOf(spec);
  if (!isOverdue || step.fields?.failure !== undefined) return step;
  return giveUp(
    `it took longer than spec.backup.timeout. At that time: ${stateOfRun(task).message}`,
  );
}

function verified(end: BucketPodEnd): UploadStep {
  const { backup, deletionFailure, missingBlocks, earliestTime } = end;
  const kept = deletionFailure === undefined ? "" : `. Older ones remain: ${deletionFailure}`;
  const lost =
    missingBlocks === undefined ? "" : `. The bucket lacks older blocks: ${missingBlocks}`;
  const result = `backup ${backup?.id} is verified. Its last block ${backup?.height} has the hash ${backup?.hash}${lost}${kept}`;
  return running(result, {
    result,
    backup,
    ...(deletionFailure && { deletionFailure }),
    ...(missingBlocks && { missingBlocks }),
    ...(earliestTime && { earliestTime }),
  });
}

function beforeStart({ facts, task, runs }: UploadInput, spec: BackupSpec): UploadStep {
  const open = runs.filter((run) => run.spec.action === "Backup" && !isFinished(run));
  const first = open.find(({ status }) => status.startTime !== undefined) ?? open[0];
  const isBehind = first !== undefined && first.uid !== task.uid;
  const wait = isBehind ? `it waits for the end of task ${first.name}` : whyNoBackups(facts);
  if (wait !== undefined) return { reason: "Waiting", message: wait };
  const bucket = bucketUrlOf(spec.bucket);
  const startTime = rfc3339(facts.nowMs);
  return running(`it writes to ${bucket}`, { startTime, step: "Working", bucket, attempt: 1 });
}

function withoutPod({ facts, task, runs, pod }: UploadInput, spec: BackupSpec): UploadStep {
  if (pod !== undefined) {
    const isInUse = runs.some((run) => run.uid === pod.ownerUid && !isFinished(run));
    return isInUse ? running(`it waits for pod ${pod.name} of another task`) : removing(pod);
  }
  const { startTime = "", retriedAt = startTime } = task.status;
  // A member sends its chain to one backup at a time.
  const isBusy = facts.network.status.backup?.continuous?.makesFullBackup === true;
  const wait = isBusy ? "it waits for the backup of the shipping pod" : whyNoBackups(facts);
  const source = wait
    ? { wait }
    : sourceOf(facts, facts.nowMs - Date.parse(retriedAt) < PATIENCE_MS);
  if ("wait" in source) return running(source.wait);
  // A Restore may be reading the backup that would be deleted.
  const isRead = runs.some(
    (run) => run.spec.source === "Bucket" && run.status.startTime !== undefined && !isFinished(run),
  );
  const start = { spec, source, retention: isRead || source.isSubstitute ? {} : spec };
  return { ...running(`it reads from ${source.subject.member.name}`), start };
}

function following({ facts, task }: UploadInput, pod: BucketPodFacts): UploadStep {
  const { attempt = 1 } = task.status;
  const { genesis, nowMs } = facts;
  if (pod.deleting || pod.attempt < attempt) return removing(pod);
  const again = (why: string) =>
    attempt < MAX_ATTEMPTS
      ? running(`it tries again: ${why}`, { attempt: attempt + 1, retriedAt: rfc3339(nowMs) })
      : giveUp(`after ${counted(attempt, "attempt")}: ${why}`);
  const { end } = pod;
  if (end?.failure !== undefined && isPassing(end.failure.code)) {
    const isPausing = nowMs < end.atMs + (attempt - 1) * PAUSE_MS_PER_ATTEMPT;
    return isPausing
      ? running(`it tries again: ${end.failure.message}`)
      : again(end.failure.message);
  }
  const failure = failureOfPod(pod, nowMs);
  if (failure !== undefined) return giveUp(failure);
  if (end !== undefined) return giveUp(`pod ${pod.name} has reported no backup`);
  if (pod.hasStarted) return running(`pod ${pod.name} writes the backup, and reads it back`);
  // It would store an earlier list of validators with later blocks.
  if (
    genesis.state === "Present" &&
    pod.members !== formatSavedMembers(genesis.genesis, facts.network)
  )
    return again("the validators have changed");
  return running(`pod ${pod.name} ${pod.waiting === "" ? "starts" : `waits: ${pod.waiting}`}`);
}
