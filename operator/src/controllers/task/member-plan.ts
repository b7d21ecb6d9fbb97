/** The checks before the plan of every task that names one member. Pure. */

import type { TaskSpec } from "../../api/task.ts";
import { traitsOf } from "../../api/task-traits.ts";
import { counted, noSuchMember } from "../../api/wording.ts";
import { cannotSync, type Facts, isVoter, type MemberFacts } from "../../plan/facts.ts";
import { needsCopy } from "../../plan/health/chain-copy.ts";
import { hasFullDisk } from "../../plan/health/failing.ts";
import { healthOf } from "../../plan/health/health.ts";
import { hasLostVolume, lostVolumeAdvice } from "../../plan/health/lost-volume.ts";
import { canEverStopOne } from "../../plan/health/quorum.ts";
import { isMeantDown, isReportedHalted } from "../../plan/permits/tasks.ts";
import { unfinishedMove } from "../../plan/storage/transfer.ts";
import type { PlanInput, Proposal } from "./action.ts";
import { refused, unsafe } from "./states.ts";

export interface MemberInput<Findings> extends PlanInput<Findings> {
  readonly subject: MemberFacts;
}

/** Calls `propose` if the member can be stopped. `otherWays` ends the advice for a network that is too small. */
export function planForMember<Findings>(
  input: PlanInput<Findings>,
  propose: (input: MemberInput<Findings>) => Proposal,
  otherWays = "",
): Proposal {
  const { facts, spec } = input;
  const subject = facts.members.find(({ member }) => member.name === spec.member);
  const names = facts.members.map(({ member }) => member.name);
  if (subject === undefined)
    return refused(noSuchMember(facts.network.name, spec.member ?? "", names));
  const move = traitsOf(spec).movesData ? undefined : unfinishedMove(facts, subject);
  if (move !== undefined) return unsafe(move);
  // The task would stop the member, and its pod would then wait for the volume.
  if (hasLostVolume(subject) && spec.newClaim !== true)
    return unsafe(lostVolumeAdvice(facts, subject));
  const { total } = healthOf(facts);
  if (takesVote(facts, spec, subject) && !canEverStopOne(total))
    return refused(
      `${counted(total, "validator")} cannot spare one. Add validators first${otherWays}`,
    );
  return propose({ ...input, subject });
}

/** Whether the chain loses a vote while the task holds the member. */
export function takesVote(facts: Facts, spec: TaskSpec, subject: MemberFacts): boolean {
  if (!isVoter(subject) || subject.response?.isStateLost === true || isMeantDown(facts, subject))
    return false;
  const { onlyReads, movesData, replacesChain } = traitsOf(spec);
  if (onlyReads) return !needsCopy(facts);
  if (cannotSync(subject)) return false;
  if (movesData && (hasFullDisk(facts, subject) || isReportedHalted(facts))) return false;
  return subject.pod?.running === true && !(replacesChain && isReportedHalted(facts));
}
