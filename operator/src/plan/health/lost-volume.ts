/** What to do about a claim in phase Lost. The operator waits, because only a person knows if the volume can return. */

import { type Advice, advice, type NextStep, nextStep } from "../../api/next-steps.ts";
import { claimName } from "../../desired/names.ts";
import type { Facts, MemberFacts } from "../facts.ts";
import { isInTransfer } from "../storage/transfer.ts";
import { healthOf, reportedQuorate, signersOf } from "./health.ts";
import { claimDeletion, restoreStep } from "./repairs.ts";

export const hasLostVolume = ({ claim }: MemberFacts): boolean => claim?.isLost === true;

export const lostVolumeOf = ({ network }: Facts, { member }: MemberFacts): string =>
  `PersistentVolumeClaim ${claimName(network.name, member.name)} has lost its volume`;

const unlessVolumeReturns = (facts: Facts, subject: MemberFacts, step: NextStep): Advice =>
  advice(lostVolumeOf(facts, subject), nextStep(facts.network, "RestoreVolumes"), step);

export const lostVolumeDeletion = (facts: Facts, subject: MemberFacts): Advice =>
  unlessVolumeReturns(facts, subject, claimDeletion(facts, subject));

/**
 * While blocks are decided, the other members have all that an empty claim needs. During a move, the member's own data
 * is still on the transfer PVC.
 */
export function lostVolumeRepair(facts: Facts, subject: MemberFacts): Advice {
  const health = healthOf(facts);
  // A halt is reported only after a delay, and the last signatures of these members are still recent.
  const lost = facts.members.filter(
    (each) => hasLostVolume(each) && health.signing.has(each.member.name),
  ).length;
  const isQuorate =
    signersOf(health) - lost >= health.needed && reportedQuorate(facts, health).status === "True";
  if (!isQuorate || isInTransfer(subject)) return lostVolumeDeletion(facts, subject);
  return unlessVolumeReturns(facts, subject, restoreStep(facts, subject, "ReplaceClaim"));
}

export const lostVolumeAdvice = (facts: Facts, subject: MemberFacts): string =>
  lostVolumeRepair(facts, subject).message;
