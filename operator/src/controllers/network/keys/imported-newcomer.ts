/**
 * Prepares a validator with an imported key for joining a running network (docs/design/custody.md#imported-keys). Its
 * key may already vote, so its claim is created first: a voting member without a claim would count as having lost it.
 */

import { nextStep } from "../../../api/next-steps.ts";
import type { GenesisFacts, Identity } from "../../../desired/context.ts";
import { memberManifests } from "../../../desired/desired.ts";
import { keysName, type Member } from "../../../desired/names.ts";
import { howToImport, importsKeys, nodeKeyFault } from "../../../plan/keys/imported.ts";
import { chainStateOf } from "../../../plan/membership/members.ts";
import type { NetworkView } from "../../shared/build.ts";
import { contextOf } from "../../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { ScaleRefusal } from "../../shared/scale-refusal.ts";
import { applyOne } from "../apply.ts";

interface Newcomer {
  readonly member: Member;
  readonly genesis: GenesisFacts;
  readonly object: NetworkObject;
}

/** @throws ScaleRefusal if the key is missing or unusable. */
export async function prepareImported(
  options: ReconcileOptions,
  view: NetworkView,
  { member, genesis, object }: Newcomer,
): Promise<void> {
  const { network } = view.facts;
  const known = await options.custody.identityOf(network, member, 0);
  if (known.state === "Missing" || known.state === "Unknown")
    throw new ScaleRefusal("KeyMissing", howToImport(network, member.name));
  const fault =
    known.state === "Damaged" ? known.reason : faultOf(options, view, genesis, known.identity);
  if (fault !== undefined) {
    const next = importsKeys(network) ? "import another key" : "the operator creates a new one";
    const object = keysName(network.name, member);
    const message = `Secret ${object} ${fault}. Delete it, and ${next}`;
    throw new ScaleRefusal("KeyUnusable", message, [nextStep(network, "DeleteSecret", { object })]);
  }
  const { claim } = memberManifests(contextOf(options, view), member, "");
  await applyOne(options, object, claim);
}

function faultOf(
  { collector }: ReconcileOptions,
  { key, facts }: NetworkView,
  genesis: GenesisFacts,
  identity: Identity,
): string | undefined {
  const { publicKey = "", nodeID, keyHash } = identity;
  const twin = genesis.roster.validators.find(
    (each) => each.publicKey === publicKey || each.nodeID === nodeID,
  );
  if (twin !== undefined) return `has a key of ${twin.name}`;
  // Under Generate such a member is removed again, and the next number gets a new key.
  const list = importsKeys(facts.network) ? collector.listOf(key) : undefined;
  const chainState = list && chainStateOf(list, publicKey, genesis);
  if (chainState === "Left" || chainState === "Leaving" || chainState === "Ejected")
    return `has key ${keyHash}, which has left the chain or was ejected, and never votes again`;
  return nodeKeyFault(genesis.validators, identity);
}
