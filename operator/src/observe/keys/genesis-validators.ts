/** The network's validators as a genesis lists them, read from their Secrets. */

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Genesis, GenesisFile } from "@timecoin/protocol/genesis";
import { provenValidator, type ValidatorKey } from "@timecoin/sdk/validators/validator-key";
import { type Member, withNextKey } from "../../desired/names.ts";
import { type Facts, isValidator } from "../../plan/facts.ts";
import type { ObserveOptions } from "../observation.ts";
import { unlessSignerFails } from "../signers/signer-admin.ts";
import { type KeySources, signingKeysOf } from "./signing-keys.ts";

type Keys = Pick<ObserveOptions, "custody">;

/**
 * The validators of a new genesis with their newest keys, so that none returns to a key that an earlier network
 * retired. If an external chain does not know the newest key, followRotations goes back to the previous one.
 */
export async function newestKeys(
  { custody }: Keys,
  { network, members }: Facts,
): Promise<readonly Member[]> {
  const newest = async (member: Member): Promise<Member> => {
    const next = withNextKey(member);
    const known = await custody.identityOf(network, next, 0);
    return known.state === "Present" && known.deleting !== true ? await newest(next) : member;
  };
  return await Promise.all(members.filter(isValidator).map(({ member }) => newest(member)));
}

/**
 * The validators' entries with their proofs; undefined if a key is not there yet, or its signer fails.
 * @param proven has the proofs of the validator keys, so that no signer is asked. A key that it lacks gets an invalid one.
 */
export async function genesisValidators(
  options: KeySources,
  facts: Facts,
  members: readonly Member[],
  proven?: Genesis,
): Promise<GenesisFile["validators"] | undefined> {
  const entries: GenesisFile["validators"] = [];
  for (const member of members) {
    using keys = await signingKeysOf(options, facts, member);
    if (keys === undefined) return undefined;
    const validator = proven === undefined ? keys.validator : provenIn(proven, keys.validator);
    const entry = await unlessSignerFails(
      provenValidator(facts.network.spec.chain.id, member.name, { validator, node: keys.node }),
    );
    if (entry === undefined) return undefined;
    entries.push(entry);
  }
  return entries;
}

function provenIn({ validators }: Genesis, { publicKey }: ValidatorKey): ValidatorKey {
  const listed = validators.find((each) => equalBytes(each.publicKey, publicKey));
  return { publicKey, sign: () => listed?.possession ?? new Uint8Array(64) };
}
