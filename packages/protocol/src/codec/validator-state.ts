// The validators' part of the chain's state as bytes and back: one encoding for the store, for snapshots and
// under the state root. The three present sets are not in it: they follow from the members.

import type { ValueOf } from "@chainsafe/ssz";
import type { Height } from "../types/chain.ts";
import { CodedError } from "../types/errors.ts";
import { presentSetsOf } from "../types/member-sets.ts";
import type { Member, ValidatorState } from "../types/validator-state.ts";
import { isZero, ZERO_HASH } from "./bytes.ts";
import { safeInteger } from "./decode.ts";
import { ValidatorStateSchema } from "./schemas.ts";

type ValidatorStateWire = ValueOf<typeof ValidatorStateSchema>;
type MemberWire = ValidatorStateWire["members"][number];

/** A member that has changed no key has zeros there: they are nobody's key. */
const memberToWire = ({ former, ...member }: Member): MemberWire => ({
  ...member,
  formerKey: former?.publicKey ?? ZERO_HASH,
  formerUntil: former?.until ?? 0,
});

function memberFromWire({ formerKey, formerUntil, ...member }: MemberWire): Member {
  const { from, until, leadsFrom, convictedAt } = member;
  for (const at of [from, until, leadsFrom, convictedAt, formerUntil])
    safeInteger(at, "height of a member");
  if (formerUntil > 0) return { ...member, former: { publicKey: formerKey, until: formerUntil } };
  if (isZero(formerKey)) return member;
  throw new CodedError("CODEC_MALFORMED", "former key of a member: it has no end");
}

export function validatorStateToWire(state: ValidatorState): ValidatorStateWire {
  const { members, setChanges, recentBlocks, lastLeaders, failedSlots } = state;
  const { signerCounts, epochSeed, nextEpochSeed } = state;
  return {
    members: members.map(memberToWire),
    setChanges,
    recentBlocks: [...recentBlocks],
    lastLeaders: [...lastLeaders],
    failedSlots: [...failedSlots],
    signerCounts: [...signerCounts],
    epochSeed,
    nextEpochSeed,
  };
}

/**
 * The state after the block of `height`.
 * @throws CodedError CODEC_MALFORMED where a height is not exact.
 */
export function validatorStateFromWire(wire: ValidatorStateWire, height: Height): ValidatorState {
  const members = wire.members.map(memberFromWire);
  for (const { skippedThrough } of wire.failedSlots)
    safeInteger(skippedThrough, "height of a skip");
  for (const { lastHeight } of wire.signerCounts) safeInteger(lastHeight, "height of a signature");
  return { ...wire, members, ...presentSetsOf(members, height) };
}

export const encodeValidatorState = (state: ValidatorState): Uint8Array =>
  ValidatorStateSchema.serialize(validatorStateToWire(state));
