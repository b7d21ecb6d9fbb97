/**
 * A validator's first start (docs/design/custody.md#first-start). No object that a backup can bring back lets a key
 * sign from an empty state.
 *
 * 1. A first start is granted only on the claim whose UID the genesis names. A restored claim has another UID.
 * 2. It is granted once. The claim records the recipient beforehand: the nonce of a process, or the UID of a pod.
 * 3. A running node gets it directly. One before 0.2.0 is stopped, and a pod that is bound to its UID runs `timed init`.
 */

import type { Decision, FirstStartStep } from "../decision.ts";
import {
  type Facts,
  isFirstClaim,
  type MemberFacts,
  STALE_MS,
  type WorkerFacts,
} from "../facts.ts";
import { validResponse } from "../health/health.ts";

/** The record on a claim while its member stops, before there is a pod to name. */
export const FOR_A_POD = "pod";

const initPodOf = ({ workers }: Facts, { claim }: MemberFacts): WorkerFacts | undefined =>
  workers.find(({ task }) => task === claim?.uid);

const isOnFirstClaim = ({ genesis }: Facts, { member, claim }: MemberFacts): boolean =>
  isFirstClaim(genesis, member, claim) && claim?.deleting === false;

/** Whether the member must have no pod, because another pod initializes its claim. */
export const isStoppedForInit = (facts: Facts, subject: MemberFacts): boolean =>
  isOnFirstClaim(facts, subject) &&
  (subject.claim?.firstStart === FOR_A_POD || initPodOf(facts, subject) !== undefined);

/** Whether its first start is under way, so that its claim has no sign state yet. */
export const awaitsFirstStart = (facts: Facts, subject: MemberFacts): boolean =>
  isStoppedForInit(facts, subject) || stepOf(facts, subject) !== undefined;

export const firstStartSteps = (facts: Facts): readonly FirstStartStep[] =>
  facts.members.flatMap((subject) => stepOf(facts, subject) ?? []);

function stepOf(facts: Facts, subject: MemberFacts): FirstStartStep | undefined {
  if (!isOnFirstClaim(facts, subject)) return undefined;
  if (isStoppedForInit(facts, subject)) return podStepOf(facts, subject);
  const { uninitialized } = validResponse(facts, subject, STALE_MS) ?? {};
  if (uninitialized === undefined || uninitialized.nonce === null) return undefined;
  const { nonce } = uninitialized;
  const member = subject.member.name;
  if (!mayGoTo(subject, nonce)) return undefined;
  return nonce === undefined ? { member, kind: "Stop" } : { member, kind: "Grant", nonce };
}

const mayGoTo = ({ claim }: MemberFacts, recipient: string | undefined): boolean =>
  claim?.firstStart === undefined || claim.firstStart === recipient;

function podStepOf(facts: Facts, subject: MemberFacts): FirstStartStep | undefined {
  const { workload, wanted } = subject;
  const isScaledDown =
    workload === undefined || (workload.observed && workload.intent === wanted?.intent);
  if (!isScaledDown || subject.pod !== undefined) return undefined;
  const member = subject.member.name;
  const pod = initPodOf(facts, subject);
  if (pod === undefined) return { member, kind: "CreatePod" };
  return mayBeReleased(facts, pod) ? { member, kind: "ReleasePod", pod } : undefined;
}

function mayBeReleased(facts: Facts, pod: WorkerFacts): boolean {
  const subject = facts.members.find(({ claim }) => claim?.uid === pod.task);
  if (subject === undefined || !isOnFirstClaim(facts, subject)) return false;
  return pod.binding === "Gated" && (mayGoTo(subject, FOR_A_POD) || mayGoTo(subject, pod.uid));
}

/** The pods that initialized a claim, and restored pods that would work on one or start with `--init`. */
export function podsToRemove(facts: Facts): Decision["removePods"] {
  const workers = facts.workers.filter((pod) => !pod.deleting && isUseless(facts, pod));
  // One that has run is left to the rollout: it may sign, or hold the last copy of a key.
  const members = facts.members
    .filter(({ workload }) => workload?.hasInit !== true)
    .flatMap(({ pod }) => (pod?.hasInit === true ? [pod] : []))
    .filter(({ running, restarts, deleting }) => !running && restarts === 0 && !deleting);
  return [...workers, ...members].map(({ name, uid }) => ({ name, uid }));
}

function isUseless(facts: Facts, pod: WorkerFacts): boolean {
  if (pod.binding === "Copy") return true;
  if (pod.binding === "Gated")
    return !mayBeReleased(facts, pod) && facts.tasks.every(({ uid }) => uid !== pod.task);
  const isInitPod = facts.members.some(({ claim }) => claim?.uid === pod.task);
  return isInitPod && (pod.hasPassed || pod.hasFailed);
}
