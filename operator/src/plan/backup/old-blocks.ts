/**
 * Loads old blocks from the bucket into running members (docs/design/backups.md#the-chain-returns-first). One rule
 * decides: while a member should have blocks that it lacks and the bucket has, one pod sends them. The members' lowest
 * blocks are the only record of the progress, so the pod may be replaced at any time.
 */

import {
  type BackupStatus,
  type LoadingStatus,
  MAX_BACKUP_MESSAGE,
  MAX_LOADED_MEMBERS,
} from "../../api/backup-spec.ts";
import type { ConditionState } from "../../api/condition.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { loadIntentOf } from "../../desired/backup/load-pod.ts";
import type { ShippingSource } from "../../desired/backup/shipping.ts";
import { discardsOldBlocks, wantsAllBlocks } from "../../desired/storage/retention.ts";
import { type Facts, isValidator, type MemberFacts } from "../facts.ts";
import { lowestBlockOf } from "../storage/copies.ts";
import type { LoadJob, LoadStep } from "./actions.ts";
import { failureOfPod, IMAGE_TOO_OLD, isPassing, type LoadPodFacts } from "./facts.ts";
import { memberWithoutPod } from "./shipping.ts";
import { mayServe } from "./source.ts";

/** The pause after a pod has ended, and the shortest life of a pod that is replaced for other members. */
const PAUSE_MS = 20_000;
/** The pause after a failure that only a person can repair. */
const LONG_PAUSE_MS = 3_600_000;
/** A member's restart interrupts the loading for less. */
const TOLERATED_FAILURE_MS = 120_000;

export interface LoadPlan {
  /** Undefined if no member lacks a block. */
  readonly status?: LoadingStatus;
  readonly step?: LoadStep | undefined;
}

/** The lowest block that the bucket is known to have. Only with spec.discardOldBlocksOf does retention delete blocks. */
function firstHeightIn({ network }: Facts, record: BackupStatus): number {
  const { last, lastComplete, restoredFrom } = record;
  const backups = discardsOldBlocks(network.spec)
    ? [last ?? restoredFrom]
    : [last, lastComplete, restoredFrom];
  return Math.min(...backups.flatMap((each) => each?.firstHeight ?? []));
}

/** Why no pod may run now. */
function whyNoLoading(facts: Facts): string | undefined {
  const { spec, status } = facts.network;
  if (spec.paused) return "spec.paused is set";
  if (status.restore?.state === "Restoring") return "the chain continues first";
  const isRefused = (facts.bucket?.shipping?.deployment?.podRefusal ?? "") !== "";
  const podless = isRefused ? "the shipping" : memberWithoutPod(facts)?.member.name;
  return podless && `${podless} has no pod, and may need this pod's share of a quota`;
}

export function planLoading(facts: Facts, record: BackupStatus | undefined): LoadPlan {
  const { network, bucket, members } = facts;
  const pod = bucket?.loadPod;
  const removal = pod?.deleting === false ? { remove: pod } : undefined;
  if (network.spec.backup === undefined || record === undefined) return { step: removal };
  const firstHeight = firstHeightIn(facts, record);
  const lacking = members
    .filter(({ member }) => wantsAllBlocks(network.spec, member))
    .filter((each) => lowestBlockOf(facts, each) > firstHeight)
    .toSorted((a, b) => Number(isValidator(a)) - Number(isValidator(b)));
  if (lacking.length === 0) return { step: removal };
  const targets = lacking
    .filter((each) => mayServe(facts, each))
    .flatMap(({ member, identity }) =>
      identity.state === "Present" ? { member: member.name, nodeID: identity.identity.nodeID } : [],
    )
    .slice(0, MAX_LOADED_MEMBERS);
  const hold = whyNoLoading(facts);
  const wait = hold ?? (targets.length === 0 ? "no member that lacks blocks is ready" : undefined);
  const failure = pod && failureOf(facts, pod, firstHeight);
  const status = {
    ...progressOf(facts, lacking, firstHeight),
    message: (wait ?? describe(pod)).slice(0, MAX_BACKUP_MESSAGE),
  };
  const job = { bucket: network.spec.backup.bucket, targets };
  const start = wait === undefined ? { start: job } : undefined;
  const next =
    pod && (hold !== undefined || isSpent(facts, pod, job, failure)) ? removal : undefined;
  return {
    status: failure === undefined ? status : withLoadFailure(status, failure, facts.nowMs),
    step: pod === undefined ? start : next,
  };
}

/** A failure stays during the next attempts, until one of them has loaded a block. */
function progressOf(
  facts: Facts,
  lacking: readonly MemberFacts[],
  firstHeight: number,
): Omit<LoadingStatus, "message"> {
  const members = lacking.map((each) => ({
    name: each.member.name,
    lowestBlock: lowestBlockOf(facts, each),
  }));
  const blocksLeft = members.reduce((sum, { lowestBlock }) => sum + lowestBlock - firstHeight, 0);
  const { failure, blocksLeft: before = 0 } = facts.network.status.backup?.loading ?? {};
  return {
    members: members.slice(0, MAX_LOADED_MEMBERS),
    firstHeight,
    blocksLeft,
    ...(failure && blocksLeft >= before && { failure }),
  };
}

export const withLoadFailure = (
  status: LoadingStatus,
  message: string,
  nowMs: number,
): LoadingStatus => ({
  ...status,
  failure: {
    since: status.failure?.since ?? rfc3339(nowMs),
    message: message.slice(0, MAX_BACKUP_MESSAGE),
  },
});

function describe(pod: LoadPodFacts | undefined): string {
  if (pod === undefined || pod.end !== undefined) return "the next pod has not started yet";
  const names = pod.targets.map(({ member }) => member).join(", ");
  return `pod ${pod.name} ${pod.waiting === "" ? `sends blocks to ${names}` : `waits: ${pod.waiting}`}`;
}

function failureOf({ nowMs }: Facts, pod: LoadPodFacts, firstHeight: number): string | undefined {
  const reached = pod.end?.firstHeight ?? firstHeight;
  return reached > firstHeight
    ? `the bucket has no block below ${reached}, although a backup has reported blocks from ${firstHeight} on`
    : failureOfPod(pod, nowMs);
}

/** Whether the pod makes way for the next one. A pod that has ended stays for the pause, which thus outlives the operator. */
function isSpent(
  { network, nowMs }: Facts,
  pod: LoadPodFacts,
  job: LoadJob,
  failure: string | undefined,
): boolean {
  if (pod.intent !== loadIntentOf(network, job.bucket)) return true;
  if (pod.end === undefined) {
    const isNew = ({ nodeID }: ShippingSource): boolean =>
      pod.targets.every((each) => each.nodeID !== nodeID);
    return failure !== undefined || (job.targets.some(isNew) && nowMs - pod.createdAtMs > PAUSE_MS);
  }
  const { code = "" } = pod.end.failure ?? {};
  const mayPass = failure === undefined || isPassing(code) || /^BUCKET_|UNREADABLE/.test(code);
  return nowMs - pod.end.atMs > (mayPass ? PAUSE_MS : LONG_PAUSE_MS);
}

/** Whether the bucket supplies the old blocks that members lack. Image 0.3.0 cannot load any. */
export const isLoading = (status: LoadingStatus | undefined): boolean =>
  status !== undefined && status.failure?.message.endsWith(IMAGE_TOO_OLD) !== true;

/** For the condition StorageAtRisk. */
export function loadRisk(
  { nowMs }: Facts,
  status: LoadingStatus | undefined,
): ConditionState | undefined {
  const failure = isLoading(status) ? status?.failure : undefined;
  if (failure === undefined || nowMs - Date.parse(failure.since) < TOLERATED_FAILURE_MS)
    return undefined;
  const message = `no old block has been loaded from the bucket since ${failure.since}: ${failure.message}. See docs/guides/kubernetes/storage.md#if-the-loading-fails`;
  return { status: "True", reason: "LoadFailed", message };
}
