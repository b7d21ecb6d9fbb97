/**
 * Finds failing members, which make the network not Ready. A restart takes seconds, so a member is reported only after
 * a grace period.
 */

import { FAST_VALIDATORS } from "@timecoin/protocol/genesis";
import { isFenced } from "../../api/lifecycle-spec.ts";
import { type Advice, advice, type NextStep, nextStep } from "../../api/next-steps.ts";
import { isHeldByTask } from "../../api/task-permit.ts";
import { retainBlocksOf } from "../../desired/storage/retention.ts";
import type { Causes } from "../decision.ts";
import {
  type ChainState,
  type Facts,
  isFullDiskCode,
  isStopped,
  isValidator,
  isVoter,
  type MemberFacts,
  STALE_MS,
} from "../facts.ts";
import { isAtRisk } from "../keys/at-risk.ts";
import { hasNewerKey, newerKeyText } from "../keys/lost-keys.ts";
import { reportsSignerFailure, signerTrouble } from "../signers/signer-state.ts";
import { unfinishedMove } from "../storage/transfer.ts";
import { type Health, isChainHalted, validResponse } from "./health.ts";
import { hasLostVolume, lostVolumeRepair } from "./lost-volume.ts";
import { hasNoPeers, noPeersText } from "./no-peers.ts";
import { restoreStep } from "./repairs.ts";

const GRACE_MS = 30_000;

/** What a pod waits for while an image is pulled or a volume is attached. */
const PREPARING: ReadonlySet<string> = new Set(["ContainerCreating", "PodInitializing"]);

/** The chain does not depend on these members. Progressing reports what they wait for. */
const JOINING_OR_LEAVING: ReadonlySet<ChainState> = new Set([
  "New",
  "Registered",
  "Leaving",
  "Left",
]);

/** One sentence for each member that fails. */
export function failures(facts: Facts, health: Health, among = facts.members): readonly string[] {
  return among
    .filter(
      (member) =>
        isFailing(facts, health, member) ||
        isStillFailing(facts, health, member) ||
        cannotJoin(facts, health, member),
    )
    .map((member) => whatFails(facts, member));
}

/** Once a failure is reported, a new pod or container gets no new grace period: it must work first. */
function isStillFailing(facts: Facts, health: Health, subject: MemberFacts): boolean {
  const isReported = facts.network.status.conditions?.some(
    ({ reason }) => reason === "MemberFailing",
  );
  if (
    isReported !== true ||
    isStopped(facts, subject) ||
    JOINING_OR_LEAVING.has(subject.chainState)
  )
    return false;
  // A large network reports a failure for two more minutes. Each step of a rollout would restart that time.
  const hasTurn = facts.network.status.disruptions?.some(
    ({ member }) => member === subject.member.name,
  );
  if (hasTurn === true && health.total > FAST_VALIDATORS) return false;
  const wasDown = subject.node?.status.conditions?.some(({ status }) => status === "False");
  return wasDown === true && Number.isFinite(failingSinceMs(facts, health, subject));
}

/** From this many restarts on it is a crash loop, even if the container is running at the moment. */
const LOOP_RESTARTS = 2;

/** As long as a rollout gives a member for its image and its volume. */
const PREPARING_MS = 600_000;

/** A newcomer may take long to catch up, so it fails only if its pod cannot run. */
function cannotJoin(facts: Facts, health: Health, subject: MemberFacts): boolean {
  const { chainState, pod } = subject;
  if (chainState !== "New" && chainState !== "Registered") return false;
  if (pod?.ready === true || isStopped(facts, subject)) return false;
  const waitedMs = facts.nowMs - failingSinceMs(facts, health, subject);
  const isStarting =
    pod !== undefined &&
    pod.restarts < LOOP_RESTARTS &&
    (pod.waiting === "" || (PREPARING.has(pod.waiting) && waitedMs < PREPARING_MS));
  return !isStarting && waitedMs >= GRACE_MS;
}

export function isFailing(facts: Facts, health: Health, subject: MemberFacts): boolean {
  if (isStopped(facts, subject)) return false;
  if (JOINING_OR_LEAVING.has(subject.chainState) || isTakingItsTurn(facts, subject)) return false;
  return facts.nowMs - failingSinceMs(facts, health, subject) >= GRACE_MS;
}

/** It is ready and, if it has a vote, signs. */
export const takesPart = ({ signing }: Health, subject: MemberFacts): boolean =>
  subject.pod?.ready === true && (!isVoter(subject) || signing.has(subject.member.name));

/** A member that the rollout replaces may take as long for its image as its permit says. */
function isTakingItsTurn({ network, nowMs }: Facts, { member, pod }: MemberFacts): boolean {
  const permit = network.status.disruptions?.find((each) => each.member === member.name);
  if (permit === undefined || nowMs > Date.parse(permit.deadline)) return false;
  return PREPARING.has(pod?.waiting ?? "");
}

/** Whether a validator has been ready for a while without signing. False if it does not respond: it may still sign. */
export function isIdle(facts: Facts, health: Health, subject: MemberFacts): boolean {
  if (subject.pod?.ready !== true) return false;
  return facts.nowMs - failingSinceMs(facts, health, subject) >= GRACE_MS;
}

/** Enough for a new validator's first signatures to appear in the blocks. */
const JOIN_BLOCKS = 15;

/** Its pod may have been ready long before it could vote, so its grace period is counted in blocks. */
function hasJustJoined(facts: Facts, health: Health, { member }: MemberFacts): boolean {
  const { joinHeight = 0 } =
    facts.chain?.validators?.find((each) => each.member === member.name) ?? {};
  const isNew = joinHeight > 0 && (health.height ?? 0) < joinHeight + JOIN_BLOCKS;
  return isNew && !isChainHalted(facts, health);
}

/** Since when the member has been failing; Infinity if it is not, or if that is unknown. */
function failingSinceMs(facts: Facts, health: Health, subject: MemberFacts): number {
  const { nowMs } = facts;
  const { member, pod, node } = subject;
  if (pod?.ready === true && reportsSignerFailure(subject)) {
    // The node stays ready, so only its status shows since when.
    const reported = node?.status.conditions?.find(({ type }) => type === "Signing");
    return reported?.status === "False" ? Date.parse(reported.lastTransitionTime) : nowMs;
  }
  if (pod?.ready === true) {
    // A validator that does not respond to the operator may still be signing.
    const hasResponded = validResponse(facts, subject, STALE_MS) !== undefined;
    const isIdle = isValidator(subject) && hasResponded && !health.signing.has(member.name);
    return isIdle && !hasJustJoined(facts, health, subject)
      ? (pod.readyTurnedAtMs ?? nowMs)
      : Number.POSITIVE_INFINITY;
  }
  // Prefer the pod's own timestamp. If the pod is gone or terminating, use that of the TimeCoinNode.
  const turnedAtMs = pod?.deleting === false ? pod.readyTurnedAtMs : undefined;
  const reported = node?.status.conditions?.find(({ type }) => type === "Ready");
  const reportedAtMs =
    reported?.status === "False" ? Date.parse(reported.lastTransitionTime) : nowMs;
  return turnedAtMs ?? reportedAtMs;
}

/** Whether its pod will not start without help: it is unschedulable, lacks its image, or crashes. */
export const isStuck = ({ pod }: MemberFacts): boolean =>
  pod?.deleting === false && !pod.running && pod.waiting !== "" && !PREPARING.has(pod.waiting);

/** A container in a crash loop may be ready between crashes, but not for this long. */
const RECOVERED_MS = 60_000;

/** Whether its container is down after a crash, or has only just started after one of several. */
export function crashes({ nowMs }: Facts, { pod }: MemberFacts): boolean {
  if (pod?.crash === undefined || pod.deleting) return false;
  return !pod.running || (pod.restarts >= LOOP_RESTARTS && nowMs - pod.crash.atMs < RECOVERED_MS);
}

export const DISK_GUIDE = "docs/runbooks/disk-almost-full.md";

/** Also while its container tries again, until it has responded. */
export function hasFullDisk(facts: Facts, subject: MemberFacts): boolean {
  const { pod, response } = subject;
  if (pod?.crash === undefined || pod.deleting || !isFullDiskCode(pod.crash.cause)) return false;
  const hasRespondedSince = response !== undefined && facts.nowMs - response.ageMs > pod.crash.atMs;
  return crashes(facts, subject) || !(pod.ready || hasRespondedSince);
}

/** What is wrong with the member, and whose edit may be the cause. */
export function whatFails(facts: Facts, subject: MemberFacts): string {
  const { name } = subject.member;
  if (isHeldByTask(facts.network, name))
    return `${name} is stopped for task ${facts.network.status.task?.name}`;
  const repair = repairOf(facts, subject);
  if (repair !== undefined) return repair.message;
  const additions = subject.workload?.additions;
  // Do not advise deleting the StatefulSet if that would delete a pod with data at risk.
  if (additions === undefined || isAtRisk(facts, subject)) return symptomOf(facts, subject);
  return `${symptomOf(facts, subject)}, and ${additions} in the pod template of its StatefulSet. If that is the cause, delete the StatefulSet: the operator recreates it`;
}

/** A fault of the member's data that only a person can repair. */
export function repairOf(facts: Facts, subject: MemberFacts): Advice | undefined {
  const { network } = facts;
  const { member, pod, response } = subject;
  if (hasLostVolume(subject)) return lostVolumeRepair(facts, subject);
  const move = pod?.ready === true ? undefined : unfinishedMove(facts, subject);
  if (move !== undefined)
    return { message: move, nextSteps: [nextStep(network, "MoveMember", { member: member.name })] };
  if (crashes(facts, subject))
    return pod?.crash?.cause === "STORE_CORRUPT" && !pod.halted
      ? restoreAdvice(facts, subject, "has crashed with STORE_CORRUPT")
      : undefined;
  if (pod?.awaitsTrust === true)
    return advice(
      `${member.name} needs a trusted block to sync (TRUST_OLD)`,
      nextStep(network, "SetTrustedBlock"),
    );
  if (pod === undefined || response?.lowestPeerBlock === undefined) return undefined;
  const symptom = "needs blocks that its peers have pruned, and is connected to no archive";
  return restoreAdvice(facts, subject, symptom);
}

/** The step for a failing member that has no known repair. A worker that is down serves no logs to investigate. */
export function stepForFailing({ network }: Facts, { member, pod }: MemberFacts): NextStep {
  return pod?.isWorkerDown === true
    ? nextStep(network, "RecoverWorker", { member: member.name, object: pod.nodeName })
    : nextStep(network, "Investigate", { member: member.name });
}

function restoreAdvice(facts: Facts, subject: MemberFacts, symptom: string): Advice {
  const { member } = subject;
  const step = restoreStep(facts, subject);
  const losesBlocks =
    step.value === "PeerSnapshot" && retainBlocksOf(facts.network.spec, member) === 0;
  const caution = losesBlocks ? ". After a restore from a snapshot it lacks the old blocks" : "";
  return advice(`${member.name} ${symptom}${caution}`, step);
}

function symptomOf(facts: Facts, subject: MemberFacts): string {
  const { member, pod } = subject;
  if (pod === undefined) return `${member.name} has no pod`;
  if (pod.isWorkerDown === true)
    return `${member.name} is on worker ${pod.nodeName}, which does not report: see docs/incidents/workers.md#move-the-members-of-a-worker-that-is-gone`;
  if (hasFullDisk(facts, subject))
    return `${member.name} has a full disk (${pod.crash?.cause}): see ${DISK_GUIDE}`;
  if (pod.crash !== undefined && !pod.halted && crashes(facts, subject))
    return `${member.name} has crashed with ${pod.crash.cause}: read kubectl logs --previous ${pod.name}`;
  if (hasNoPeers(facts, subject)) return `${member.name} has no peers`;
  if (pod.ready && hasNewerKey(facts, subject) && pod.nextKey === undefined)
    return newerKeyText(member.name);
  if (pod.ready)
    return (
      signerTrouble(facts, member.name, subject) ?? `${member.name} is ready but does not sign`
    );
  if (pod.halted) return `${member.name} has halted permanently`;
  if (pod.noNode !== "") return `${member.name} finds no node (${pod.noNode})`;
  return `${member.name} is not ready${waitText(pod) === "" ? "" : ` (${waitText(pod)})`}`;
}

/** Why the pod waits, and in which container if that is not the node's; "" if nothing is known. */
export function waitText(pod: MemberFacts["pod"]): string {
  const { waiting = "", culprit } = pod ?? {};
  if (culprit === undefined) return waiting;
  return waiting === "" ? `container ${culprit} is not ready` : `container ${culprit}: ${waiting}`;
}

/** Undefined during a suspension, when no member is expected to run. */
export function causesOf(facts: Facts, health: Health): Causes | undefined {
  const { spec } = facts.network;
  if (spec.suspend) return undefined;
  const broken = facts.members
    .filter((each) => !isFenced(spec, each.member) && (crashes(facts, each) || isStuck(each)))
    .map((each) => whatFails(facts, each));
  const connected = facts.members.filter((each) => !hasNoPeers(facts, each));
  const isolated = [noPeersText(facts) ?? []].flat();
  const lostVolumes = facts.members.filter(hasLostVolume).map((each) => whatFails(facts, each));
  return { broken, isolated, lostVolumes, failing: failures(facts, health, connected) };
}

/** A StatefulSet has its next pod within a second or two. */
const PODLESS_MS = 10_000;

/** Whether the member has a StatefulSet, and has had no pod for longer than a new one takes. */
export function isPodless({ nowMs }: Facts, { pod, workload, node }: MemberFacts): boolean {
  if (pod !== undefined || workload?.observed !== true) return false;
  const ready = node?.status.conditions?.find(({ type }) => type === "Ready");
  return ready?.reason === "NoPod" && nowMs - Date.parse(ready.lastTransitionTime) >= PODLESS_MS;
}
