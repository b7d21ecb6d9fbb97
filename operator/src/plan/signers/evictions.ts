/** Which signers may be stopped at once. */

import type { Facts, MemberFacts } from "../facts.ts";
import { listNames } from "../facts.ts";
import type { Health } from "../health/health.ts";
import { canEverStopOne } from "../health/quorum.ts";
import { isAtRisk } from "../keys/at-risk.ts";
import { dependsOnSigner, isSignerOutdated, isSignerWritten } from "./signer-state.ts";

/** The validators whose outdated signer is replaced without a permit. */
export function findSignersToEvict(
  facts: Facts,
  health: Health,
  isSpecRefused: boolean,
): readonly string[] {
  // A network that can spare no validator never grants a permit. A user who has replaced the node's pod has chosen
  // this moment.
  const isByHand = (each: MemberFacts) =>
    !canEverStopOne(health.total) &&
    !isAtRisk(facts, each) &&
    each.pod?.templateHash === each.wanted?.templateHash &&
    each.signer?.pod?.templateHash !== "";
  return listNames(
    facts.members
      .filter(({ signer }) => isSignerOutdated(signer) && isSignerWritten(signer))
      .filter((each) => (!isSpecRefused && isUnused(facts, each)) || isByHand(each)),
  );
}

/** No running node uses the signer, and its pod has no last copy of anything. */
export const isUnused = (facts: Facts, subject: MemberFacts): boolean =>
  !dependsOnSigner(subject) && !isAtRisk(facts, subject) && !isKeyGoing(subject);

/** The signer's pod may then have the last copy, even if the node has no pod. */
export const isKeyGoing = ({ identity }: MemberFacts): boolean =>
  identity.state === "Present" && identity.deleting === true;
