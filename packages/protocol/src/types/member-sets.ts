// Derives the validator set of a height from the members' intervals, and from nothing else.

import type { Height, ValidatorSet } from "./chain.ts";
import type { Member, PresentSets } from "./validator-state.ts";

export const isMemberAt = ({ from, until }: Member, height: Height): boolean =>
  from <= height && height < until;

/** The key with which a member signs at `height`. */
export const keyAt = ({ validator, former }: Member, height: Height): Uint8Array =>
  former !== undefined && height < former.until ? former.publicKey : validator.publicKey;

/** The keys whose signatures can convict a member. */
export const keysOf = ({ validator, former }: Member): readonly Uint8Array[] =>
  former === undefined ? [validator.publicKey] : [validator.publicKey, former.publicKey];

function compareKeys(a: Uint8Array, b: Uint8Array): number {
  const at = a.findIndex((byte, i) => byte !== b[i]);
  return (a[at] ?? 0) - (b[at] ?? 0);
}

/** The set of `height`: sorted by key, as the members are. */
export function membersAt(members: readonly Member[], height: Height): ValidatorSet {
  const voting = members.filter((member) => isMemberAt(member, height));
  const isOfNow = ({ former }: Member): boolean => former === undefined || former.until <= height;
  if (voting.every(isOfNow)) return voting.map(({ validator }) => validator);
  return voting
    .map((member) => ({ ...member.validator, publicKey: keyAt(member, height) }))
    .sort((a, b) => compareKeys(a.publicKey, b.publicKey));
}

/** The three sets that the state after block `height` caches. */
export const presentSetsOf = (members: readonly Member[], height: Height): PresentSets => ({
  lastValidators: membersAt(members, height),
  validators: membersAt(members, height + 1),
  nextValidators: membersAt(members, height + 2),
});
