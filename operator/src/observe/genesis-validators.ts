/** The network's validators as a genesis lists them, read from their Secrets. */

import { type GenesisFile, genesisValidatorOf } from "@timecoin/protocol/genesis";
import { type Member, withNextKey } from "../desired/names.ts";
import { type Facts, isValidator } from "../plan/facts.ts";
import { wipe } from "./key-custody.ts";
import type { ObserveOptions } from "./observation.ts";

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

/** The validators' entries with their proofs; undefined if a key is not there yet. */
export async function genesisValidators(
  { custody }: Keys,
  { network }: Facts,
  members: readonly Member[],
): Promise<GenesisFile["validators"] | undefined> {
  const entries: GenesisFile["validators"] = [];
  for (const member of members) {
    const seeds = await custody.seedsOf(network, member);
    if (seeds?.validatorSeed === undefined) return undefined;
    const { validatorSeed, nodeSeed } = seeds;
    const chainId = network.spec.chain.id;
    entries.push(genesisValidatorOf(chainId, member.name, { validatorSeed, nodeSeed }));
    wipe(seeds);
  }
  return entries;
}
