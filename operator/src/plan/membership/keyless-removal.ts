/**
 * How a validator without its key leaves the chain (docs/design/custody.md#lost-keys). It cannot sign an exit, so the
 * chain must remove it for its silence. The chain does that at the start of an epoch, if `maxSilentBlocks` is not 0 and
 * more than `minValidators` vote.
 */

import { MIN_SILENT_BLOCKS } from "@timecoin/protocol/types/limits";
import type { ConditionState } from "../../api/condition.ts";
import { advice, nextStep } from "../../api/next-steps.ts";
import { partiesOf } from "../consortium/parties.ts";
import { type ChainValidator, type Facts, isStopped, isVoter, type MemberFacts } from "../facts.ts";
import { type Health, quorateState } from "../health/health.ts";
import { hasLostKey, isKeyLost } from "../keys/lost-keys.ts";
import { stepToSetRules } from "../rules/parameters.ts";

/** The chain's `maxSilentBlocks`. */
function silenceLimitOf({ chain, network }: Facts): number {
  const { parameters } = chain?.rules?.active ?? network.status.rules ?? {};
  return Number(parameters?.maxSilentBlocks ?? 0);
}

/** The first validator whose key is lost, and that the chain still counts. */
export const keylessVoter = (facts: Facts): MemberFacts | undefined =>
  facts.members.find((each) => each.chainState === "Voting" && isKeyLost(facts, each));

/**
 * A silent validator that has the owner of a member, and is neither a member, a founder nor a partner's. A restore on a
 * shared chain leaves one behind if it joined after the backup.
 */
export function orphanedVoter(facts: Facts): ChainValidator | undefined {
  const { chain, genesis } = facts;
  if (chain === undefined || chain.othersSigning === chain.others) return undefined;
  const { validators = [] } = chain;
  const owners = validators.filter(({ member }) => member !== undefined).map(({ owner }) => owner);
  const known = [
    ...(genesis.state === "Present" ? genesis.genesis.validators : []),
    ...partiesOf(facts).flatMap((party) => (party.kind === "Partner" ? party.validators : [])),
  ].map(({ publicKey }) => publicKey);
  return validators
    .filter(({ member, isSigning }) => member === undefined && !isSigning)
    .find(
      ({ owner, publicKey }) =>
        owner !== "" && owners.includes(owner) && !known.includes(publicKey),
    );
}

/** Whether this network has a validator that will never sign again. */
export const awaitsRemoval = (facts: Facts): boolean =>
  hasLostKey(facts) || orphanedVoter(facts) !== undefined;

/** Whether only the size of the set keeps the chain from removing a validator without a key. */
export const removalAwaitsJoin = (facts: Facts, { total }: Health): boolean =>
  silenceLimitOf(facts) > 0 && total <= (facts.chain?.minValidators ?? 0);

/** What the removal of the validator with this name waits for. With the reason RemovalNeedsVote, the user must act. */
export function removalWait(facts: Facts, health: Health, name: string): ConditionState {
  const { network, chain } = facts;
  const lost = `the key of ${name} is lost`;
  const limit = silenceLimitOf(facts);
  if (limit > 0) return waits(`${lost}. The chain removes it after ${limit} blocks of silence`);
  if (!areOthersSigning(facts, health))
    return waits(`${lost}. Its removal waits until the other validators sign`);
  if ((network.spec.rules?.parameters?.maxSilentBlocks ?? 0) === 0)
    return needsVote(
      `${lost}, and the chain removes no silent validator. A vote for maxSilentBlocks changes that for all validators, so first start any other validator that is down or fenced`,
      stepToSetRules(facts, { parameters: { maxSilentBlocks: MIN_SILENT_BLOCKS } }),
    );
  if ((chain?.rules?.missingSupport ?? 0) > 0)
    return needsVote(
      `${lost}, and the chain's first vote waits for every validator`,
      nextStep(network, "AssumeRuleSupport"),
    );
  return waits(`${lost}. Its removal waits for the vote on spec.rules`);
}

/** A vote needs blocks, and its result would also remove a validator that waits for a repair. */
const areOthersSigning = (facts: Facts, health: Health): boolean =>
  quorateState(facts, health).status === "True" &&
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
      return isKeyLost(facts, subject) ? [] : [`${name} has its key, so keyLost does nothing`];
    });
}
