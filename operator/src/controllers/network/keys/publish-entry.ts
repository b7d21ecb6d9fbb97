/**
 * Publishes this party's entry: while the network awaits its genesis, and on a running chain for the admission of later
 * validators (docs/design/parties.md#founding).
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import { jsonOf, validatorNameOf } from "@timecoin/protocol/consortium/party-entry";
import { z } from "zod";
import {
  PARTY_KEY,
  partyEntryConfigMap,
  specVersionOf,
} from "../../../desired/consortium/party-entry.ts";
import type { GenesisTreasury } from "../../../desired/keys/genesis-config-map.ts";
import { ENTRY_OF_ANNOTATION } from "../../../desired/labels.ts";
import { partyEntryName } from "../../../desired/names.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { partyEntryOf } from "../../../observe/consortium/party-entry.ts";
import { readTreasury } from "../../../observe/keys/treasury-key.ts";
import { isValidator } from "../../../plan/facts.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { treasuryOfGenesis } from "../../shared/treasury.ts";
import { applyOne } from "../apply.ts";

export async function publishEntry(
  options: ReconcileOptions,
  view: NetworkView,
  object: NetworkObject,
): Promise<void> {
  const context = contextOf(options, view);
  const entry = await partyEntryOf(options, view.facts, await treasuryOfGenesis(options, context));
  if (entry === undefined) return;
  if (!entry.ok) throw new TerminalError(`the entry of this spec is invalid: ${entry.reason}`);
  const configMap = partyEntryConfigMap(context, entry.value, specVersionOf(view.facts.network));
  await applyOne(options, object, configMap);
}

const NamesSchema = z.object({ validators: z.array(z.object({ name: z.string() })) });

/** Whether the published entry follows from this spec, and has exactly the current validators. */
function isCurrent({ facts: { network, members }, live }: NetworkView, party: string): boolean {
  const { metadata, data } = live.configMaps.get(partyEntryName(network.name)) ?? {};
  if (metadata?.annotations?.[ENTRY_OF_ANNOTATION] !== specVersionOf(network)) return false;
  const value = jsonOf(data?.[PARTY_KEY] ?? "", "PARTY_INVALID");
  const { validators = [] } = NamesSchema.safeParse(value.ok && value.value).data ?? {};
  const names = members
    .filter(isValidator)
    .map(({ member }) => validatorNameOf(party, member.name));
  return validators.map(({ name }) => name).join() === names.join();
}

/** Nothing depends on this entry, so a missing key only leaves it outdated. The conditions report that key. */
export async function renewEntry(
  options: ReconcileOptions,
  view: NetworkView,
  object: NetworkObject,
): Promise<void> {
  const { network, genesis, members } = view.facts;
  const party = network.spec.consortium?.party;
  if (party === undefined || genesis.state !== "Present" || isCurrent(view, party)) return;
  if (members.some(({ identity }) => identity.state !== "Present")) return;
  const found = await readTreasury(options, view.facts);
  if (!found.ok) return;
  found.key.seed.fill(0);
  const treasury: GenesisTreasury = {
    address: found.address,
    publicKey: toHex(found.key.publicKey),
  };
  const entry = await partyEntryOf(options, view.facts, treasury);
  if (entry?.ok !== true) return;
  const context = contextOf(options, view);
  await applyOne(
    options,
    object,
    partyEntryConfigMap(context, entry.value, specVersionOf(network)),
  );
}
