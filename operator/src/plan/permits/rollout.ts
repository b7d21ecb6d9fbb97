/**
 * Rolling updates: which workload may be written, and which pod may be evicted. At most one permit is open at a time.
 * It is written to the status before the eviction, so the next leader continues from it. It closes when its member runs
 * the current spec and takes part again. Each call returns one step and keeps no state.
 */

import type { ConditionState } from "../../api/condition.ts";
import type { Disruption } from "../../api/network-status.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { counted } from "../../api/wording.ts";
import type { Eviction } from "../actions.ts";
import { isTurnNext } from "../consortium/turns.ts";
import { isKeptForDrain, movedForDrain, replacedForDrain } from "../drain/drain.ts";
import {
  type Facts,
  FRESH_MS,
  hasSignedSinceRestart,
  hasStoppedAtHeight,
  isStopped,
  isValidator,
  isVoter,
  type MemberFacts,
} from "../facts.ts";
import { takesPart, waitText } from "../health/failing.ts";
import {
  type Health,
  healthOf,
  quorateState,
  signingMembers,
  validResponse,
} from "../health/health.ts";
import { canEverStopOne, neededBeside } from "../health/quorum.ts";
import { dataAtRisk, isAtRisk } from "../keys/at-risk.ts";
import { isKeyLost } from "../keys/lost-keys.ts";
import { awaitsRemoval } from "../membership/keyless-removal.ts";
import {
  dependsOnSigner,
  isSignerOutdated,
  isSignerWritten,
  lacksSigner,
  reportsSignerFailure,
  signerTrouble,
} from "../signers/signer-state.ts";
import { mayStop } from "./arbiter.ts";

export interface RolloutDecision {
  /** Members whose workload may be written as wanted. */
  readonly update: readonly string[];
  readonly evict: Eviction | undefined;
  readonly disruptions: readonly Disruption[];
  readonly blocked: ConditionState;
  /** Responses younger than FRESH_MS are needed for the next step. */
  readonly needsFreshResponses: boolean;
}

const DEADLINE_MS = 600_000;

export const NOT_BLOCKED: ConditionState = {
  status: "False",
  reason: "None",
  message: "no disruption waits",
};

const waits = (reason: ConditionState["reason"], message: string): ConditionState => ({
  status: "True",
  reason,
  message,
});

export const patchPending = ({ workload, wanted }: MemberFacts) =>
  workload !== undefined && wanted !== undefined && workload.intent !== wanted.intent;

/** A validator and its signer are replaced under one permit. */
const podOutdated = (subject: MemberFacts) => nodeOutdated(subject) || signerGoesFirst(subject);

const nodeOutdated = ({ pod, wanted }: MemberFacts) =>
  pod !== undefined && wanted !== undefined && pod.templateHash !== wanted.templateHash;

/** Members whose pod does not run the current spec. A change that affects no pod is written at once (freeSteps). */
export const outdatedMembers = (facts: Facts) =>
  facts.members.filter((each) => podOutdated(each) && !isKeyLost(facts, each));

/** The outdated members that will get a new pod. One that is replaced for a drain leaves with the pod that it has. */
export const membersToUpdate = (facts: Facts) =>
  outdatedMembers(facts).filter((each) => !isKeptForDrain(facts, each));

/**
 * The next step of the rollout. The members in `waiting` get no permit. DataAtRisk precedes every other reason to wait.
 */
export function planRollout(
  facts: Facts,
  quorate: ConditionState,
  waiting: readonly string[] = [],
): RolloutDecision {
  const step = nextStep(facts, quorate, waiting);
  return { ...step, blocked: dataAtRisk(facts) ?? step.blocked };
}

function nextStep(
  facts: Facts,
  quorate: ConditionState,
  waiting: readonly string[],
): RolloutDecision {
  const staying = facts.members.filter((each) => mustKeepPod(facts, each));
  const open = (facts.network.status.disruptions ?? [])
    .filter(isPermit)
    .filter((permit) => staying.every(({ member }) => member.name !== permit.member));
  const free = freeSteps(facts);
  const base = { ...free, disruptions: open, blocked: NOT_BLOCKED, needsFreshResponses: false };
  const [permit] = open;
  if (permit !== undefined) return withPermit(facts, { permit, quorate, base });
  if (free.evict !== undefined) return base;
  // A drain does not wait for an image that may never come.
  const candidates = candidatesOf(facts).filter(
    ({ member: { name } }) => !waiting.includes(name) || movedForDrain(facts).includes(name),
  );
  if (candidates.length === 0) return base;
  return withoutPermit(facts, { candidates, quorate, base });
}

/** It is ready, and a new pod would be unschedulable. */
const mustKeepPod = (facts: Facts, subject: MemberFacts): boolean =>
  subject.pod?.ready === true && replacedForDrain(facts).includes(subject.member.name);

const candidatesOf = (facts: Facts) =>
  rolloutOrder(facts).filter((each) => !mustKeepPod(facts, each));

/**
 * Steps that need no permit: writing a workload whose pod is current or not running, and replacing a pod that is not
 * running or has stopped at a height. At most one eviction for each call.
 */
function freeSteps(facts: Facts): Pick<RolloutDecision, "update" | "evict"> {
  const untouched = facts.members.filter((member) => !isAtRisk(facts, member));
  const idle = untouched.filter((each) => each.pod?.running !== true || hasStoppedAtHeight(each));
  const isFree = (each: MemberFacts) =>
    untouched.includes(each) && (idle.includes(each) || !podOutdated(each));
  // With `--init`, the next pod would sign from whatever claim it finds.
  const update = facts.members
    .filter(patchPending)
    .filter((each) => isFree(each) || each.workload?.hasInit === true);
  const stuck = idle.find(
    (member) =>
      podOutdated(member) &&
      member.pod?.deleting === false &&
      isWritten(member) &&
      !isSignerOutdated(member.signer),
  );
  return {
    update: update.map(({ member }) => member.name),
    evict: stuck === undefined ? undefined : evictionOf(stuck),
  };
}

/** The StatefulSet is up to date and its controller has observed that, so a new pod will be current. */
const isWritten = (member: MemberFacts) =>
  !patchPending(member) && member.workload?.observed === true;

/** The signer goes first, so that a signature of the new node proves that both work. */
const signerGoesFirst = (subject: MemberFacts) =>
  dependsOnSigner(subject) && isSignerOutdated(subject.signer);

function evictionOf(subject: MemberFacts): Eviction | undefined {
  const { member } = subject;
  const pod = signerGoesFirst(subject) ? subject.signer?.pod : subject.pod;
  if (pod === undefined) return undefined;
  return { member: member.name, podName: pod.name, podUID: pod.uid };
}

interface Step {
  readonly quorate: ConditionState;
  readonly base: RolloutDecision;
}

function withPermit(facts: Facts, step: Step & { readonly permit: Disruption }): RolloutDecision {
  const { permit, base } = step;
  const subject = facts.members.find(({ member }) => member.name === permit.member);
  if (subject === undefined || isKeyLost(facts, subject)) return { ...base, disruptions: [] };
  const { pod } = subject;
  if (isAtRisk(facts, subject)) return base;
  if (patchPending(subject)) return { ...base, update: [...base.update, permit.member] };
  const started = pod === undefined || pod.uid !== permit.podUID || pod.deleting;
  if (!started && podOutdated(subject)) return evictNow(facts, { ...step, subject });
  if (hasReturned(facts, subject)) return { ...base, disruptions: [] };
  if (pod !== undefined && podOutdated(subject) && pod.running && !pod.deleting) {
    return { ...base, disruptions: [permitFor(facts, subject, pod.uid)] };
  }
  return { ...base, blocked: whyNotBack(facts, permit, subject), needsFreshResponses: true };
}

/** Reasons for which every pod waits for a moment. */
export const STARTING: ReadonlySet<string> = new Set(["", "ContainerCreating", "PodInitializing"]);

function whyNotBack(facts: Facts, permit: Disruption, subject: MemberFacts): ConditionState {
  const { pod } = subject;
  // A terminating pod shows "Completed", which is not a fault.
  const waiting = pod?.deleting === false ? pod.waiting : "";
  const rest = "; no other member is restarted until then";
  if (!STARTING.has(waiting)) {
    return waits("MemberNotStarting", `${permit.member} cannot start (${waitText(pod)})${rest}`);
  }
  const late = facts.nowMs > Date.parse(permit.deadline) ? "is overdue" : "comes back";
  const trouble = signerTrouble(facts, permit.member, subject);
  const why = trouble === undefined ? "" : `, but ${trouble}`;
  return waits("MemberCatchingUp", `${permit.member} ${late}${why}${rest}`);
}

function evictNow(facts: Facts, step: Step & { readonly subject: MemberFacts }): RolloutDecision {
  const { base, subject, quorate } = step;
  if (
    subject.workload?.observed !== true ||
    (signerGoesFirst(subject) && !isSignerWritten(subject.signer))
  ) {
    const message = `Kubernetes has not observed the change of ${subject.member.name}'s StatefulSet`;
    return { ...base, blocked: waits("ControllerBehind", message) };
  }
  if (subject.pod?.running !== true) return { ...base, evict: evictionOf(subject) };
  // Replace a stuck pod first: the arbiter or the budget may be waiting for that member.
  if (base.evict !== undefined) return base;
  if (givesWay(facts, subject, quorate))
    return { ...base, disruptions: [], needsFreshResponses: true };
  const stop = mayStop(facts, subject, quorate);
  if (stop.allowed) return { ...base, evict: evictionOf(subject), needsFreshResponses: true };
  // An open permit would block the replacement that brings the missing vote.
  const isReturned = stop.state.reason === "QuorumReserve" && awaitsRemoval(facts);
  const disruptions = isReturned ? [] : base.disruptions;
  return { ...base, disruptions, blocked: stop.state, needsFreshResponses: true };
}

/** Whether the permit should go to a member that does not take part instead. */
function givesWay(facts: Facts, subject: MemberFacts, quorate: ConditionState): boolean {
  const health = healthOf(facts);
  const [first] = candidatesOf(facts);
  if (first === undefined || helps(health, first) || !helps(health, subject)) return false;
  return mayStop(facts, first, quorate).allowed;
}

/** A member that is ready but unresponsive may be signing. */
const helps = (health: Health, subject: MemberFacts) =>
  subject.response === undefined ? subject.pod?.ready === true : takesPart(health, subject);

function hasReturned(facts: Facts, subject: MemberFacts): boolean {
  const { pod, member } = subject;
  if (isStopped(facts, subject)) return true;
  if (pod === undefined || pod.deleting || !pod.ready || podOutdated(subject)) return false;
  if (lacksSigner(subject) || subject.signer?.vaultProblem !== undefined) return false;
  if (!isVoter(subject)) return true;
  // Nobody may get to sign until the other signers are repaired too.
  if (isHaltedBySigners(facts)) return validResponse(facts, subject, FRESH_MS) !== undefined;
  return hasSignedSinceRestart(subject) && signingMembers(facts, FRESH_MS).has(member.name);
}

function isHaltedBySigners(facts: Facts): boolean {
  const isAnyFailing = facts.members.some((each) => reportsSignerFailure(each));
  return isAnyFailing && quorateState(facts, healthOf(facts)).status !== "True";
}

function withoutPermit(
  facts: Facts,
  step: Step & { readonly candidates: readonly MemberFacts[] },
): RolloutDecision {
  const { base, candidates, quorate } = step;
  const [subject] = candidates;
  if (subject === undefined) return base;
  const { total: validators } = healthOf(facts);
  if (isVoter(subject) && !canEverStopOne(validators)) {
    const names = candidates.filter(isVoter).map(({ member }) => member.name);
    const message = `${counted(validators, "validator")} can never spare one (${counted(neededBeside(validators), "other")} would have to sign): the change waits until you delete the ${names.length === 1 ? "pod" : "pods"} of ${names.join(", ")}`;
    return {
      ...base,
      update: [...base.update, ...names],
      blocked: waits("QuorumReserve", message),
    };
  }
  const stop = mayStop(facts, subject, quorate);
  if (!(stop.allowed || isTurnNext(facts, stop.state)))
    return { ...base, blocked: stop.state, needsFreshResponses: true };
  const podUID = subject.pod?.uid ?? "";
  return {
    ...base,
    ...(stop.allowed ? {} : { blocked: stop.state }),
    disruptions: [permitFor(facts, subject, podUID)],
    needsFreshResponses: true,
  };
}

/** The running members that need a permit: first those that do not take part, then full nodes, then validators. */
export function rolloutOrder(facts: Facts): readonly MemberFacts[] {
  const health = healthOf(facts);
  const rank = (each: MemberFacts) => (helps(health, each) ? 2 : 0) + (isValidator(each) ? 1 : 0);
  return outdatedMembers(facts)
    .filter(({ pod }) => pod?.running === true && !pod.deleting)
    .filter((member) => !isAtRisk(facts, member) && !hasStoppedAtHeight(member))
    .toSorted((a, b) => rank(a) - rank(b));
}

/** The id names the member and its pod, which distinguishes a permit from an entry that someone else wrote. */
const permitId = ({ network }: Pick<Facts, "network">, member: string, podUID: string) =>
  `rollout-${network.generation}-${member}-${podUID.slice(0, 8)}`;

const isPermit = ({ id, member, podUID }: Disruption): boolean =>
  /^rollout-\d+-/.test(id) && id.endsWith(`-${member}-${podUID.slice(0, 8)}`);

function permitFor(facts: Facts, { member }: MemberFacts, podUID: string): Disruption {
  return {
    id: permitId(facts, member.name, podUID),
    kind: "Rollout",
    member: member.name,
    podUID,
    since: rfc3339(facts.nowMs),
    deadline: rfc3339(facts.nowMs + DEADLINE_MS),
  };
}
