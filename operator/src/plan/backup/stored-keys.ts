/**
 * When the keys are uploaded, and when a new key may go to the chain (docs/design/backups.md#keys-in-the-bucket). An
 * upload is in the status before its pod is removed, so an operator that dies in between does not lose it.
 */

import { advice, type NextAction, nextStep } from "../../api/next-steps.ts";
import {
  type KeysUpload,
  MAX_FORMER_RECIPIENTS,
  MAX_STORED_KEYS_MESSAGE,
  reencryptionOf,
  type StoredKeysStatus,
} from "../../api/stored-keys.ts";
import { counted } from "../../api/wording.ts";
import { bucketUrlOf } from "../../desired/backup/bucket.ts";
import type { Facts, IdentityFacts } from "../facts.ts";
import type { KeysPodFacts } from "./facts.ts";
import { type BucketPodFacts, failureOfPod } from "./facts.ts";

const RETRY_MS = 30_000;
const RENEW_MS = 24 * 3_600_000;

export type KeysDestination = Pick<KeysUpload, "bucket" | "recipients">;

/** Undefined if no key may go into the bucket. */
export function keysDestinationOf({ spec }: Facts["network"]): KeysDestination | undefined {
  if (spec.backup?.keys === undefined) return undefined;
  const recipients = new Set(spec.backup.keys.recipients.map((each) => each.trim()));
  return { bucket: bucketUrlOf(spec.backup.bucket), recipients: [...recipients].toSorted() };
}

/** Why this key must not go to the chain yet; undefined if it may. */
export function keyStorageWait(
  { network }: Facts,
  member: string,
  key: IdentityFacts,
): string | undefined {
  const wanted = keysDestinationOf(network);
  if (wanted === undefined) return undefined;
  const { state, message, last } = network.status.storedKeys ?? {};
  const isThere =
    last?.bucket === wanted.bucket && last.recipients.join() === wanted.recipients.join();
  if (isThere && key.state === "Present" && last.keyHashes.includes(key.identity.keyHash))
    return undefined;
  const wait = `the new key of ${member} must be stored in the bucket first`;
  if (state !== "StoreFailed") return state === "Storing" ? `${wait}: ${message}` : wait;
  return `${wait}: ${message}. To continue without a stored key, remove spec.backup.keys`;
}

export interface KeysStep {
  readonly status: StoredKeysStatus;
  readonly act?: "Upload" | "RemovePod";
}

export const storeFailed = (
  { network }: Facts,
  cause: string,
  action?: NextAction,
): StoredKeysStatus => ({
  ...network.status.storedKeys,
  state: "StoreFailed",
  message: advice(
    cause,
    ...(action === undefined ? [] : [nextStep(network, action)]),
  ).message.slice(0, MAX_STORED_KEYS_MESSAGE),
});

function stored({ network }: Facts, last: KeysUpload): StoredKeysStatus {
  const message = `the keys are in ${last.bucket}, in the chain's folder keys/${network.uid}, encrypted for ${counted(last.recipients.length, "recipient")}`;
  return { state: "Stored", message, last };
}

/** A failure stays in the status while the next attempt runs. */
function storing({ network }: Facts, message: string): StoredKeysStatus {
  const before = network.status.storedKeys;
  if (before?.state === "StoreFailed") return before;
  return { ...before, state: "Storing", message: message.slice(0, MAX_STORED_KEYS_MESSAGE) };
}

function repairOf({ end }: BucketPodFacts): NextAction {
  return /^(BUCKET_|BACKUP_DAMAGED)/.test(end?.failure?.code ?? "")
    ? "RepairBucket"
    : "Investigate";
}

/**
 * A file may vanish from the bucket, so it counts only until the next backup, and for at most a day. A rule that
 * expires old objects then takes the keys later than the newest backup.
 */
function isRecent({ network, nowMs }: Facts, { storedAt }: KeysUpload): boolean {
  const storedMs = Date.parse(storedAt);
  const backupMs = Date.parse(network.status.backup?.last?.verifiedAt ?? storedAt);
  // No upload can follow a time that is ahead of the clock.
  const hasLaterBackup = storedMs < backupMs && backupMs <= nowMs;
  return network.spec.paused || (!hasLaterBackup && nowMs - storedMs < RENEW_MS);
}

/** @param digest that of an upload of the cluster's keys as they are now. */
export function nextKeysStep(
  facts: Facts,
  digest: string,
  pod: KeysPodFacts | undefined,
): KeysStep {
  const { network, nowMs } = facts;
  const last = network.status.storedKeys?.last;
  const due = storing(facts, network.spec.paused ? "the network is paused" : "an upload starts");
  const statusWith = (upload: KeysUpload): StoredKeysStatus =>
    upload.digest === digest && isRecent(facts, upload)
      ? stored(facts, upload)
      : { ...due, last: upload };
  const status = last === undefined ? due : statusWith(last);
  if (pod === undefined) return status.state === "Stored" ? { status } : { status, act: "Upload" };
  const { upload, end } = pod;
  if (pod.deleting) return { status };
  const isRecorded = upload?.digest === last?.digest && upload?.storedAt === last?.storedAt;
  if (upload === undefined || isRecorded) return { status, act: "RemovePod" };
  if (end !== undefined && end.failure === undefined) return { status: statusWith(upload) };
  if (upload.digest !== digest) return { status, act: "RemovePod" };
  const failure = failureOfPod(pod, nowMs);
  if (failure === undefined) {
    const doing = pod.waiting === "" ? "uploads the keys" : `waits: ${pod.waiting}`;
    const running = storing(facts, `pod ${pod.name} ${doing}`);
    return pod.lacksFile ? { status: running, act: "Upload" } : { status: running };
  }
  const failed = storeFailed(facts, failure, repairOf(pod));
  const isPausing = end !== undefined && nowMs < end.atMs + RETRY_MS;
  return isPausing ? { status: failed } : { status: failed, act: "RemovePod" };
}

/**
 * Adds the removed recipients for whom the bucket has files. An upload counts from its start, because its pod may be
 * removed after it has written the file.
 */
export function withFormerRecipients(
  { network }: Facts,
  { formerRecipients: _earlier, ...status }: StoredKeysStatus,
  seen: { readonly upload: KeysUpload | undefined; readonly reencrypted: string | undefined },
): StoredKeysStatus {
  if (seen.reencrypted === reencryptionOf(network)) return status;
  const { bucket, recipients = [] } = keysDestinationOf(network) ?? {};
  const { last, formerRecipients = [] } = network.status.storedKeys ?? {};
  const ofUploads = [last, seen.upload].flatMap((each) =>
    each?.bucket === bucket ? (each?.recipients ?? []) : [],
  );
  const former = [...new Set([...formerRecipients, ...ofUploads])].filter(
    (each) => !recipients.includes(each),
  );
  if (former.length === 0) return status;
  return { ...status, formerRecipients: former.slice(0, MAX_FORMER_RECIPIENTS) };
}
