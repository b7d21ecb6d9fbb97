// Advances the validator state from block to block, and orders the next height's leaders
// (docs/reference/protocol.md#validators, docs/design/ledger.md). It reads only committed blocks, so all nodes agree.
//
// header(h) names the sets of h and h + 1. A change in block h takes effect at h + 2, but a convicted validator stops
// leading at h + 1. So the changed set first appears as nextValidatorsHash of header(h + 1), although the stateRoot of
// header(h) already covers it.

import { toHex } from "../codec/hex.ts";
import { faultyPower, totalPowerOf } from "../crypto/certificate.ts";
import { sha256 } from "../crypto/hash.ts";
import { keyHashOf } from "../crypto/pure-keys.ts";
import type { Height, Round, ValidatorSet } from "../types/chain.ts";
import type { ChainHead } from "../types/ledger.ts";
import { RECENT_BLOCKS } from "../types/limits.ts";
import { keyAt, membersAt, presentSetsOf } from "../types/member-sets.ts";
import { oncePer } from "../types/once-per.ts";
import { rulesVersionOf } from "../types/rules.ts";
import { type Ejected, type Member, NEVER, type ValidatorState } from "../types/validator-state.ts";
import { beginsEpoch } from "./epochs.ts";
import { failedSlotsAfter, skippedLeaders } from "./failed-slots.ts";
import { leaderOrder } from "./proposer.ts";

/**
 * The state before block 1. By default a genesis validator has no bond, and its rewards go to the address of its
 * validator key.
 */
export function genesisValidatorState(
  validators: ValidatorSet,
  genesisHash: Uint8Array,
): ValidatorState {
  const members = validators.map((validator) => ({
    validator,
    from: 0,
    until: NEVER,
    leadsFrom: 0,
    convictedAt: 0,
    bond: 0n,
    owner: keyHashOf(validator.publicKey),
  }));
  return {
    members,
    ...presentSetsOf(members, 0),
    setChanges: 0,
    recentBlocks: [],
    lastLeaders: [],
    failedSlots: [],
    signerCounts: [],
    epochSeed: genesisHash,
    nextEpochSeed: genesisHash,
  };
}

/** What a block does to the validators. */
export interface ValidatorChange
  extends Pick<ValidatorState, "members" | "setChanges" | "signerCounts" | "rules"> {
  readonly height: Height;
  readonly parentHash: Uint8Array;
  /** The round of the certificate it carries; undefined in block 1. */
  readonly lastCommitRound: Round | undefined;
}

/** The state after the block that follows `state`. */
export function validatorStateAfter(
  state: ValidatorState,
  { height, parentHash, lastCommitRound, ...change }: ValidatorChange,
): ValidatorState {
  const { members, setChanges, signerCounts, rules } = change;
  const nextValidators =
    members === state.members ? state.nextValidators : membersAt(members, height + 2);
  const failedSlots =
    lastCommitRound === undefined
      ? state.failedSlots
      : failedSlotsAfter(
          { ...state, nextValidators },
          { height: height - 1, round: lastCommitRound },
        );
  return {
    members,
    lastValidators: state.validators,
    validators: state.nextValidators,
    nextValidators,
    setChanges,
    recentBlocks:
      rulesVersionOf(state) === 0
        ? []
        : [parentHash, ...state.recentBlocks].slice(0, RECENT_BLOCKS),
    lastLeaders: leadersOf(state, height),
    failedSlots,
    signerCounts,
    ...(rules && { rules }),
    // The last block of an epoch seeds the epoch after the next, so its proposer cannot know who will be eligible to
    // lead then.
    ...(beginsEpoch(height)
      ? { epochSeed: state.nextEpochSeed, nextEpochSeed: parentHash }
      : { epochSeed: state.epochSeed, nextEpochSeed: state.nextEpochSeed }),
  };
}

/** The order changes only with the set or the epoch's seed. */
const shuffled = oncePer((seed: Uint8Array) =>
  oncePer((validators: ValidatorSet) => leaderOrder(validators, seed, sha256)),
);

/**
 * The leader order of `height`, which follows `state`: validator indices without the convicted, skipped and too new.
 * New validators do lead if the others could all be faulty, and all validators lead if none would be left.
 */
export function leadersOf(state: ValidatorState, height: Height): readonly number[] {
  const { validators, members, failedSlots } = state;
  const seed = beginsEpoch(height) ? state.nextEpochSeed : state.epochSeed;
  const order = shuffled(seed)(validators);
  const out = new Set(skippedLeaders(failedSlots, validators, height));
  const keysOf = (some: readonly Member[]) => some.map((member) => toHex(keyAt(member, height)));
  // A convicted validator stops leading one height before it is ejected.
  for (const key of keysOf(members.filter(({ convictedAt }) => convictedAt > 0))) out.add(key);
  const newcomers = new Set(keysOf(members.filter((member) => member.leadsFrom > height)));
  if (out.size + newcomers.size === 0) return order;
  const keyOf = (index: number) => toHex(validators[index]?.publicKey ?? new Uint8Array());
  const eligible = order.filter((index) => !out.has(keyOf(index)));
  const known = eligible.filter((index) => !newcomers.has(keyOf(index)));
  const power = known.reduce((sum, index) => sum + (validators[index]?.power ?? 0), 0);
  if (power > faultyPower(totalPowerOf(validators))) return known;
  return eligible.length === 0 ? order : eligible;
}

/** The set of `height`, which may be up to two above the head, or as old as evidence may be. */
export function validatorsAt(
  { height: last, validatorState }: Pick<ChainHead, "height" | "validatorState">,
  height: Height,
): ValidatorSet {
  const { lastValidators, validators, nextValidators, members } = validatorState;
  const present = [lastValidators, validators, nextValidators][height - last];
  return present ?? membersAt(members, height);
}

/** Ejected validators whose bond is still held. After that the state forgets them. */
export const ejectedOf = ({ members }: Pick<ValidatorState, "members">): readonly Ejected[] =>
  members
    .filter(({ convictedAt }) => convictedAt > 0)
    .map(({ validator, convictedAt }) => ({ validator, height: convictedAt }));

/** The first height at which an ejected validator no longer votes. It stops leading one height earlier. */
export const ejectedFrom = ({ height }: Pick<Ejected, "height">): Height => height + 2;
