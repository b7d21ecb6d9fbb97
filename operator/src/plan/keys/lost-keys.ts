/**
 * Validators whose key is missing, or is declared lost (docs/design/custody.md#lost-keys). A declaration counts only
 * while the facts agree with it, and is void once the validator signs with an intact key. So a mistaken one gives up no
 * key, neither at once nor at a later failure.
 */

import { isDeclaredLost } from "../../api/lifecycle-spec.ts";
import { type NextStep, nextStep } from "../../api/next-steps.ts";
import {
  type Facts,
  isValidator,
  isVoter,
  type MemberFacts,
  runsRetiredKey,
  usableIdentity,
} from "../facts.ts";
import { healthOf } from "../health/health.ts";
import { quorumOf } from "../health/quorum.ts";
import { isToLeave } from "../membership/shares.ts";
import type { PodFacts } from "../pod-facts.ts";
import { isInVault, signerHasKey } from "../signers/signer-state.ts";
import { isShared } from "./external-validators.ts";

/** Its Secret is missing, is damaged, or has another key than the roster. */
const lacksSecret = ({ genesis }: Facts, subject: MemberFacts): boolean =>
  genesis.state === "Present" &&
  subject.identity.state !== "Unknown" &&
  usableIdentity(genesis.genesis, subject) === undefined;

/** If the chain halts in the middle of a rotation, the roster's key is still the right one. */
function isReplaced({ chain }: Facts, { identity, isKeyCurrent, response }: MemberFacts): boolean {
  if (isKeyCurrent !== false) return false;
  const key = identity.state === "Present" ? identity.identity.publicKey : undefined;
  const { signsFrom = 0 } = chain?.members?.find(({ formerKey }) => formerKey === key) ?? {};
  return response === undefined || response.height + 1 >= signsFrom;
}

/** The chain has replaced the roster's key: a thief has rotated it, or the keys were saved before a rotation. */
export const hasNewerKey = (facts: Facts, subject: MemberFacts): boolean =>
  isVoter(subject) && isReplaced(facts, subject);

export const newerKeyText = (member: string): string =>
  `the chain expects a newer key for ${member}, and no Secret has that key. If you did not rotate the key, a thief did (docs/incidents/stolen-key.md)`;

export const isVoid = ({ status }: Facts["network"], member: string): boolean =>
  status.voidKeyLost?.includes(member) === true;

const isDeclared = ({ network }: Facts, { member }: MemberFacts): boolean =>
  isDeclaredLost(network.spec, member) && !isVoid(network, member.name);

/** Undefined unless the signer has just listed its keys, which it is asked to only for a declared key. */
function isHeldByVault({ identity, signer }: MemberFacts): boolean | undefined {
  if (identity.state !== "Present") return undefined;
  return signer?.heldKeys?.includes(identity.identity.publicKey ?? "");
}

/** For the status: the validators whose declaration the facts have contradicted. Each stays until the spec drops it. */
export function voidDeclarations(facts: Facts): readonly string[] {
  const signsWithIntactKey = (subject: MemberFacts): boolean =>
    subject.identity.state === "Present" &&
    subject.identity.deleting !== true &&
    !lacksSecret(facts, subject) &&
    subject.isKeyCurrent === true &&
    (!isInVault(subject.identity) || isHeldByVault(subject) === true) &&
    healthOf(facts).signing.has(subject.member.name);
  const { network, members } = facts;
  return network.spec.validators.members
    .filter(({ keyLost }) => keyLost === true)
    .map(({ name }) => name)
    .filter(
      (name) =>
        isVoid(network, name) ||
        members.some((each) => each.member.name === name && signsWithIntactKey(each)),
    );
}

/**
 * Whether the validator's next pod could not sign. A Secret does not show whether Vault still has its key, or whether
 * a newer key exists. Those cases need both the spec's declaration and a report of the signer or the chain.
 */
export function lacksKey(facts: Facts, subject: MemberFacts): boolean {
  const { member, identity } = subject;
  if (!isValidator(subject) || facts.genesis.state !== "Present") return false;
  if (lacksSecret(facts, subject)) return true;
  if (!isDeclared(facts, subject)) return false;
  const isRotated = isReplaced(facts, subject) && subject.chainState !== "New";
  const isDeleted = isInVault(identity) && isHeldByVault(subject) === false;
  // Only the plugin, which reads no Secret, has an unknown identity.
  const isReported = identity.state === "Unknown" || isDeleted || isRotated;
  return isReported && !healthOf(facts).signing.has(member.name);
}

/** Whether its container has ever started. Nothing can be copied from a pod that has not. */
export const hasRun = (pod: PodFacts | undefined): boolean =>
  pod !== undefined && (pod.running || pod.restarts > 0 || pod.halted || pod.crash !== undefined);

/** For a validator that lacks its key: the name of the pod from which the key can still be copied. */
export function podWithLastCopy(facts: Facts, subject: MemberFacts): string | undefined {
  const { pod, signer } = subject;
  const wasMounted = hasNewerKey(facts, subject)
    ? pod?.nextKey !== undefined
    : lacksSecret(facts, subject);
  if (!wasMounted || runsRetiredKey(subject)) return undefined;
  if (signerHasKey(subject)) return signer?.pod?.name;
  // With a key in Vault, the node's pod has all that the Secret had.
  const isInNode = pod?.signer === undefined || signer?.pod?.hasKeyFile === false;
  return isInNode && hasRun(pod) ? pod?.name : undefined;
}

/** The spec gives the key up: by `keyLost`, or by `state: Leave`, which a validator without a key cannot follow. */
export const isGivenUp = (facts: Facts, subject: MemberFacts): boolean =>
  isDeclared(facts, subject) || isToLeave(facts.network.spec.validators, subject.member);

/** Whether the operator replaces this validator, and no longer waits for it. */
export const isKeyLost = (facts: Facts, subject: MemberFacts): boolean =>
  isGivenUp(facts, subject) &&
  lacksKey(facts, subject) &&
  podWithLastCopy(facts, subject) === undefined;

export const hasLostKey = (facts: Facts): boolean =>
  facts.members.some((each) => isKeyLost(facts, each));

/** Whether the validators that have their keys can decide blocks. External validators are assumed to have theirs. */
export function hasQuorumOfKeys(facts: Facts, alsoLost?: MemberFacts): boolean {
  const { total, needed } = healthOf(facts);
  const lacking = facts.members
    .filter(isVoter)
    .filter((each) => each === alsoLost || lacksKey(facts, each));
  // Without any key, no member sees the chain, and the newest validator may never have joined.
  const isBlind = isShared(facts.network) && facts.chain === undefined;
  const mayLackVote =
    isBlind && lacking.length > 1 && lacking.length === facts.members.filter(isValidator).length;
  return total - lacking.length >= (mayLackVote ? quorumOf(total - 1) : needed);
}

/** What is left to do if the key of this validator cannot be restored. */
export function stepWithoutKey(facts: Facts, subject: MemberFacts): NextStep {
  const { network } = facts;
  if (!hasQuorumOfKeys(facts, subject))
    return nextStep(network, isShared(network) ? "AskPartners" : "StartSuccessor");
  const member = subject.member.name;
  const step = nextStep(network, "DeclareKeyLost", { member });
  if (!isVoid(network, member)) return step;
  return { ...step, message: `remove the void keyLost of ${member}, and then ${step.message}` };
}

/** The last steps for a validator that has its Secret and does not sign. Empty if a lost key cannot be the cause. */
export function stepsIfKeyIsLost(facts: Facts, subject: MemberFacts): readonly NextStep[] {
  if (isKeyLost(facts, subject)) return [];
  if (hasNewerKey(facts, subject))
    return [nextStep(facts.network, "RestoreKeys"), stepWithoutKey(facts, subject)];
  const isUnknown = subject.response?.signerProblem?.code === "SIGNER_KEY_UNKNOWN";
  return isInVault(subject.identity) && isUnknown ? [stepWithoutKey(facts, subject)] : [];
}

/** Whether restores and repair tasks may run. A lost key or PVC of one member does not block the others. */
export const allowsRepairs = (accepted: {
  readonly status: string;
  readonly reason: string;
}): boolean => accepted.status === "True" || ["StateLost", "KeyMissing"].includes(accepted.reason);
