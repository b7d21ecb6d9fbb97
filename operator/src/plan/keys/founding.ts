/**
 * A network that founds its chain with other parties (docs/design/parties.md#founding).
 *
 * 1. Until `from` is set, it has keys, claims and Services, and no pod. Its spec can still change, and its entry follows.
 * 2. Once `from` is set, no party generates its first keys or its treasury, whether it founds or joins: no genesis or
 * admission names them, and a restore may bring the right ones.
 */

import { ANYONE } from "@timecoin/protocol/consortium/party-entry";
import { decodeAddress } from "@timecoin/protocol/crypto/address";
import { checkGenesisPlan } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import type { ConditionState } from "../../api/condition.ts";
import { nextStep } from "../../api/next-steps.ts";
import { coinsOf, genesisPlanOf } from "../../desired/keys/genesis-config-map.ts";
import { keysName } from "../../desired/names.ts";
import { type Facts, isValidator } from "../facts.ts";
import { importsKeys } from "./imported.ts";

type Network = Facts["network"];

export const awaitsGenesis = ({ spec: { chain } }: Network): boolean =>
  chain.genesis.awaited !== undefined && chain.genesis.from === undefined;

export const hasAcceptedGenesis = ({ spec: { chain } }: Network): boolean =>
  chain.genesis.awaited !== undefined && chain.genesis.from !== undefined;

/** The operator has no copy of the state that a founding inherits. */
export const HOW_TO_SEND =
  "run `timed state send` for each validator (docs/incidents/consortium.md#the-keys-are-lost)";

/** A party that has accepted a founding or an invitation. */
export const hasPartyGenesis = ({ spec: { chain, consortium } }: Network): boolean =>
  consortium !== undefined && chain.genesis.from !== undefined;

/** Why no entry can be made for this spec; undefined if one can. */
export function awaitedFault(network: Network): string | undefined {
  const { chain, consortium, validators } = network.spec;
  if (chain.genesis.awaited === undefined) return undefined;
  if ((consortium?.party ?? ANYONE) === ANYONE)
    return `spec.consortium.party must be set, and must not be "${ANYONE}"`;
  const { owner, allocations } = chain.genesis.awaited;
  const address =
    owner === undefined ? owner : decodeAddress(owner, addressNetworkOf(chain.profile));
  if (address?.ok === false) return `spec.chain.genesis.awaited.owner: ${address.reason}`;
  const plan = {
    ...genesisPlanOf(network),
    parameters: {},
    allocations: allocations.flatMap(coinsOf),
  };
  const checked = checkGenesisPlan(plan, validators.replicas);
  return checked.ok ? undefined : `spec.chain.genesis.awaited: ${checked.reason}`;
}

/** A check of Accepted. While it fails, nothing is created that would be in the way of a restore. */
export function foundingKeysPresent(facts: Facts): ConditionState | undefined {
  const { network, genesis, members } = facts;
  if (genesis.state !== "Missing" || !hasPartyGenesis(network) || importsKeys(network))
    return undefined;
  const keyless = members.find((each) => isValidator(each) && each.identity.state === "Missing");
  if (keyless === undefined) return undefined;
  const anew = hasAcceptedGenesis(network)
    ? "To found a new chain, remove spec.chain.genesis.from"
    : "To join as a newcomer, replace spec.chain.genesis.from with awaited: {}, and send the entry";
  const message = `Secret ${keysName(network.name, keyless.member)} is not there, and no key is generated for a genesis that exists. Restore it and the treasury, as docs/incidents/restore.md says. If validators.replicas has grown since the entry, undo that. ${anew}`;
  const nextSteps = [nextStep(network, "RestoreKeys"), nextStep(network, "CorrectSpec")];
  return { status: "False", reason: "KeyMissing", message, nextSteps };
}

export function awaitingGenesis({ name, namespace }: Network): ConditionState {
  const command = "kubectl timecoin consortium";
  const message = `send this party's entry to the assembler: ${command} entry ${name} -n ${namespace}. Then accept the result: ${command} accept ${name} founding.json -n ${namespace} --admitted-by vote`;
  return { status: "True", reason: "AwaitingGenesis", message };
}
