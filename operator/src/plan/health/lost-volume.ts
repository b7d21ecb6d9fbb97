/** What to do about a claim in phase Lost. The operator waits, because only a person knows if the volume can return. */

import { claimName } from "../../desired/names.ts";
import { type Facts, isVoter, type MemberFacts } from "../facts.ts";
import { healthOf, reportedQuorate } from "./health.ts";

const LOST_VOLUME_GUIDE = "docs/incidents/recovery.md#a-claim-that-has-lost-its-volume";

export const hasLostVolume = ({ claim }: MemberFacts): boolean => claim?.isLost === true;

export const lostVolumeOf = ({ network }: Facts, { member }: MemberFacts): string =>
  `PersistentVolumeClaim ${claimName(network.name, member.name)} has lost its volume`;

/** While blocks are decided, the other members have all that an empty claim needs. */
export function lostVolumeAdvice(facts: Facts, subject: MemberFacts): string {
  const health = healthOf(facts);
  const lost = facts.members.filter(isVoter).filter(hasLostVolume).length;
  const isQuorate =
    health.total - lost >= health.needed && reportedQuorate(facts, health).status === "True";
  const otherwise = isQuorate
    ? "run a Restore task with source Peers and newClaim"
    : "replace the claim";
  return `${lostVolumeOf(facts, subject)}: bring back its PersistentVolume, or ${otherwise} (${LOST_VOLUME_GUIDE})`;
}
