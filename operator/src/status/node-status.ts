/** The status of a TimeCoinNode: its keys, its claim and pod, whether it serves and signs. */

import { type ConditionState, conditionOf } from "../api/condition.ts";
import type { NodeStatus } from "../api/node.ts";
import { rfc3339 } from "../api/rfc3339.ts";
import { keysName } from "../desired/names.ts";
import {
  type ChainState,
  type Facts,
  isStopped,
  isValidator,
  isVoter,
  type MemberFacts,
  STALE_MS,
} from "../plan/facts.ts";
import { crashes, hasFullDisk, whatFails } from "../plan/health/failing.ts";
import { type Health, signingResponse } from "../plan/health/health.ts";
import { noPeersText } from "../plan/health/no-peers.ts";
import { hasNewerKey, newerKeyText } from "../plan/keys/lost-keys.ts";
import { signerTrouble, usesSigner } from "../plan/signers/signer-state.ts";
import type { Assessment } from "./conditions.ts";
import { diskStatus } from "./disk-status.ts";

/** The reason of a member that needs manual intervention. */
export const HALTED = "Halted";

export function nodeStatus(facts: Facts, subject: MemberFacts, assessment: Assessment): NodeStatus {
  const { identity, claim, pod, node } = subject;
  const generation = node?.generation ?? 1;
  const previous = node?.status.conditions ?? [];
  const context = { previous, generation, now: rfc3339(facts.nowMs) };
  const known = identity.state === "Present" ? identity.identity : undefined;
  const trouble = chainTrouble(assessment);
  const beside = (state: ConditionState): ConditionState =>
    state.status === "True" && trouble !== undefined
      ? { ...state, message: `${trouble}; ${state.message}` }
      : state;
  const signing = signingState(facts, subject, assessment.health);
  const conditions = [
    conditionOf("Ready", beside(readyState(facts, subject)), context),
    conditionOf("Signing", beside(signing), context),
  ];
  return {
    observedGeneration: generation,
    ...(known?.publicKey === undefined ? {} : { publicKey: known.publicKey }),
    keySecret: keysName(facts.network.name, subject.member),
    ...(pod?.signer === undefined ? {} : { signer: pod.signer }),
    ...(known?.vaultKey === undefined ? {} : { vaultKey: known.vaultKey }),
    ...(known === undefined ? {} : { nodeID: known.nodeID }),
    ...(claim === undefined ? {} : { claimUID: claim.uid }),
    ...(pod === undefined ? {} : { podUID: pod.uid, image: pod.image }),
    ...diskStatus(facts, subject),
    conditions,
  };
}

/**
 * A ready member may be level with a halted chain, so its message says so. A slow chain is not mentioned, because that
 * could cost a write for each member every minute.
 */
function chainTrouble({ conditions: { Quorate } }: Assessment): string | undefined {
  if (Quorate.reason === "NotStarted") return "the chain has not started";
  return Quorate.reason === "NoRecentCommit" ? "the chain is halted" : undefined;
}

/** The state of a member that the spec has stopped. */
function stoppedState(facts: Facts, subject: MemberFacts): ConditionState | undefined {
  if (isStopped(facts, subject)) {
    return { status: "False", reason: "Fenced", message: "spec.validators.members has stopped it" };
  }
  if (!facts.network.spec.suspend || subject.pod !== undefined) return undefined;
  return { status: "False", reason: "Suspended", message: "spec.suspend has stopped it" };
}

function readyState(facts: Facts, subject: MemberFacts): ConditionState {
  const { pod, member } = subject;
  const stopped = stoppedState(facts, subject);
  if (stopped !== undefined) return stopped;
  if (pod === undefined) {
    return { status: "False", reason: "NoPod", message: `${member.name} has no pod` };
  }
  if (pod.deleting) {
    const message =
      pod.isWorkerDown === true ? whatFails(facts, subject) : `pod ${pod.name} is being stopped`;
    return { status: "False", reason: "Stopping", message };
  }
  if (pod.halted) {
    const message = `${pod.name} has halted permanently (exit code 71): its log and \`timed halt show\` say why, and what to do before \`timed halt clear\``;
    return { status: "False", reason: HALTED, message };
  }
  if (hasFullDisk(facts, subject))
    return { status: "False", reason: "DiskFull", message: whatFails(facts, subject) };
  if (pod.running && crashes(facts, subject))
    return { status: "False", reason: "Crashing", message: whatFails(facts, subject) };
  const alone = noPeersText(facts, [subject]);
  if (alone !== undefined) return { status: "False", reason: "NoPeers", message: alone };
  if (pod.ready || wasReadyJustNow(facts, subject)) {
    return { status: "True", reason: "Ready", message: "its pod is ready" };
  }
  const reason = pod.waiting === "" ? "NotReady" : "Waiting";
  return { status: "False", reason, message: whatFails(facts, subject) };
}

/** A running pod that misses a readiness probe or two is still reported as ready. */
function wasReadyJustNow({ nowMs }: Facts, { pod, node }: MemberFacts): boolean {
  const before = node?.status.conditions?.find(({ type }) => type === "Ready");
  const isSame = before?.status === "True" && node?.status.podUID === pod?.uid;
  const turnedAtMs = pod?.readyTurnedAtMs;
  if (!isSame || pod?.running !== true || turnedAtMs === undefined) return false;
  return nowMs - turnedAtMs < STALE_MS;
}

const NO_VOTE: Readonly<Partial<Record<ChainState, string>>> = {
  New: "it joins: the chain does not know its key yet",
  Registered: "it joins: it is registered and not ready yet",
  Left: "it has left the chain",
  Ejected: "evidence has ejected it: it signed two conflicting messages",
};

function signingState(facts: Facts, subject: MemberFacts, health: Health): ConditionState {
  if (!isValidator(subject)) {
    return { status: "Unknown", reason: "NotApplicable", message: "full nodes do not sign" };
  }
  if (!isVoter(subject)) {
    const message = NO_VOTE[subject.chainState] ?? "it has no vote";
    return { status: "False", reason: "NotVoting", message };
  }
  const stopped = stoppedState(facts, subject);
  if (stopped !== undefined) return { ...stopped, reason: "NotSigning" };
  const response = signingResponse(facts, subject);
  if (response === undefined) {
    return { status: "Unknown", reason: "Unanswered", message: "the member does not respond" };
  }
  if (health.signing.has(subject.member.name)) {
    return {
      status: "True",
      reason: "SignedRecently",
      message: "it signed one of the last heights",
    };
  }
  if (response.isStateLost) {
    const message =
      "its sign state is lost, so it is not known what its key has signed: it signs again ten blocks after it has caught up";
    return { status: "False", reason: "StateLost", message };
  }
  const trouble = usesSigner(subject)
    ? signerTrouble(facts, subject.member.name, subject)
    : undefined;
  if (trouble !== undefined)
    return { status: "False", reason: "SignerUnavailable", message: trouble };
  const message = hasNewerKey(facts, subject)
    ? newerKeyText(subject.member.name)
    : "it signed none of the last heights";
  return { status: "False", reason: "NotSigning", message };
}
