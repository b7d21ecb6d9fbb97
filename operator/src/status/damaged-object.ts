/** The next steps after a damaged shipped object has refused a Restore task. The same task would be refused again. */
import { isRestoreOpen } from "../api/backup-spec.ts";
import type { Cause } from "../api/kstatus.ts";
import { advice, causeIn, type NextStep, nextStep } from "../api/next-steps.ts";
import { intactHeightIn, stateOfRun } from "../plan/backup/facts.ts";
import { type Facts, STALE_MS } from "../plan/facts.ts";
import { validResponse } from "../plan/health/health.ts";

const readsBucket = ({ action, value }: NextStep): boolean =>
  action === "RestoreBackup" || (action === "RestoreMember" && value === "Bucket");

/** A member that has the intact blocks gains nothing from another Restore. */
function stepsUntil(facts: Facts, { member }: NextStep, value: string): readonly NextStep[] {
  const subject = facts.members.find((each) => each.member.name === member);
  const height = (subject && validResponse(facts, subject, STALE_MS)?.height) ?? 0;
  if (height >= Number(value)) return [];
  return [nextStep(facts.network, "RestoreUntilHeight", { ...(member && { member }), value })];
}

/** Replaces a step that restores from the bucket. spec.restore has its own steps. */
export function avoidingDamagedObject(facts: Facts, fault: Cause): Cause {
  const { network, lastBucketRestore: task } = facts;
  const { nextSteps = [] } = fault;
  const repeated = nextSteps.find(readsBucket);
  if (task === undefined || repeated === undefined || isRestoreOpen(network.status.restore))
    return fault;
  const { reason, message } = stateOfRun(task);
  const intact = reason === "Refused" ? intactHeightIn(message) : undefined;
  if (intact === undefined) return fault;
  const steps = nextSteps.flatMap((step) =>
    step === repeated
      ? [
          nextStep(network, "PutObjectBack", { object: task.name }),
          ...stepsUntil(facts, step, intact),
        ]
      : [step],
  );
  const cause = `${causeIn(fault.message)}. Task ${task.name} has found a missing or damaged object after block ${intact}`;
  return { ...fault, ...advice(cause, ...steps) };
}
