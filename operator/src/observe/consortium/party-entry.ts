/** This party's entry, as it follows from the spec, the keys and the claims (docs/design/parties.md#founding). */

import {
  type PartyEntry,
  parsePartyEntry,
  treasuryFunding,
  validatorNameOf,
} from "@timecoin/protocol/consortium/party-entry";
import type { Genesis } from "@timecoin/protocol/genesis";
import type { Result } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import { tierOfGroup } from "../../api/group-spec.ts";
import { coinsOf, type GenesisTreasury } from "../../desired/keys/genesis-config-map.ts";
import { outsideAddressOf, peerEntryOf } from "../../desired/peers/outside-address.ts";
import type { Facts } from "../../plan/facts.ts";
import { genesisValidators, newestKeys } from "../keys/genesis-validators.ts";
import type { KeySources } from "../keys/signing-keys.ts";

/** Undefined while a key cannot be used. With `proven`, the entry serves only for a comparison with that genesis. */
export async function partyEntryOf(
  options: KeySources,
  facts: Facts,
  treasury: GenesisTreasury,
  proven?: Genesis,
): Promise<Result<PartyEntry> | undefined> {
  const { spec } = facts.network;
  const { id: chainId, profile, genesis } = spec.chain;
  const { owner = treasury.address, allocations = [] } = genesis.awaited ?? {};
  const party = spec.consortium?.party ?? "";
  const keys = await genesisValidators(options, facts, await newestKeys(options, facts), proven);
  if (keys === undefined) return undefined;
  const validators = keys.map((each) => {
    const subject = facts.members.find(({ member }) => member.name === each.name);
    const tier = tierOfGroup(spec.validators, subject?.member.group ?? "");
    const name = validatorNameOf(party, each.name);
    return { ...each, name, owner, tier, claim: subject?.claim?.uid };
  });
  const entry = {
    type: STORED_FORMATS.party,
    party,
    chainId,
    profile,
    validators,
    allocations: [...allocations.flatMap(coinsOf), ...treasuryFunding(profile, treasury.address)],
    admissionKey: treasury.publicKey,
    peers: peersOf(facts),
  };
  // The proofs were made just now.
  return parsePartyEntry(entry, () => true);
}

const peersOf = ({ network: { spec }, members }: Facts): readonly string[] =>
  members.flatMap(({ member, identity }) =>
    identity.state === "Present" && outsideAddressOf(spec, member) !== undefined
      ? [peerEntryOf(spec, member, identity.identity.nodeID)]
      : [],
  );
