/**
 * How a validator leaves the chain without its key (docs/design/custody.md#lost-keys). From rules version 3 on, the
 * treasury withdraws a validator that it owns, and the validators vote out any other. Before that, the chain can only
 * remove a validator for its silence, if `maxSilentBlocks` is not 0. Each way needs more than `minValidators` voters.
 * A removal is permanent, so the operator causes one only on the user's word: `keyLost`, or `spec.votes.remove`.
 */

import { MIN_SILENT_BLOCKS } from "@timecoin/protocol/types/limits";
import { MEMBER_VOTES_RULES } from "@timecoin/protocol/types/member-votes";
import type { ConditionState } from "../../api/condition.ts";
import { advice, type NextStep, nextStep } from "../../api/next-steps.ts";
import { imageOf } from "../../desired/upgrade/member-image.ts";
import { partiesOf } from "../consortium/parties.ts";
import { type ChainValidator, type Facts, isStopped, isVoter, type MemberFacts } from "../facts.ts";
import { type Health, healthOf, quorateState } from "../health/health.ts";
import { isShared } from "../keys/external-validators.ts";
import { hasLostKey, isKeyLost, isVoid, lacksKey } from "../keys/lost-keys.ts";
import { newestOf } from "../rules/chain-rules.ts";
import { stepToSetRules } from "../rules/parameters.ts";
import { isInVault } from "../signers/signer-state.ts";
import { findFormerVoters } from "./undone-exits.ts";

/** A validator that is to leave without a signature of its own. */
export interface Leaver {
  /** Its name in this network, or else a description with its node id. */
  readonly name: string;
  readonly nodeId: string;
  /** The address that gets its bond back. */
  readonly owner: string;
  /** False if it is only registered. */
  readonly hasVote: boolean;
  /** It is in the last certificates. A stolen key may be. */
  readonly isSigning: boolean;
  /** It is a member whose key is lost. */
  readonly isKeyless: boolean;
  /** Undefined for an external validator. */
  readonly subject: MemberFacts | undefined;
}

/** The chain's `maxSilentBlocks`. */
function silenceLimitOf({ chain, network }: Facts): number {
  const { parameters } = chain?.rules?.active ?? network.status.rules ?? {};
  return Number(parameters?.maxSilentBlocks ?? 0);
}

const hasMemberVotes = ({ chain, network }: Facts): boolean =>
  ((chain?.rules?.active ?? network.status.rules)?.version ?? 1) >= MEMBER_VOTES_RULES;

const isManual = ({ network }: Facts): boolean =>
  network.spec.validators.membership.mode === "Manual";

const isNamed = ({ network }: Facts, nodeId: string): boolean =>
  network.spec.votes?.remove?.some((each) => each.nodeId === nodeId) === true;

/** A member's node id comes from the roster, so that a node's false list cannot direct a removal at another validator. */
function leaverOf(facts: Facts, nodeId: string): Leaver | undefined {
  const { chain, genesis, members } = facts;
  const listed = chain?.members?.find((each) => each.nodeId === nodeId);
  if (listed?.state !== "Voting" && listed?.state !== "Registered") return undefined;
  const roster = genesis.state === "Present" ? genesis.genesis.roster.validators : [];
  const name = roster.find(({ nodeID }) => nodeID === nodeId)?.name;
  const subject = members.find(({ member }) => member.name === name);
  return {
    name: name ?? `the validator of node ${nodeId}`,
    nodeId,
    owner: listed.owner,
    hasVote: listed.state === "Voting",
    isSigning: chain?.validators?.some((each) => each.nodeId === nodeId && each.isSigning) === true,
    isKeyless: subject !== undefined && isKeyLost(facts, subject),
    subject,
  };
}

/** The members whose keys are lost, and that the chain has not removed yet. */
function keylessOf(facts: Facts): readonly Leaver[] {
  const { genesis, members } = facts;
  if (genesis.state !== "Present") return [];
  const lost = members.filter((each) => isKeyLost(facts, each)).map(({ member }) => member.name);
  return genesis.genesis.roster.validators
    .filter(({ name }) => lost.includes(name))
    .flatMap(({ nodeID }) => leaverOf(facts, nodeID) ?? []);
}

/** The external validators in spec.votes.remove. A member that has its key leaves by its own exit, or by the vote. */
const namedOf = (facts: Facts): readonly Leaver[] =>
  (facts.network.spec.votes?.remove ?? [])
    .flatMap(({ nodeId }) => leaverOf(facts, nodeId) ?? [])
    .filter(({ subject }) => subject === undefined);

/** Without a treasury the owner of a member's bond is open. The attempt to withdraw then reports the missing treasury. */
const isOwned = ({ bondOwners }: Facts, { owner, isKeyless }: Leaver): boolean =>
  bondOwners?.includes(owner) ?? isKeyless;

const sendsRemovals = (facts: Facts): boolean => hasMemberVotes(facts) && !isManual(facts);

/** Whether the validators of this network can remove one without the approval of others. */
function holdsQuorum(facts: Facts): boolean {
  const able = facts.members.filter(
    (each) => each.chainState === "Voting" && each.isKeyCurrent !== false && !lacksKey(facts, each),
  );
  return able.length >= healthOf(facts).needed;
}

/** The validator that the treasury withdraws next; undefined if there is none, or the set is at its minimum. */
export function nextWithdrawal(facts: Facts, { total }: Health): Leaver | undefined {
  if (!sendsRemovals(facts)) return undefined;
  const isAboveMinimum = total > (facts.chain?.minValidators ?? total);
  return [...keylessOf(facts), ...namedOf(facts)].find(
    (each) => isOwned(facts, each) && (isAboveMinimum || !each.hasVote),
  );
}

/** A validator that never voted raises no quorum, so the operator does not wait for other parties to remove it. */
const mustLeaveFirst = (facts: Facts, leaver: Leaver): boolean =>
  leaver.hasVote || (sendsRemovals(facts) && (isOwned(facts, leaver) || holdsQuorum(facts)));

/** The members without a key that stay members until the chain has removed them. */
export const keylessLeavers = (facts: Facts): readonly Leaver[] =>
  keylessOf(facts).filter((each) => mustLeaveFirst(facts, each));

/** The node ids of the members whose removal this network approves without an entry in spec.votes. */
export const ownRemovals = (facts: Facts): readonly string[] =>
  sendsRemovals(facts)
    ? keylessLeavers(facts).flatMap((each) => (isOwned(facts, each) ? [] : each.nodeId))
    : [];

/**
 * A silent validator that a restore has left behind. Either it is a former member whose exit was undone. Or it joined a
 * shared chain after the backup: then it has the owner of a member, and is neither a founder nor a partner's.
 */
function orphanedVoter(facts: Facts): ChainValidator | undefined {
  const { chain, genesis } = facts;
  if (chain === undefined || chain.othersSigning === chain.others) return undefined;
  const { validators = [] } = chain;
  const owners = validators.filter(({ member }) => member !== undefined).map(({ owner }) => owner);
  const known = [
    ...(genesis.state === "Present" ? genesis.genesis.validators : []),
    ...partiesOf(facts).flatMap((party) => (party.kind === "Partner" ? party.validators : [])),
  ].map(({ publicKey }) => publicKey);
  const former = findFormerVoters(facts).map(({ nodeID }) => nodeID);
  return validators
    .filter(({ member, isSigning }) => member === undefined && !isSigning)
    .find(
      ({ nodeId, owner, publicKey }) =>
        former.includes(nodeId) ||
        (owner !== "" && owners.includes(owner) && !known.includes(publicKey)),
    );
}

export function orphanOf(facts: Facts): Leaver | undefined {
  const orphan = orphanedVoter(facts);
  return orphan && leaverOf(facts, orphan.nodeId);
}

/** Whether this network has a validator that will never sign again. */
export const awaitsRemoval = (facts: Facts): boolean =>
  hasLostKey(facts) || orphanedVoter(facts) !== undefined;

/** Whether the plan needs `bondOwners`. */
export const mayWithdraw = (facts: Facts): boolean =>
  sendsRemovals(facts) && keylessOf(facts).length + namedOf(facts).length > 0;

/** Whether the chain could remove a validator without a key, if the set were larger. */
export const removalAwaitsJoin = (facts: Facts, { total }: Health): boolean =>
  (hasMemberVotes(facts) || silenceLimitOf(facts) > 0) &&
  total <= (facts.chain?.minValidators ?? 0);

/** What a removal waits for, unless a withdrawal is due. With the reason RemovalNeedsVote, the user must act. */
export function removalWait(facts: Facts, health: Health, leaver: Leaver): ConditionState {
  const { name, nodeId, isKeyless } = leaver;
  const { network, chain } = facts;
  const lost = isKeyless
    ? `the key of ${name} is lost`
    : `${name} does not sign, and may be a former member whose key is lost`;
  if (!hasMemberVotes(facts)) return waitForRules(facts, health, leaver, lost);
  if (!isKeyless && !isNamed(facts, nodeId))
    return needsUser(facts, leaver, lost, nextStep(network, "RemoveValidator", { value: nodeId }));
  if (isKeyless && isManual(facts)) {
    const message = `${lost}. Its owner can run: time-cli validator withdraw ${nodeId} --key PAYER --owner-key FILE. Otherwise a quorum must run time-cli validator vote-out`;
    return { status: "True", reason: "AwaitingExit", message };
  }
  if (isOwned(facts, leaver) && !isManual(facts))
    return waits(`${lost}. The treasury withdraws it once another validator has joined`);
  const { memberProposals = [], quorum = health.needed } = chain?.rules ?? {};
  const approved = memberProposals.find(
    (each) => each.kind === "remove" && each.nodeId === nodeId && each.power >= quorum,
  );
  const delay = approved?.delayedBy === undefined ? "" : `, but ${approved.delayedBy}`;
  if (approved !== undefined || holdsQuorum(facts))
    return waits(`${lost}. The validators vote it out${delay}`);
  const cause = `${lost}, and its removal needs its owner ${leaver.owner}, or the approval of external validators`;
  return needsUser(facts, leaver, cause, nextStep(network, "AskForRemoval", { value: nodeId }));
}

/** The chain's limit of silence for this validator; 0 if that limit will not remove it. */
const silenceLimitFor = (facts: Facts, { isSigning }: Leaver): number =>
  isSigning ? 0 : silenceLimitOf(facts);

/** The step is optional if the chain removes the validator for its silence anyway. */
function needsUser(facts: Facts, leaver: Leaver, cause: string, step: NextStep): ConditionState {
  const limit = silenceLimitFor(facts, leaver);
  if (limit === 0) return needsVote(cause, step);
  return waits(`${afterSilence(cause, limit)}. To remove it sooner, ${step.message}`);
}

const afterSilence = (cause: string, limit: number): string =>
  `${cause}. The chain removes it after ${limit} blocks of silence`;

/** On a chain before rules version 3. */
function waitForRules(facts: Facts, health: Health, leaver: Leaver, lost: string): ConditionState {
  const { network, chain } = facts;
  const limit = silenceLimitFor(facts, leaver);
  if (limit > 0) return waits(afterSilence(lost, limit));
  if (quorateState(facts, health).status !== "True") return waits(`${lost}. ${OTHERS_FIRST}`);
  const { version = 0, parameters } = network.spec.rules ?? {};
  const votesForSilence = !leaver.isSigning && (parameters?.maxSilentBlocks ?? 0) > 0;
  if (version < MEMBER_VOTES_RULES && !votesForSilence)
    return rulesAdvice(facts, health, leaver, lost);
  if ((chain?.rules?.missingSupport ?? 0) > 0)
    return needsVote(
      `${lost}, and the chain's first vote waits for every validator`,
      nextStep(network, "AssumeRuleSupport"),
    );
  return waits(`${lost}. Its removal waits for the vote on spec.rules`);
}

const OTHERS_FIRST = "Its removal waits until the other validators sign";

function rulesAdvice(facts: Facts, health: Health, leaver: Leaver, lost: string): ConditionState {
  const toVersion = stepToSetRules(facts, { version: MEMBER_VOTES_RULES });
  const toSilence = stepToSetRules(facts, { parameters: { maxSilentBlocks: MIN_SILENT_BLOCKS } });
  const mayWaitForSilence = !leaver.isSigning && areOthersSigning(facts, health);
  const needsRules = `${lost}, and its removal needs rules version ${MEMBER_VOTES_RULES}`;
  const hasImages = supportMemberVotes(facts);
  if (hasImages && !isShared(facts.network)) return needsVote(needsRules, toVersion);
  if (hasImages || leaver.isSigning)
    return needsVote(
      `${needsRules}. A node whose release lacks that version stops at the change, so first make sure that all nodes of the chain have it`,
      toVersion,
      ...(mayWaitForSilence ? [toSilence] : []),
    );
  if (!mayWaitForSilence) return waits(`${lost}. ${OTHERS_FIRST}`);
  return needsVote(
    `${lost}, and the chain removes no silent validator. A vote for maxSilentBlocks changes that for all validators, so first start any other validator that is down or fenced`,
    toSilence,
  );
}

/** Whether the image of each member that stays is known to have rules version 3. */
const supportMemberVotes = (facts: Facts): boolean =>
  facts.members
    .filter((each) => !isKeyLost(facts, each))
    .map(({ member, pod }) => pod?.image ?? imageOf(facts.network, member.name))
    .every((image) => (newestOf(facts.network.status, image) ?? 0) >= MEMBER_VOTES_RULES);

/** A limit of silence would also remove a validator that waits for a repair. */
const areOthersSigning = (facts: Facts, health: Health): boolean =>
  facts.members
    .filter((each) => isVoter(each) && !isKeyLost(facts, each) && !isStopped(facts, each))
    .every(({ member }) => health.signing.has(member.name));

const waits = (message: string): ConditionState => ({
  status: "True",
  reason: "AwaitingRemoval",
  message,
});

const needsVote = (...parts: Parameters<typeof advice>): ConditionState => ({
  status: "True",
  reason: "RemovalNeedsVote",
  ...advice(...parts),
});

/** One sentence for each declaration that the user should remove from the spec. */
export function staleDeclarations(facts: Facts): readonly string[] {
  const isStrict = silenceLimitOf(facts) === MIN_SILENT_BLOCKS;
  const undo = isStrict ? ", and set maxSilentBlocks in spec.rules back to 0" : "";
  return facts.network.spec.validators.members
    .filter(({ keyLost }) => keyLost === true)
    .flatMap(({ name }) => {
      const subject = facts.members.find(({ member }) => member.name === name);
      if (subject === undefined) return [`${name} is not a member: remove its keyLost${undo}`];
      if (isKeyLost(facts, subject)) return [];
      if (isVoid(facts.network, name))
        return [`${name} has signed since its keyLost, which is therefore void: remove it`];
      return isInVault(subject.identity)
        ? [`the keyLost of ${name} waits until its signer reports that Vault lacks the key`]
        : [`${name} has its key, so keyLost does nothing`];
    });
}
