/**
 * Reconciling and Stalled of a network. They are written together with `observedGeneration`, so no generation looks
 * done before it is. Stalled makes a pipeline fail at once, so only a fault that needs a person sets it, or a long
 * time without progress. If neither is True, kstatus goes by Ready: a suspended or unhealthy network is InProgress.
 */

import { isRestoreOpen } from "../api/backup-spec.ts";
import { type Reason, UPGRADE_FAULTS } from "../api/conditions.ts";
import { type Cause, type Kstatus, reconciling, SETTLED, stalled } from "../api/kstatus.ts";
import type { NextAction } from "../api/next-steps.ts";
import { type Facts, isStopped } from "../plan/facts.ts";
import { whatFails } from "../plan/health/failing.ts";
import { outdatedMembers } from "../plan/permits/rollout.ts";
import { outdatedText } from "../plan/progress.ts";
import { hasNeverStarted } from "../plan/validation/spec-checks.ts";
import type { Assessment } from "./conditions.ts";
import { avoidingDamagedObject } from "./damaged-object.ts";
import { noProgress, repairUnderWay } from "./no-progress.ts";

/** The other reasons of ScaleRefused may resolve by themselves (blocked-scaling.ts), or are a planned manual step. */
const SCALE_FAULTS: ReadonlySet<Reason> = new Set([
  "BelowMinimum",
  "BelowReserve",
  "SurplusNotNamed",
  "KeyUnusable",
  "RemovalNeedsVote",
  "TreasuryMissing",
  "TreasuryEmpty",
]);

export function networkKstatus(facts: Facts, assessment: Assessment): Kstatus {
  const work = openWork(facts, assessment);
  const fault = whyStalled(facts, assessment);
  if (fault !== undefined) return stalled(avoidingDamagedObject(facts, fault));
  if (work === undefined) return SETTLED;
  const { DisruptionBlocked } = assessment.conditions;
  return DisruptionBlocked.reason === "DataAtRisk" ? stalled(DisruptionBlocked) : reconciling(work);
}

/** The reasons of Accepted for which the user starts a task. */
const LOSSES: ReadonlySet<string> = new Set(["StateLost", "KeyMissing"] satisfies Reason[]);

/** These steps change nothing on a halted chain, so they must not hide the cause of the halt. */
const NEED_A_BLOCK: ReadonlySet<string | undefined> = new Set([
  "FundTreasury",
  "AskForRemoval",
  "SetRules",
] satisfies NextAction[]);

/** A fault comes before the lack of progress that it causes. Until spec.restore has filled the PVCs, a loss is no fault. */
function whyStalled(facts: Facts, assessment: Assessment): Cause | undefined {
  const fault = faultOf(facts, assessment);
  const idle = noProgress(facts, assessment);
  const needsBlock = NEED_A_BLOCK.has(fault?.nextSteps?.[0]?.action);
  if (fault === undefined || (needsBlock && assessment.conditions.Quorate.status !== "True"))
    return idle;
  // Validators that stay do no harm, so they must not hide the remedy for a failure.
  if (fault.reason === "SurplusNotNamed") return idle ?? fault;
  const restore = assessment.restoreStatus;
  if (isRestoreOpen(restore) && restore.hasData !== true && !restore.awaitsNetwork)
    return idle ?? fault;
  return LOSSES.has(fault.reason) ? { ...fault, ...repairUnderWay(facts, assessment) } : fault;
}

/** Ready is not used: in a large network it keeps the reason of an earlier spec for a minute. */
function faultOf(
  facts: Facts,
  { conditions, findings, upgrade: { progress } }: Assessment,
): Cause | undefined {
  const { Accepted, ScaleRefused } = conditions;
  // A secret store may deliver the imported keys after the network was created.
  const awaitsImport =
    Accepted.reason === "KeyMissing" &&
    hasNeverStarted(facts) &&
    facts.network.status.restore?.hasData !== true;
  if (Accepted.status === "False" && !awaitsImport) return Accepted;
  if (findings.copy?.reason === "CopyFailed") return findings.copy;
  if (findings.digestUnchanged !== undefined) return findings.digestUnchanged;
  if (progress?.status === "False" && progress.reason in UPGRADE_FAULTS) return progress;
  if (findings.imageTooOld !== undefined) return findings.imageTooOld;
  if (findings.vote?.reason === "RulesRefused") return findings.vote;
  return SCALE_FAULTS.has(ScaleRefused.reason) ? ScaleRefused : undefined;
}

function openWork(facts: Facts, { conditions, isInterrupted }: Assessment): Cause | undefined {
  const { Accepted, Progressing, Quorate, DisruptionBlocked } = conditions;
  if (Accepted.status !== "True") return Accepted;
  if (Progressing.status === "True") return Progressing;
  if (DisruptionBlocked.reason === "Paused") return DisruptionBlocked;
  if (Quorate.reason === "NotStarted") return Quorate;
  if (facts.network.spec.suspend) return undefined;
  if (Progressing.reason === "Complete" && outdatedMembers(facts).length > 0)
    return { reason: "AwaitingPodDeletion", message: outdatedText(facts) };
  if (wasFinished(facts)) return undefined;
  if (isInterrupted === true)
    return { reason: "Retrying", message: "a call to the API server has failed and is retried" };
  const away = facts.members.find((each) => each.pod?.ready !== true && !isStopped(facts, each));
  return away && { reason: "MembersStarting", message: whatFails(facts, away) };
}

/** Whether an earlier reconcile has finished this generation. A failure after that is no unfinished change. */
function wasFinished({ network: { status, generation } }: Facts): boolean {
  const before = status.conditions?.find(({ type }) => type === "Reconciling");
  return status.observedGeneration === generation && before?.status !== "True";
}
