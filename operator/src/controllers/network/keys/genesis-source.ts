/**
 * Copies the genesis that `spec.chain.genesis.from` names into the network's own ConfigMap (docs/adr/0053). The copy
 * names no first claims, so no validator initializes a new sign state.
 */
import { toHex } from "@timecoin/protocol/codec/hex";
import { genesisHashOf, parseGenesis } from "@timecoin/protocol/genesis";
import type { GenesisFacts, GenesisValidatorFacts } from "../../../desired/context.ts";
import { genesisConfigMap } from "../../../desired/genesis-config-map.ts";
import { keysName, namedGroupOf } from "../../../desired/names.ts";
import { firstRoster, formatRoster } from "../../../desired/roster.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { isAlreadyExists } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import { sha256Of, validatorsIn } from "../../../observe/genesis-reader.ts";
import { contextOf, type NetworkView } from "../../../observe/observe.ts";
import type { Facts } from "../../../plan/facts.ts";
import { nodeKeyFault } from "../../../plan/keys/imported.ts";
import { hasNeverStarted } from "../../../plan/validation/spec-checks.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { newestKeys } from "./rotated-keys.ts";

type Source = { readonly text: string; readonly hash: string } | { readonly fault: string };
type From = NonNullable<Facts["network"]["spec"]["chain"]["genesis"]["from"]>;

async function readSource({ http }: ReconcileOptions, facts: Facts, from: From): Promise<Source> {
  const { namespace, name: network, spec } = facts.network;
  const { name, key } = from.configMapRef;
  const text = (await readIfThere(http, { kind: KINDS.ConfigMap, namespace, name }))?.data?.[key];
  const file = `${key} of ConfigMap ${name}`;
  if (text === undefined)
    return {
      fault: `${file} is not there. Run: kubectl create configmap ${name} -n ${namespace} --from-file=${key}=FILE`,
    };
  // The actual hash is not reported, so that nobody copies it into the spec unverified.
  if (sha256Of(text) !== from.sha256)
    return {
      fault: `${file} has another SHA-256 than the spec says. Check both with whoever runs the chain`,
    };
  // The members get the copy without a byte order mark, which an older image refuses.
  const plain = text.replace(/^\uFEFF/, "");
  const parsed = parseGenesis(plain);
  if (!parsed.ok) return { fault: `${file} is not a valid genesis: ${parsed.reason}` };
  const { chainId, profile } = parsed.value;
  if (chainId !== spec.chain.id || profile !== spec.chain.profile)
    return {
      fault: `${file} has the id ${chainId} and the profile ${profile}. Write these into spec.chain`,
    };
  const validators = validatorsIn(parsed.value);
  for (const { member, identity } of facts.members) {
    const fault =
      identity.state === "Present" ? nodeKeyFault(validators, identity.identity) : undefined;
    if (fault !== undefined)
      return {
        fault: `Secret ${keysName(network, member)} ${fault}. Delete it, and import the right keys`,
      };
  }
  return { text: plain, hash: toHex(genesisHashOf(parsed.value)) };
}

/** Why a network without a genesis cannot use the one that its spec names; undefined if it can. */
export async function sourceFaultOf(
  options: ReconcileOptions,
  facts: Facts,
): Promise<string | undefined> {
  const { from } = facts.network.spec.chain.genesis;
  if (from === undefined || !hasNeverStarted(facts)) return undefined;
  const source = await readSource(options, facts, from);
  return "fault" in source ? source.fault : undefined;
}

/** The validators of the network with their newest keys; undefined if a Secret has gone meanwhile. */
async function firstMembersOf(
  options: ReconcileOptions,
  view: NetworkView,
): Promise<GenesisFacts["firstMembers"]> {
  const entries: GenesisValidatorFacts[] = [];
  for (const member of await newestKeys(options, view)) {
    const known = await options.custody.identityOf(view.facts.network, member, 0);
    if (known.state !== "Present") return undefined;
    const { publicKey = "", nodeID } = known.identity;
    const { name, keyNumber } = member;
    entries.push({ name, publicKey, nodeID, keyNumber, group: namedGroupOf(member) });
  }
  return entries;
}

export async function copyGenesis(
  options: ReconcileOptions,
  view: NetworkView,
  { from, object }: { readonly from: From; readonly object: NetworkObject },
): Promise<void> {
  const source = await readSource(options, view.facts, from);
  if ("fault" in source) throw new TerminalError(source.fault);
  const firstMembers = await firstMembersOf(options, view);
  if (firstMembers === undefined) return;
  const rosterText = formatRoster(firstRoster(firstMembers));
  const genesis = { ...source, firstClaims: {}, firstMembers, rosterText };
  try {
    await options.http.create(KINDS.ConfigMap, genesisConfigMap(contextOf(options, view), genesis));
  } catch (error) {
    if (isAlreadyExists(error)) return; // another leader was first
    throw error;
  }
  options.events.record({
    regarding: object,
    type: "Normal",
    reason: "GenesisCopied",
    action: "CreateGenesis",
    note: `genesis ${source.hash} is taken from ConfigMap ${from.configMapRef.name}`,
  });
}
