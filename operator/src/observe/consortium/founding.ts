/**
 * Checks an awaited genesis against this party's entry, and finds the claims that it names
 * (docs/design/parties.md#founding). The entry is derived again from the spec and the keys, so the published copy is
 * not trusted.
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import {
  admissionFault,
  entryFault,
  firstStartersOf,
  stateFault,
} from "@timecoin/protocol/consortium/acceptance";
import { foundingOf } from "@timecoin/protocol/consortium/founding";
import { validatorNameOf } from "@timecoin/protocol/consortium/party-entry";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import type { GenesisFacts } from "../../desired/context.ts";
import { type Facts, isValidator } from "../../plan/facts.ts";
import { readTreasury, secretNameOf } from "../keys/treasury-key.ts";
import type { ObserveOptions } from "../observation.ts";
import { partyEntryOf } from "./party-entry.ts";

type Checked = Pick<GenesisFacts, "firstClaims"> | { readonly fault: string };

const NEXT =
  "Accept a correct founding file, undo the change of the spec, or remove from to publish the current entry";

/** `parties` is the text of the entries. Until all keys are known, it names no claim and compares no entry. */
export async function checkAwaited(
  options: ObserveOptions,
  facts: Facts,
  { genesis, parties }: { readonly genesis: Genesis; readonly parties: string },
): Promise<Checked> {
  const founding = foundingOf(genesis, parties);
  if (!founding.ok) return { fault: `${founding.reason}. Accept a correct founding file` };
  const { admissionKey = "", stateHash } = facts.network.spec.chain.genesis.awaited ?? {};
  const ofChoices =
    admissionFault(founding.value, admissionKey) ?? stateFault(founding.value, stateHash);
  if (ofChoices !== undefined) return { fault: ofChoices };
  const validators = facts.members.filter(isValidator);
  if (validators.some(({ identity }) => identity.state !== "Present")) return { firstClaims: {} };
  // This party has run this chain. Its validators may have changed since, and none starts for the first time.
  const hash = toHex(genesisHashOf(genesis));
  if (validators.some(({ identity }) => identity.state === "Present" && identity.signsFor === hash))
    return { firstClaims: {} };
  const treasury = await readTreasury(options, facts);
  if (!treasury.ok)
    return { fault: `Secret ${secretNameOf(facts)} ${treasury.reason}. Restore it` };
  treasury.key.seed.fill(0);
  const publicKey = toHex(treasury.key.publicKey);
  const own = await partyEntryOf(options, facts, { address: treasury.address, publicKey }, genesis);
  if (own === undefined) return { fault: "the Secret of a validator is gone" };
  if (!own.ok) return { fault: own.reason };
  const difference = entryFault(founding.value, own.value);
  if (difference !== undefined) return { fault: `${difference}. ${NEXT}` };
  const starters = new Set(firstStartersOf(founding.value, own.value).map(({ name }) => name));
  const claims = validators.flatMap(({ member: { name }, claim }) =>
    claim && starters.has(validatorNameOf(own.value.party, name)) ? [[name, claim.uid]] : [],
  );
  return { firstClaims: Object.fromEntries(claims) };
}
