/**
 * Which claims to expand, and to what size. A step depends only on one member's claim and disk, so it needs no quorum,
 * no permit and no running pod. It is never above `grow.max`, and never taken while the last one is pending.
 */

import { largerOf, quantityBytes, quantityText } from "../../api/quantity.ts";
import { GROW_DEFAULTS } from "../../api/storage-spec.ts";
import { templateOf } from "../../desired/member/member-template.ts";
import { claimName } from "../../desired/names.ts";
import type { Growth } from "../actions.ts";
import { type ClaimFacts, type Facts, type MemberFacts, STALE_MS } from "../facts.ts";
import { hasFullDisk } from "../health/failing.ts";
import { validResponse } from "../health/health.ts";

/** A crash this soon after a step may have happened before the file system grew. */
const SETTLE_MS = 600_000;

const sizeBytesOf = ({ sizeBytes = 0, capacityBytes = 0 }: ClaimFacts): number =>
  Math.max(sizeBytes, capacityBytes);

export const isResizing = ({ sizeBytes = 0, capacityBytes = sizeBytes }: ClaimFacts): boolean =>
  capacityBytes < sizeBytes;

const growOf = ({ network }: Facts, { member }: MemberFacts) =>
  templateOf(network.spec, member).storage.grow;

export function maxClaimBytes(facts: Facts, subject: MemberFacts): number {
  const max = growOf(facts, subject)?.max;
  return max === undefined ? Number.POSITIVE_INFINITY : quantityBytes(max);
}

/** A local volume often is a folder of the worker's disk, which no larger claim makes any larger. */
const sharesFileSystem = (claim: ClaimFacts, totalBytes: number): boolean =>
  totalBytes > 2 * sizeBytesOf(claim);

/** How much of its claim the member has last reported as used; undefined if that is unknown. */
export function usedBytesOf({ claim, response, node }: MemberFacts): number | undefined {
  const disk = response?.disk ?? node?.status.disk;
  if (claim === undefined || disk === undefined || sharesFileSystem(claim, disk.totalBytes))
    return undefined;
  return Math.min(disk.totalBytes - disk.freeBytes, sizeBytesOf(claim));
}

/** Why the volume has not reached its requested size, whoever requested it. Undefined if no failure is known. */
export function expansionFailure(
  { network }: Facts,
  { member, claim }: MemberFacts,
): string | undefined {
  if (claim?.resizeError === undefined || claim.deleting || !isResizing(claim)) return undefined;
  return `the storage driver cannot expand PVC ${claimName(network.name, member.name)}: ${claim.resizeError}`;
}

/** Why a claim that fills does not grow now; undefined if it does. */
export function whyNoGrowth(facts: Facts, subject: MemberFacts): string | undefined {
  const { claim, response, node } = subject;
  const grow = growOf(facts, subject);
  const failure = expansionFailure(facts, subject);
  if (failure !== undefined) return failure;
  if (claim === undefined) return "it has no claim";
  // If the spec asks for growth, the attempt is made, so that its refusal is reported.
  if (grow === undefined && facts.fixedClasses?.includes(claim.className ?? ""))
    return `StorageClass ${claim.className} does not allow expansion`;
  if (claim.awaitsRestart === true) return "its file system grows when its pod restarts";
  // Older clusters report a driver's error only as an Event.
  if (isResizing(claim))
    return "its volume has not grown yet; if that lasts, read the Events of its PVC";
  if (sizeBytesOf(claim) >= maxClaimBytes(facts, subject))
    return `its claim has reached storage.grow.max, ${grow?.max}`;
  const { totalBytes = 0 } = response?.disk ?? node?.status.disk ?? {};
  return sharesFileSystem(claim, totalBytes) ? "its volume shares a larger file system" : undefined;
}

function isDue(facts: Facts, subject: MemberFacts, claim: ClaimFacts, atPercent: number): boolean {
  const { grownAtMs = Number.NEGATIVE_INFINITY } = claim;
  if (hasFullDisk(facts, subject) && (subject.pod?.crash?.atMs ?? 0) > grownAtMs + SETTLE_MS)
    return true;
  const disk = validResponse(facts, subject, STALE_MS)?.disk;
  if (disk === undefined) return false;
  // By the claim's size too, because the response may be older than the last step.
  const totalBytes = Math.max(disk.totalBytes, sizeBytesOf(claim));
  return 100 * (disk.totalBytes - disk.freeBytes) >= atPercent * totalBytes;
}

export function growthOf(facts: Facts, subject: MemberFacts): Growth | undefined {
  const { member, claim, transfer } = subject;
  const grow = growOf(facts, subject) ?? {};
  if (claim?.capacityBytes === undefined) return undefined;
  if (claim.deleting || claim.isLost === true || transfer !== undefined) return undefined;
  const { atPercent = GROW_DEFAULTS.atPercent, byPercent = GROW_DEFAULTS.byPercent } = grow;
  if (whyNoGrowth(facts, subject) !== undefined || !isDue(facts, subject, claim, atPercent))
    return undefined;
  const next = quantityText((sizeBytesOf(claim) * (100 + byPercent)) / 100);
  const size = quantityBytes(next) < maxClaimBytes(facts, subject) ? next : (grow.max ?? next);
  return { member: member.name, size };
}

/** The size of a new claim. Members of a group hold the same data, so it starts as large as theirs have grown. */
export function newClaimSize(facts: Facts, subject: MemberFacts): string {
  const { size, grow } = templateOf(facts.network.spec, subject.member).storage;
  const grown = facts.members
    .filter(({ member }) => member.group === subject.member.group)
    // Without `grow`, a claim that the operator has not expanded only shows an earlier `size`.
    .filter(({ claim }) => grow !== undefined || claim?.grownAtMs !== undefined)
    .map(({ claim }) => claim?.sizeBytes ?? 0);
  return largerOf(size, Math.min(Math.max(0, ...grown), maxClaimBytes(facts, subject)));
}
