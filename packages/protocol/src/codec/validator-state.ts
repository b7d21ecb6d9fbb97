// Encodes and decodes the validator state, identically for the store, snapshots and the state root. The three current
// sets are not encoded: they are derived from the members.

import { ByteListType, type ValueOf } from "@chainsafe/ssz";
import type { Height } from "../types/chain.ts";
import { CodedError } from "../types/errors.ts";
import { presentSetsOf } from "../types/member-sets.ts";
import { oncePer } from "../types/once-per.ts";
import type { Member, ValidatorState } from "../types/validator-state.ts";
import { isZero, ZERO_HASH } from "./bytes.ts";
import { ExtendedContainerType } from "./extended-container.ts";
import { type RuleStateWire, ruleStateFromWire, ruleStateToWire } from "./rules.ts";
import { RuleStateSchema, ValidatorStateSchema } from "./schemas.ts";

type ValidatorStateWire = ValueOf<typeof ValidatorStateSchema> & {
  rules?: RuleStateWire | undefined;
};
type MemberWire = ValidatorStateWire["members"][number];

/** Zeros, which are not a valid key, mean that the member has no former key. */
const memberToWire = ({ former, ...member }: Member): MemberWire => ({
  ...member,
  formerKey: former?.publicKey ?? ZERO_HASH,
  formerUntil: former?.until ?? 0,
});

function memberFromWire({ formerKey, formerUntil, ...member }: MemberWire): Member {
  if (formerUntil > 0) return { ...member, former: { publicKey: formerKey, until: formerUntil } };
  if (isZero(formerKey)) return member;
  throw new CodedError("CODEC_MALFORMED", "former key of a member: it has no end");
}

export const validatorStateToWire = (state: ValidatorState): ValidatorStateWire =>
  wireWith(state, state.members.map(memberToWire));

function wireWith<Members>(state: ValidatorState, members: Members) {
  const { setChanges, recentBlocks, lastLeaders, failedSlots } = state;
  const { signerCounts, epochSeed, nextEpochSeed } = state;
  return {
    members,
    setChanges,
    recentBlocks: [...recentBlocks],
    lastLeaders: [...lastLeaders],
    failedSlots: [...failedSlots],
    signerCounts: [...signerCounts],
    epochSeed,
    nextEpochSeed,
    rules: state.rules && ruleStateToWire(state.rules),
  };
}

/** The state after block `height`. @throws CodedError CODEC_MALFORMED if a height is not a safe integer. */
export function validatorStateFromWire(
  { rules, ...wire }: ValidatorStateWire,
  height: Height,
): ValidatorState {
  const members = wire.members.map(memberFromWire);
  return {
    ...wire,
    members,
    ...presentSetsOf(members, height),
    ...(rules && { rules: ruleStateFromWire(rules) }),
  };
}

const MembersSchema = ValidatorStateSchema.fields.members;
/** The same bytes as ValidatorStateSchema, from members that are encoded already. */
const WithEncodedMembers = new ExtendedContainerType(
  {
    ...ValidatorStateSchema.fields,
    members: new ByteListType(MembersSchema.maxSize),
  },
  "rules",
  RuleStateSchema,
);

/** The members are the largest part of the state, and rarely change. */
const encodeMembers = oncePer((members: readonly Member[]) =>
  MembersSchema.serialize(members.map(memberToWire)),
);

/** The state root and the store share one encoding. */
const sharedEncoding = oncePer((state: ValidatorState) =>
  WithEncodedMembers.serialize(wireWith(state, encodeMembers(state.members))),
);

/** The caller owns the result. The encoding is remembered, so a state must not be changed in place. */
export const encodeValidatorState = (state: ValidatorState): Uint8Array =>
  sharedEncoding(state).slice();
