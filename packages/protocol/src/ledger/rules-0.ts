// The validator state as the rules-0 build hashed it: rules version 0 (docs/reference/protocol.md#rule-versions).
// Those rules have no requests and no rewards, so their state is a part of today's: every other field keeps its first
// value. A state in which one of those fields differs is not hashed this way, so a snapshot cannot forge them.

import { ContainerType, ListCompositeType } from "@chainsafe/ssz";
import { uint64 } from "../codec/basic-types.ts";
import { equalBytes } from "../codec/bytes.ts";
import { DOMAINS } from "../codec/domains.ts";
import { ruleStateToWire } from "../codec/rules.ts";
import { RuleStateSchema, ValidatorSchema, ValidatorStateSchema } from "../codec/schemas.ts";
import { sha256 } from "../crypto/hash.ts";
import { validatorsHashOf } from "../crypto/ids.ts";
import { keyHashOf } from "../crypto/pure-keys.ts";
import { MAX_VALIDATORS } from "../types/limits.ts";
import { oncePer } from "../types/once-per.ts";
import { firstRuleState, type RuleState } from "../types/rules.ts";
import { type Member, NEVER, type ValidatorState } from "../types/validator-state.ts";

const { lastLeaders, failedSlots, epochSeed, nextEpochSeed } = ValidatorStateSchema.fields;

/** What the state root covers besides the three sets. */
export const LeadershipSchema = new ContainerType({
  lastLeaders,
  tombstones: new ListCompositeType(
    new ContainerType({ validator: ValidatorSchema, height: uint64 }),
    MAX_VALIDATORS,
  ),
  failedSlots,
  epochSeed,
  nextEpochSeed,
});

const encodeRules = (rules: RuleState) => RuleStateSchema.serialize(ruleStateToWire(rules));
const FIRST_RULES = encodeRules(firstRuleState(0));

const isFounder = (member: Member): boolean =>
  member.from === 0 &&
  member.leadsFrom === 0 &&
  member.until === (member.convictedAt === 0 ? NEVER : member.convictedAt + 2) &&
  member.bond === 0n &&
  member.former === undefined &&
  equalBytes(member.owner, keyHashOf(member.validator.publicKey));

const checked = oncePer((members: readonly Member[]) => ({
  areFounders: members.every(isFounder),
}));

/** The state's hash under rules version 0; undefined if those rules alone cannot have led to it. */
export function hashUnderRules0(state: ValidatorState): Uint8Array | undefined {
  const { rules, members } = state;
  const isOfRules0 =
    rules?.active.version === 0 &&
    equalBytes(encodeRules(rules), FIRST_RULES) &&
    state.setChanges + state.recentBlocks.length + state.signerCounts.length === 0 &&
    members.length <= MAX_VALIDATORS &&
    checked(members).areFounders;
  if (!isOfRules0) return undefined;
  const leadership = LeadershipSchema.serialize({
    ...state,
    lastLeaders: [...state.lastLeaders],
    failedSlots: [...state.failedSlots],
    tombstones: members
      .filter(({ convictedAt }) => convictedAt > 0)
      .map(({ validator, convictedAt }) => ({ validator, height: convictedAt })),
  });
  const sets = [state.lastValidators, state.validators, state.nextValidators];
  return sha256(DOMAINS.validatorStateOfRules0, ...sets.map(validatorsHashOf), leadership);
}
