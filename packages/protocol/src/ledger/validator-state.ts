// How the validators' state moves from block to block, and who leads the next height
// (docs/reference/protocol.md#validators, docs/adr/0012 and 0032). Pure: everything comes from committed blocks, so
// proposer, voters and late nodes agree.
//
// Which header commits to which set: header(h) names the sets of h and h + 1. What block h changes holds from
// h + 2 on, but the convicted lead no more from h + 1 on. So the changed set is first named by
// nextValidatorsHash of header(h + 1). The stateRoot of header(h) covers it already.

import { toHex } from "../codec/hex.ts";
import { faultyPower, totalPowerOf } from "../crypto/certificate.ts";
import { sha256 } from "../crypto/hash.ts";
import { keyHashOf } from "../crypto/pure-keys.ts";
import type { Height, Round, ValidatorSet } from "../types/chain.ts";
import type { ChainHead } from "../types/ledger.ts";
import { RECENT_BLOCKS } from "../types/limits.ts";
import { keyAt, membersAt, presentSetsOf } from "../types/member-sets.ts";
import { type Ejected, type Member, NEVER, type ValidatorState } from "../types/validator-state.ts";
import { beginsEpoch } from "./epochs.ts";
import { failedSlotsAfter, skippedLeaders } from "./failed-slots.ts";
import { leaderOrder } from "./proposer.ts";

/**
 * The state before block 1. Validators of the genesis have locked nothing, and earn for the address of their own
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
  extends Pick<ValidatorState, "members" | "setChanges" | "signerCounts"> {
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
  const { members, setChanges, signerCounts } = change;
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
    recentBlocks: [parentHash, ...state.recentBlocks].slice(0, RECENT_BLOCKS),
    lastLeaders: leadersOf(state, height),
    failedSlots,
    signerCounts,
    // The last block of an epoch fixes the order of the epoch after the next: nobody who makes it knows
    // yet who will be there to lead then.
    ...(beginsEpoch(height)
      ? { epochSeed: state.nextEpochSeed, nextEpochSeed: parentHash }
      : { epochSeed: state.epochSeed, nextEpochSeed: state.nextEpochSeed }),
  };
}

/**
 * The leader order of `height`, the one after the state: indices into its validators, without those that are
 * convicted, passed over or too new. Newcomers lead where the others may all be faulty, and everybody does
 * where nobody would be left.
 */
export function leadersOf(state: ValidatorState, height: Height): readonly number[] {
  const { validators, members, failedSlots } = state;
  const seed = beginsEpoch(height) ? state.nextEpochSeed : state.epochSeed;
  const order = leaderOrder(validators, seed, sha256);
  const out = new Set(skippedLeaders(failedSlots, validators, height));
  const keysOf = (some: readonly Member[]) => some.map((member) => toHex(keyAt(member, height)));
  // Ejection takes a height longer than this.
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

/** The set of `height`, up to two above the head, and back to where evidence still convicts. */
export function validatorsAt(
  { height: last, validatorState }: Pick<ChainHead, "height" | "validatorState">,
  height: Height,
): ValidatorSet {
  const { lastValidators, validators, nextValidators, members } = validatorState;
  const present = [lastValidators, validators, nextValidators][height - last];
  return present ?? membersAt(members, height);
}

/** Those whose bond is still held: later nobody needs to know. */
export const ejectedOf = ({ members }: Pick<ValidatorState, "members">): readonly Ejected[] =>
  members
    .filter(({ convictedAt }) => convictedAt > 0)
    .map(({ validator, convictedAt }) => ({ validator, height: convictedAt }));

/** The first height at which an ejected validator votes no more; it leads none from the one before. */
export const ejectedFrom = ({ height }: Pick<Ejected, "height">): Height => height + 2;
