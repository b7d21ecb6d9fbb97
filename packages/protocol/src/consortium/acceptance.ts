// What a party checks before it starts: that a founding has its own entry unchanged, and the admission key and the
// inherited state that it has chosen. Addresses and claims may differ, because addresses move and a restore brings
// new claims.

import { toHex } from "../codec/hex.ts";
import { stateHashOf } from "../genesis.ts";
import { ADMISSION_BY_VOTE } from "../types/member-votes.ts";
import { differenceOf } from "./difference.ts";
import type { Founding } from "./founding.ts";
import { ANYONE, type PartyEntry, VOTE } from "./party-entry.ts";

const OWN = "this party's entry";

/** The chain's admission key as hex, or "anyone". */
export const admissionKeyOf = ({ genesis: { parameters } }: Founding): string =>
  parameters.admissionKey === undefined ? ANYONE : toHex(parameters.admissionKey);

/** Who admits validators with this key, for people. */
export function admitterOf({ parties }: Founding, key: string): string {
  if (key === ANYONE) return "nobody (anyone may join)";
  if (key === ADMISSION_BY_VOTE) return "a vote of the validators";
  const names = parties.filter((each) => each.admissionKey === key).map(({ party }) => party);
  return `${names.join(" or ") || "a key that no party offers"} (${key})`;
}

/** Undefined if the chain's admission key is the accepted one: hex, "anyone" or "vote". */
export function admissionFault(founding: Founding, accepted: string): string | undefined {
  const key = admissionKeyOf(founding);
  const wanted = accepted === VOTE ? ADMISSION_BY_VOTE : accepted;
  if (key === wanted) return undefined;
  return `new validators are admitted by ${admitterOf(founding, key)}, and this party accepts ${admitterOf(founding, wanted)}`;
}

/** Undefined if the chain inherits the state with the accepted hash, or if it inherits none and none is accepted. */
export function stateFault(
  { genesis: { state } }: Founding,
  accepted: string | undefined,
): string | undefined {
  const hash = state && stateHashOf(state);
  if (hash === accepted) return undefined;
  const found =
    state === undefined
      ? "no state"
      : `the state ${hash}, of chain ${toHex(state.genesisHash)} after block ${state.height}`;
  const wanted = accepted === undefined ? "none" : `the state ${accepted}`;
  return `the genesis inherits ${found}, and this party accepts ${wanted}. Every party writes the state of the same block with \`timed state create\`, and passes it as --state`;
}

export const entryIn = ({ parties }: Founding, party: string): PartyEntry | undefined =>
  parties.find((each) => each.party === party);

/** How the founding changes this entry; undefined if it does not. */
export function entryFault(founding: Founding, own: PartyEntry): string | undefined {
  const { chainId, profile } = founding.genesis;
  if (chainId !== own.chainId || profile !== own.profile)
    return `the chain is ${chainId} (${profile}), and ${own.chainId} (${own.profile}) in ${OWN}`;
  const found = entryIn(founding, own.party);
  if (found === undefined) return `party ${own.party} is not among the founders`;
  if (found.admissionKey !== own.admissionKey)
    return `${own.party} offers the admission key ${found.admissionKey}, and ${own.admissionKey} in ${OWN}`;
  return differenceOf(found, own, OWN);
}

/** The validators of `own` that the founding lists with the same key and claim. Only they may make a first start. */
export function firstStartersOf(founding: Founding, own: PartyEntry): PartyEntry["validators"] {
  const listed = entryIn(founding, own.party)?.validators ?? [];
  return own.validators.filter(({ name, publicKey, claim }) =>
    listed.some(
      (each) => each.name === name && each.publicKey === publicKey && each.claim === claim,
    ),
  );
}

/** The names of the other validators of `own`. */
export function lateStartersOf(founding: Founding, own: PartyEntry): readonly string[] {
  const starters = firstStartersOf(founding, own);
  return own.validators.filter((each) => !starters.includes(each)).map(({ name }) => name);
}

/** The differences from this entry that are no reason to refuse. */
export function entryWarnings(founding: Founding, own: PartyEntry): readonly string[] {
  const { peers = [] } = entryIn(founding, own.party) ?? {};
  const late = lateStartersOf(founding, own);
  const warnings: string[] = [];
  if (peers.toSorted().join() !== own.peers.toSorted().join())
    warnings.push(
      `the partners get other addresses of ${own.party} than those in ${OWN}: ${peers.join(", ") || "none"}`,
    );
  if (late.length > 0)
    warnings.push(
      `the founding names other claims for ${late.join(", ")}. A validator on another claim signs only after the others have decided ten blocks`,
    );
  return warnings;
}
