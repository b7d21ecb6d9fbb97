/**
 * The last complete copy of the chain (docs/design/backups.md#complete-copies). Unless the spec gives up the old
 * blocks, a member prunes or is removed only while another one, which keeps all blocks, has shown block 1 and is close
 * to the chain's height. What a member has shown is remembered in the status, for its claim.
 */

import {
  type CompleteCopy,
  MAX_COMPLETE_COPIES,
  type StorageStatus,
} from "../../api/storage-spec.ts";
import { traitsOf } from "../../api/task-traits.ts";
import {
  discardsOldBlocks,
  followsArchive,
  retainBlocksOf,
  retentionsOf,
} from "../../desired/storage/retention.ts";
import { type Facts, isValidator, type MemberFacts } from "../facts.ts";
import { validResponse } from "../health/health.ts";
import { provenOf } from "../health/trusted-block.ts";
import { genesisDecision } from "../keys/custody.ts";
import type { PodFacts } from "../pod-facts.ts";
import { hasNeverStarted } from "../validation/spec-checks.ts";

/**
 * How far a copy may be behind, as a share of the shortest retention. The blocks that it lacks are then on every other
 * member. Pruning is held at the larger share, which leaves the rollout the other half.
 */
const NEAR_SHARE = 1 / 4;
const HOLD_SHARE = 1 / 2;
/** A pod's limit of pruning is raised in steps of this share of its retention, which bounds the writes. */
const STEP_SHARE = 1 / 4;
/** Takes the place of the retention if no member prunes. */
const UNPRUNED_BLOCKS = 4_000;

/** A response of any age counts, because a member loses no block while its pod runs. */
const lastResponse = (facts: Facts, subject: MemberFacts) =>
  validResponse(facts, subject, Number.POSITIVE_INFINITY);

/** 1 unless the member is known to lack old blocks. */
export function lowestBlockOf(facts: Facts, subject: MemberFacts): number {
  const { claimUID, disk } = subject.node?.status ?? {};
  const reported = claimUID === subject.claim?.uid ? disk?.lowestBlock : undefined;
  return lastResponse(facts, subject)?.lowestBlock ?? reported ?? 1;
}

export const lacksOldBlocks = (facts: Facts, subject: MemberFacts): boolean =>
  lowestBlockOf(facts, subject) > 1;

export const keepsAllBlocks = ({ network }: Facts, { member }: MemberFacts): boolean =>
  retainBlocksOf(network.spec, member) === 0;

function completeCopyOf(facts: Facts, subject: MemberFacts): CompleteCopy | undefined {
  const { member, claim, transfer } = subject;
  const { completeCopies = [] } = facts.network.status.storage ?? {};
  const known = completeCopies.find((each) => each.member === member.name);
  if (transfer?.takenFrom !== undefined) return known;
  if (claim === undefined || claim.deleting || claim.isLost === true) return undefined;
  const response = lastResponse(facts, subject);
  if (response === undefined) return known?.claimUID === claim.uid ? known : undefined;
  const { lowestBlock = Number.POSITIVE_INFINITY, height } = response;
  const hasFirst = lowestBlock <= 1 && height > 0;
  return hasFirst ? { member: member.name, claimUID: claim.uid, height } : undefined;
}

const pruningRetentions = ({ network }: Facts): readonly number[] =>
  retentionsOf(network.spec).filter((blocks) => blocks > 0);

export const asksToPrune = (facts: Facts): boolean => pruningRetentions(facts).length > 0;

const keepersOf = (facts: Facts): readonly MemberFacts[] =>
  facts.members.filter((each) => keepsAllBlocks(facts, each));

/**
 * The keepers that no Move task is to stop. No member is restarted while a task has the permit, so pruning must be held
 * before a copy of unknown duration begins.
 */
export const stayingKeepersOf = (facts: Facts): readonly MemberFacts[] =>
  keepersOf(facts).filter(({ member }) =>
    facts.tasks.every(
      ({ spec, status }) =>
        !traitsOf(spec).movesData || !status.plan?.members.includes(member.name),
    ),
  );

/** The height up to which one of these members has every block; 0 if none is known to have any. */
export const archivedHeight = (facts: Facts, among = keepersOf(facts)): number =>
  Math.max(0, ...among.map((each) => completeCopyOf(facts, each)?.height ?? 0));

function isArchived(facts: Facts, share: number, among = keepersOf(facts)): boolean {
  const blocks = asksToPrune(facts) ? Math.min(...pruningRetentions(facts)) : UNPRUNED_BLOCKS;
  const { decidedHeight = 0 } = provenOf(facts);
  return decidedHeight > 0 && archivedHeight(facts, among) + share * blocks >= decidedHeight;
}

/** The pods whose limit of pruning is above the archived height, or a step below it. */
export function pruneLimitsOf(
  facts: Facts,
): readonly { readonly pod: PodFacts; readonly height: number }[] {
  const { spec } = facts.network;
  if (!asksToPrune(facts)) return [];
  const height = archivedHeight(facts);
  return facts.members.flatMap(({ member, pod }) => {
    if (pod === undefined || pod.deleting || !followsArchive(spec, member)) return [];
    const lag = height - (pod.archivedHeight ?? 0);
    return lag < 0 || lag >= STEP_SHARE * retainBlocksOf(spec, member) ? [{ pod, height }] : [];
  });
}

/** Whether the members that the spec asks to prune must keep their blocks for now. */
export function mustHoldPruning(facts: Facts): boolean {
  const { spec, status } = facts.network;
  if (!asksToPrune(facts) || discardsOldBlocks(spec)) return false;
  if (!retentionsOf(spec).includes(0)) return true;
  if (hasNeverStarted(facts) || genesisDecision(facts).kind === "Replace") return false;
  const wasActive = status.storage?.pruning === "Active";
  if ((provenOf(facts).decidedHeight ?? 0) === 0) return !wasActive;
  return !isArchived(facts, wasActive ? HOLD_SHARE : NEAR_SHARE, stayingKeepersOf(facts));
}

/** Whether some members lack old blocks or soon will, and the user has not given those blocks up. */
export const guardsOldBlocks = (facts: Facts): boolean =>
  !discardsOldBlocks(facts.network.spec) &&
  (asksToPrune(facts) || facts.members.some((each) => lacksOldBlocks(facts, each)));

/** Whether a full node that the spec no longer has may be the last one with the old blocks. */
export const mustKeepRemoved = (facts: Facts): boolean =>
  guardsOldBlocks(facts) && !isArchived(facts, NEAR_SHARE);

/** Whether this member may have old blocks that no other is known to keep. */
export function mayBeLastCopy(facts: Facts, subject: MemberFacts): boolean {
  const { claim } = subject;
  if (claim === undefined || claim.signsFor === "" || claim.isLost === true) return false;
  if (!guardsOldBlocks(facts) || lacksOldBlocks(facts, subject)) return false;
  // While pruning is held, every member keeps what it has.
  const keepers = facts.network.holdsPruning === true ? facts.members : keepersOf(facts);
  const others = keepers.filter((each) => each !== subject);
  return lastResponse(facts, subject)?.height !== 0 && !isArchived(facts, NEAR_SHARE, others);
}

export function storageStatusOf(facts: Facts): StorageStatus | undefined {
  // A full node that keeps all blocks is the likeliest to stay an archive.
  const rank = (each: MemberFacts): number =>
    2 * Number(!keepsAllBlocks(facts, each)) + Number(isValidator(each));
  const removed = (facts.network.status.storage?.completeCopies ?? []).filter(({ member }) =>
    facts.removedFullNodes?.includes(member),
  );
  const present = facts.members
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap((each) => completeCopyOf(facts, each) ?? []);
  const completeCopies = [...removed, ...present].slice(0, MAX_COMPLETE_COPIES);
  if (!asksToPrune(facts)) return completeCopies.length === 0 ? undefined : { completeCopies };
  return { pruning: facts.network.holdsPruning === true ? "Held" : "Active", completeCopies };
}
