/** Proposes which claims grow, decides which removed full nodes stay, and reports full disks and blocks at risk. */

import { isRestoreOpen } from "../../api/backup-spec.ts";
import type { ConditionState } from "../../api/condition.ts";
import { advice, nextStep } from "../../api/next-steps.ts";
import { named } from "../../api/wording.ts";
import { discardAdvice } from "../../desired/storage/retention.ts";
import { isLoading, loadRisk } from "../backup/old-blocks.ts";
import type { Proposal } from "../decision.ts";
import type { Facts, MemberFacts } from "../facts.ts";
import { listNames } from "../facts.ts";
import { DISK_GUIDE, hasFullDisk } from "../health/failing.ts";
import { provenOf } from "../health/trusted-block.ts";
import { mayHaveForeignClaims } from "../keys/custody.ts";
import { outdatedMembers } from "../permits/rollout.ts";
import type { Situation } from "../situation.ts";
import {
  archivedHeight,
  keepsAllBlocks,
  lacksOldBlocks,
  mustKeepRemoved,
  stayingKeepersOf,
  storageStatusOf,
} from "./copies.ts";
import { expansionFailure, growthOf, whyNoGrowth } from "./growth.ts";
import { unfinishedMove } from "./transfer.ts";

export function proposeStorage({ facts, loading }: Situation): Proposal {
  const grow = mayHaveForeignClaims(facts)
    ? []
    : facts.members.flatMap((each) => growthOf(facts, each) ?? []);
  const status = storageStatusOf(facts);
  // Only the bucket has the old blocks then. No member holds their last copy, and the loading brings them back.
  const awaitsBucket = isLoading(loading.status) && (status?.completeCopies.length ?? 0) === 0;
  const keepsRemoved = !awaitsBucket && mustKeepRemoved(facts);
  const ofOldBlocks =
    loadRisk(facts, loading.status) ?? (awaitsBucket ? undefined : copyRisk(facts, keepsRemoved));
  const risk = moveRisk(facts) ?? expansionRisk(facts) ?? ofOldBlocks ?? lowDisk(facts);
  return {
    actions: { growClaims: grow, limitPruning: true },
    state: { storage: { keepsRemoved, status } },
    findings: { diskFull: diskFull(facts), storageRisk: risk },
  };
}

const atRisk = (reason: ConditionState["reason"], message: string): ConditionState => ({
  status: "True",
  reason,
  message,
});

function diskFull(facts: Facts): ConditionState | undefined {
  const full = facts.members.filter((each) => hasFullDisk(facts, each));
  const [first] = full;
  if (first === undefined) return undefined;
  const growth = whyNoGrowth(facts, first) ?? "its claim is expanded";
  const who = named(listNames(full), "has a full disk", "have full disks");
  return atRisk("DiskFull", `${who} (${first.member.name}: ${growth}). See ${DISK_GUIDE}`);
}

function moveRisk(facts: Facts): ConditionState | undefined {
  const [message] = facts.members.flatMap((each) => unfinishedMove(facts, each) ?? []);
  return message === undefined ? undefined : atRisk("MoveUnfinished", message);
}

function expansionRisk(facts: Facts): ConditionState | undefined {
  const [first, ...others] = facts.members.filter(
    (each) => expansionFailure(facts, each) !== undefined,
  );
  if (first === undefined) return undefined;
  const more =
    others.length === 0 ? "" : `. ${named(listNames(others), "is", "are")} also affected`;
  const target = { member: first.member.name };
  return {
    status: "True",
    reason: "CannotExpand",
    ...advice(
      `${expansionFailure(facts, first)}${more}`,
      nextStep(facts.network, "RepairStorage", target),
      nextStep(facts.network, "MoveMember", target),
    ),
  };
}

/** A member keeps its retention until it is restarted, and a task or a missing quorum can delay that for long. */
function holdText(facts: Facts): string {
  const pruning = outdatedMembers(facts).filter(
    (each) => each.pod?.running === true && !keepsAllBlocks(facts, each),
  );
  return pruning.length === 0
    ? "no member prunes"
    : `pruning is to stop, but ${named(listNames(pruning), "needs", "need")} a restart first`;
}

function copyRisk(facts: Facts, keepsRemoved: boolean): ConditionState | undefined {
  const { spec, status, holdsPruning = false } = facts.network;
  // The bucket has the old blocks, so nobody must be advised to give them up.
  if (status.restore === undefined ? spec.restore !== undefined : isRestoreOpen(status.restore))
    return undefined;
  const { removedFullNodes = [] } = facts;
  const kept = keepsRemoved ? removedFullNodes : [];
  if (!holdsPruning && kept.length === 0) return undefined;
  const effects = [
    ...(holdsPruning ? [holdText(facts)] : []),
    ...(kept.length === 0 ? [] : [`${named(kept, "is", "are")} not removed`]),
  ];
  const height = archivedHeight(facts);
  if (kept.length === 0 && archivedHeight(facts, stayingKeepersOf(facts)) < height)
    return atRisk(
      "LastCompleteCopy",
      `${holdText(facts)}, because a Move task stops the last complete copy`,
    );
  const message = `${effects.join(", and ")}, because ${whyNoCopy(facts)}. ${discardAdvice(spec)}`;
  return atRisk("LastCompleteCopy", message);
}

/** The cause and the next step. */
function whyNoCopy(facts: Facts): string {
  const height = archivedHeight(facts);
  if (height > 0)
    return `the members that keep all blocks have only ${height} of ${provenOf(facts).decidedHeight}. Let an archive sync`;
  const holders = (storageStatusOf(facts)?.completeCopies ?? []).map(({ member }) => member);
  if (holders.length > 0)
    return `${named(holders, "has", "have")} block 1, but no member that is to keep all blocks is known to have it. Let an archive sync`;
  return facts.members.some((each) => lacksOldBlocks(facts, each))
    ? "no member is known to have block 1. Restore an archive from a backup that has it (docs/guides/kubernetes/storage.md#if-the-last-archive-is-lost)"
    : "no member that keeps all blocks is known to have block 1. Let an archive sync";
}

const LOW_SHARE = 0.1;
const LOW_DAYS = 7;
/** A member that syncs fills its disk quickly for a while, so the forecast counts only below this share. */
const FORECAST_SHARE = 0.5;

/** Whether it matters now that the member's claim can be expanded. */
export const needsSpace = (facts: Facts, subject: MemberFacts): boolean =>
  growthOf(facts, subject) !== undefined || isLow(subject) || hasFullDisk(facts, subject);

/** By the figures in the member's status, which change seldom. So the condition does not flap with compactions. */
function isLow({ node }: MemberFacts): boolean {
  if (node?.status.disk === undefined) return false;
  const { freeBytes, totalBytes, daysLeft = Number.POSITIVE_INFINITY } = node.status.disk;
  return freeBytes < (daysLeft < LOW_DAYS ? FORECAST_SHARE : LOW_SHARE) * totalBytes;
}

function lowDisk(facts: Facts): ConditionState | undefined {
  const low = facts.members.filter((each) => isLow(each) && whyNoGrowth(facts, each) !== undefined);
  const [first] = low;
  if (first === undefined) return undefined;
  const detail = `${first.member.name}: ${first.node?.status.disk?.summary}, and ${whyNoGrowth(facts, first)}`;
  const who = named(listNames(low), "is", "are");
  return atRisk("DiskLow", `${who} running out of space (${detail}). See ${DISK_GUIDE}`);
}
