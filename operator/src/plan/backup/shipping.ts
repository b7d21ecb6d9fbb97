/**
 * Whether the shipping pod runs, which members it reads from, and how far the bucket is behind. The lag is counted from
 * a time in the status, so it keeps growing while the pod is missing, restarts or does not respond.
 */

import type { ShippingStatus } from "@timecoin/sdk/node/backup";
import {
  type BackupSpec,
  type BackupStatus,
  type ContinuousSpec,
  isRestoreOpen,
  MAX_BACKUP_MESSAGE,
} from "../../api/backup-spec.ts";
import type { ConditionState } from "../../api/condition.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { intervalMsOf, type ShippingSource } from "../../desired/backup/shipping.ts";
import type { Facts, MemberFacts } from "../facts.ts";
import { healthOf } from "../health/health.ts";
import type { PodFacts } from "../pod-facts.ts";
import type { ShippingRecord } from "./facts.ts";
import { isComplete, mayServe, rankOf, whyNoBackups } from "./source.ts";

const MAX_SOURCES = 3;
/** With two that work, shipping continues if one of them fails while the operator is down. */
const WORKING_SOURCES = 2;
/** How much longer than one interval the lag may be. A new pod, or one on another worker, needs less. */
const TOLERATED_LAG_MS = 60_000;

/** Nothing is shipped then, and nothing is missing. */
export const isShippingOff = ({ network }: Facts): boolean =>
  network.spec.suspend || isRestoreOpen(network.status.restore);

/**
 * Why no new pod may start. It would make a backup beside the first scheduled one, from the same member. After a
 * restore it needs none, because it continues from the restored backup.
 */
export function whyNotShipYet(
  facts: Facts,
  { schedule }: BackupSpec,
  { last, failure, nextRunAt, restoredFrom }: BackupStatus,
): string | undefined {
  const isScheduled = schedule !== undefined && nextRunAt !== undefined;
  const awaitsTask = isScheduled && (last ?? restoredFrom ?? failure) === undefined;
  return whyNoBackups(facts) ?? (awaitsTask ? "it waits for the first backup" : undefined);
}

/** A member that has run, and whose StatefulSet cannot create its pod. The shipping pod may have its share of a quota. */
export const memberWithoutPod = ({ members }: Facts): MemberFacts | undefined =>
  members.find(
    ({ workload, pod, claim }) =>
      workload !== undefined &&
      workload.isScaledDown !== true &&
      pod === undefined &&
      (claim?.signsFor ?? "") !== "",
  );

/** A change replaces the pod, so the current sources stay while they are good enough, also during a rollout. */
export function shippingSourcesOf(
  facts: Facts,
  current: readonly ShippingSource[],
): readonly ShippingSource[] {
  const candidates = facts.members.filter(({ identity }) => identity.state === "Present");
  const serving = candidates.filter((each) => mayServe(facts, each));
  const kept = facts.members.filter(({ member, identity }) =>
    current.some(
      (source) =>
        source.member === member.name &&
        (identity.state !== "Present" || identity.identity.nodeID === source.nodeID),
    ),
  );
  const hasArchive = (members: readonly MemberFacts[]) =>
    members.some((each) => isComplete(facts, each));
  const working = kept.filter((each) => serving.includes(each));
  const isGoodEnough =
    kept.length === current.length &&
    kept.length >= Math.min(MAX_SOURCES, candidates.length) &&
    working.length >= Math.min(WORKING_SOURCES, serving.length) &&
    (hasArchive(kept) || !hasArchive(serving));
  if (isGoodEnough) return current;
  const isDown = (each: MemberFacts) => Number(!serving.includes(each));
  return candidates
    .toSorted((a, b) => isDown(a) - isDown(b) || rankOf(facts, a) - rankOf(facts, b))
    .slice(0, MAX_SOURCES)
    .flatMap(({ member, identity }) =>
      identity.state === "Present" ? { member: member.name, nodeID: identity.identity.nodeID } : [],
    );
}

/** @param refusal why the Deployment has no pod, or "". */
export function whySilent(pod: PodFacts | undefined, refusal: string): string {
  if (pod === undefined)
    return refusal === "" ? "its pod is being created" : `its pod cannot be created: ${refusal}`;
  const { name, image, crash, running, noNode, waiting } = pod;
  if (running) return `pod ${name} does not respond to the operator`;
  if (crash !== undefined)
    return `pod ${name} has ended with ${crash.cause}. Check its log, and that image ${image} has \`timed backup ship\``;
  return `pod ${name} has not started: ${noNode || waiting || "it is pending"}`;
}

export interface ShippingFacts {
  /** When the pod was asked. */
  readonly atMs: number;
  readonly response: ShippingStatus | undefined;
  /** Why there is no response. */
  readonly silence: string;
}

/** When the bucket last had every block, by this response. The pod's own lag begins again with each process. */
function completeAtMsBy(facts: Facts, { atMs, response }: ShippingFacts): number {
  const { shipped, failure, lagSeconds = 0 } = response ?? {};
  if (shipped === undefined) return 0;
  const blockMs = Math.min(atMs, Date.parse(shipped.blockTime));
  const isLevel = failure === undefined && shipped.height >= (healthOf(facts).height ?? Infinity);
  return isLevel ? Math.max(blockMs, atMs - 1_000 * lagSeconds) : blockMs;
}

function problemIn({ response, silence }: ShippingFacts): string | undefined {
  if (response === undefined) return silence;
  const { failure, fullBackupReason: reason } = response;
  if (failure !== undefined) return `${failure.code}: ${failure.message}`;
  return reason && `it makes a backup, because ${reason}`;
}

/** `before` is the newest earlier record for this bucket. The lag begins with the network's first block. */
export function shippingRecord(
  facts: Facts,
  before: ShippingRecord,
  seen: ShippingFacts,
): ShippingRecord {
  const { nowMs, network } = facts;
  const block = seen.response?.shipped;
  const shipped =
    block === undefined
      ? before.shipped
      : {
          height: block.height,
          hash: block.blockHash,
          blockTime: rfc3339(Date.parse(block.blockTime)),
        };
  const hasBlocks = (healthOf(facts).height ?? network.status.chain?.height ?? 0) > 0;
  const since = before.continuous?.completeAt ?? (hasBlocks ? rfc3339(nowMs) : undefined);
  if (since === undefined) return { ...(shipped && { shipped }) };
  const completeAtMs = Math.max(Date.parse(since), completeAtMsBy(facts, seen));
  const message = problemIn(seen)?.slice(0, MAX_BACKUP_MESSAGE);
  const continuous = {
    completeAt: rfc3339(completeAtMs),
    lagSeconds: Math.max(0, Math.round((nowMs - completeAtMs) / 1_000)),
    ...(message && { message }),
    ...(seen.response?.fullBackupReason !== undefined && { makesFullBackup: true }),
  };
  return { ...(shipped && { shipped }), continuous };
}

/** Adds the shipping to the condition of the backups, whose own fault comes first unless it loses no block. */
export function withShipping(
  condition: ConditionState,
  spec: ContinuousSpec,
  { shipped, continuous }: ShippingRecord,
): ConditionState {
  const hasFault = condition.status === "False" && condition.reason !== "DeletionFailed";
  if (hasFault || continuous === undefined) return condition;
  const { completeAt, lagSeconds, message } = continuous;
  const cause = message === undefined ? "" : `: ${message}`;
  if (1_000 * lagSeconds > intervalMsOf(spec) + TOLERATED_LAG_MS)
    return {
      status: "False",
      reason: "Lagging",
      message: `shipping has been behind since ${completeAt}${cause}`,
    };
  if (condition.status !== "True") return condition;
  return shipped === undefined
    ? { status: "Unknown", reason: "NoBackupYet", message: `no block is shipped yet${cause}` }
    : { ...condition, message: `${condition.message}. Blocks are shipped up to ${shipped.height}` };
}
