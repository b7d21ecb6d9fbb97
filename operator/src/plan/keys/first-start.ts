/**
 * A validator's first start (docs/design/custody.md#first-start). No object that a backup can bring back lets a key
 * sign from an empty state.
 *
 * 1. A first start is granted only on the claim whose UID the genesis names. A restored claim has another UID.
 * 2. It is granted once, to the running node. The claim records the nonce of that process beforehand.
 */

import type { Actions, FirstStartStep } from "../actions.ts";
import {
  type Facts,
  isFirstClaim,
  type MemberFacts,
  STALE_MS,
  type WorkerFacts,
} from "../facts.ts";
import { validResponse } from "../health/health.ts";

const isOnFirstClaim = ({ genesis }: Facts, { member, claim }: MemberFacts): boolean =>
  isFirstClaim(genesis, member, claim) && claim?.deleting === false;

/** Whether its first start is under way, so that its claim has no sign state yet. */
export const awaitsFirstStart = (facts: Facts, subject: MemberFacts): boolean =>
  planGrant(facts, subject) !== undefined;

export const firstStartSteps = (facts: Facts): readonly FirstStartStep[] =>
  facts.members.flatMap((subject) => planGrant(facts, subject) ?? []);

function planGrant(facts: Facts, subject: MemberFacts): FirstStartStep | undefined {
  if (!isOnFirstClaim(facts, subject)) return undefined;
  const nonce = validResponse(facts, subject, STALE_MS)?.firstStartNonce;
  if (nonce === undefined) return undefined;
  const recipient = subject.claim?.firstStart ?? nonce;
  return recipient === nonce ? { member: subject.member.name, nonce } : undefined;
}

/** Restored pods that must not run: those that would work on a claim, or start with `--init`. */
export function podsToRemove(facts: Facts): Actions["removePods"] {
  const workers = facts.workers.filter((pod) => !pod.deleting && isUseless(facts, pod));
  // One that has run is left to the rollout: it may sign, or hold the last copy of a key.
  const members = facts.members
    .filter(({ workload }) => workload?.hasInit !== true)
    .flatMap(({ pod }) => (pod?.hasInit === true ? [pod] : []))
    .filter(({ running, restarts, deleting }) => !running && restarts === 0 && !deleting);
  return [...workers, ...members].map(({ name, uid }) => ({ name, uid }));
}

function isUseless({ tasks }: Facts, pod: WorkerFacts): boolean {
  if (pod.binding === "Copy") return true;
  return pod.binding === "Gated" && tasks.every(({ uid }) => uid !== pod.task);
}
