// Entries of parties with fixed keys.

import { toHex } from "../src/codec/hex.ts";
import { type PartyEntry, parsePartyEntry } from "../src/consortium/party-entry.ts";
import { addressOf } from "../src/crypto/address.ts";
import { sha256 } from "../src/crypto/hash.ts";
import { nodeIdOf, publicKeyOf } from "../src/crypto/pure-keys.ts";
import { genesisValidatorOf } from "../src/genesis.ts";
import { orThrow } from "../src/types/errors.ts";
import { STORED_FORMATS } from "../src/types/stored-formats.ts";

export const seedOf = (name: string): Uint8Array => sha256(new TextEncoder().encode(name));

/** A party with one validator, on a Testnet. */
export function partyEntry(party: string, chainId = "joint-1"): PartyEntry {
  const seeds = { validatorSeed: seedOf(`${party} votes`), nodeSeed: seedOf(`${party} links`) };
  const treasury = publicKeyOf(seedOf(`${party} pays`));
  const owner = addressOf(treasury, "testnet");
  const keys = genesisValidatorOf(chainId, `val-0.${party}`, seeds);
  const entry = {
    type: STORED_FORMATS.party,
    party,
    chainId,
    profile: "Testnet",
    validators: [{ ...keys, owner, tier: "Bronze", claim: `claim-of-${party}` }],
    allocations: [{ address: owner, amount: "500" }],
    admissionKey: toHex(treasury),
    peers: [`${nodeIdOf(publicKeyOf(seeds.nodeSeed))}@${party}.example:24100`],
  };
  return orThrow(parsePartyEntry(entry, () => true));
}
