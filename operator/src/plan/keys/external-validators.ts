/**
 * External validators: those of the chain that are not members of this network. They count towards every quorum, and
 * the operator never acts on them (docs/design/parties.md#external-validators).
 */

import { fromHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { type GenesisFile, parseGenesis } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import type { ConditionState } from "../../api/condition.ts";
import { advice, nextStep } from "../../api/next-steps.ts";
import { durationMs } from "../../api/quantity.ts";
import { genesisPlanOf } from "../../desired/keys/genesis-config-map.ts";
import { genesisName } from "../../desired/names.ts";
import { type Facts, isValidator } from "../facts.ts";

/** Whether the spec says that others run validators of this chain. */
export function isShared({ spec }: Pick<Facts["network"], "spec">): boolean {
  const { from, create } = spec.chain.genesis;
  const hasExternals = (create.externalValidators ?? []).length > 0;
  return from !== undefined || hasExternals || spec.consortium !== undefined;
}

/** How many external validators vote. Taken from the genesis until the validator list has been read. */
export function othersOf({ chain, genesis, network }: Facts): number {
  if (chain !== undefined) return chain.others;
  if (!isShared(network)) return 0;
  if (genesis.state !== "Present")
    return network.spec.chain.genesis.create.externalValidators?.length ?? 0;
  const own = new Set(genesis.genesis.roster.validators.map(({ publicKey }) => publicKey));
  return genesis.genesis.validators.filter(({ publicKey }) => !own.has(publicKey)).length;
}

export function emptyBlockMsOf({ genesis, network }: Facts): number {
  const ofGenesis = genesis.state === "Present" ? genesis.genesis.emptyBlockIntervalMs : undefined;
  return ofGenesis ?? durationMs(network.spec.chain.genesis.create.emptyBlockInterval);
}

/**
 * The external validators' entries in a new genesis. Without an `owner`, the bond belongs to the address that gets the
 * rewards. Only Bronze validators of a Devnet then have no bond.
 */
export function externalsOf({ spec }: Pick<Facts["network"], "spec">): GenesisFile["validators"] {
  const { profile, genesis } = spec.chain;
  return (genesis.create.externalValidators ?? []).map((entry) => {
    const { owner, publicKey, tier = "Bronze" } = entry;
    if (owner !== undefined || (profile === "Devnet" && tier === "Bronze")) return entry;
    return { ...entry, owner: addressOf(fromHex(publicKey, 32), addressNetworkOf(profile)) };
  });
}

/** Why no genesis can be made with the external validators of the spec; undefined if one can. */
export function externalsFault({ network, members }: Facts): string | undefined {
  const validators = externalsOf(network);
  if (validators.length === 0) return undefined;
  for (const { member, identity } of members.filter(isValidator)) {
    const ownKey = identity.state === "Present" ? identity.identity.publicKey : undefined;
    const twin = validators.find((each) => each.name === member.name || each.publicKey === ownKey);
    if (twin !== undefined)
      return `externalValidators: ${twin.name} has the name or the key of member ${member.name}`;
  }
  const { chain, restore } = network.spec;
  const ownerless = chain.genesis.create.externalValidators?.find(({ owner }) => !owner);
  // A restore takes the genesis of its backup.
  if (ownerless !== undefined && chain.profile === "Mainnet" && restore === undefined)
    return `externalValidators: ${ownerless.name} needs an owner on a Mainnet, or its bond and rewards go to the key on its node. Ask for the output of time-cli genesis member --owner ADDRESS`;
  const parsed = parseGenesis({ ...genesisPlanOf(network), validators });
  return parsed.ok ? undefined : parsed.reason.replaceAll("validators[", "externalValidators[");
}

/** A check of Accepted: an imported genesis does not say which validators are members, so its ConfigMap must. */
export function membersKnown({ genesis, network }: Facts): ConditionState | undefined {
  if (genesis.state !== "Present" || genesis.genesis.roster.validators.length > 0) return undefined;
  const object = genesisName(network.name);
  const cause = `ConfigMap ${object} does not say which validators are members here`;
  const step = nextStep(network, "RejoinChain", { object });
  return { status: "False", reason: "GenesisMismatch", ...advice(cause, step) };
}
