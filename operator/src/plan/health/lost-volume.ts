/** What to do about a claim in phase Lost. The operator waits, because only a person knows if the volume can return. */

import { type Advice, advice, nextStep } from "../../api/next-steps.ts";
import { claimName } from "../../desired/names.ts";
import { type Facts, isVoter, type MemberFacts } from "../facts.ts";
import { healthOf, reportedQuorate } from "./health.ts";
import { restoreStep } from "./repairs.ts";

export const hasLostVolume = ({ claim }: MemberFacts): boolean => claim?.isLost === true;

export const lostVolumeOf = ({ network }: Facts, { member }: MemberFacts): string =>
  `PersistentVolumeClaim ${claimName(network.name, member.name)} has lost its volume`;

/** While blocks are decided, the other members have all that an empty claim needs. */
export function lostVolumeRepair(facts: Facts, subject: MemberFacts): Advice {
  const health = healthOf(facts);
  const lost = facts.members.filter(isVoter).filter(hasLostVolume).length;
  const isQuorate =
    health.total - lost >= health.needed && reportedQuorate(facts, health).status === "True";
  const { network } = facts;
  const member = subject.member.name;
  const otherwise = isQuorate
    ? restoreStep(facts, subject, "ReplaceClaim")
    : nextStep(network, "DeleteClaim", { member, object: claimName(network.name, member) });
  return advice(lostVolumeOf(facts, subject), nextStep(network, "RestoreVolumes"), otherwise);
}

export const lostVolumeAdvice = (facts: Facts, subject: MemberFacts): string =>
  lostVolumeRepair(facts, subject).message;
