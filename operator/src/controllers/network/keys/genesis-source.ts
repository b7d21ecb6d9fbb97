/**
 * Copies the genesis that `spec.chain.genesis.from` names into the network's own ConfigMap
 * (docs/design/parties.md#external-validators). The copy names first claims only if the genesis was awaited, and its
 * entries name them (docs/design/parties.md#founding).
 */

import { bondText, holdingsOf } from "@timecoin/protocol/consortium/difference";
import type { Genesis } from "@timecoin/protocol/genesis";
import { firstFaults } from "@timecoin/protocol/types/errors";
import type { GenesisFacts, GenesisValidatorFacts } from "../../../desired/context.ts";
import { genesisConfigMap } from "../../../desired/keys/genesis-config-map.ts";
import { firstRoster, formatRoster } from "../../../desired/membership/roster.ts";
import { namedGroupOf } from "../../../desired/names.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { isAlreadyExists } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { From } from "../../../observe/keys/genesis-source.ts";
import { readSource } from "../../../observe/keys/genesis-source.ts";
import { newestKeys } from "../../../observe/keys/genesis-validators.ts";
import { hasAcceptedGenesis } from "../../../plan/keys/founding.ts";
import type { NetworkView } from "../../shared/build.ts";
import { contextOf } from "../../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";

/** The validators of the network with their newest keys; undefined if a Secret has gone meanwhile. */
async function firstMembersOf(
  options: ReconcileOptions,
  view: NetworkView,
): Promise<GenesisFacts["firstMembers"]> {
  const entries: GenesisValidatorFacts[] = [];
  for (const member of await newestKeys(options, view.facts)) {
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
  const genesis = { ...source, firstMembers, rosterText };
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
    note: [
      `genesis ${source.hash} is taken from ConfigMap ${from.configMapRef.name}`,
      ...bondsOf(source.genesis, firstMembers),
    ].join("; "),
  });
  const late = firstMembers.map(({ name }) => name).filter((name) => !(name in source.firstClaims));
  if (!hasAcceptedGenesis(view.facts.network) || late.length === 0) return;
  options.events.record({
    regarding: object,
    type: "Warning",
    reason: "NoFirstStart",
    action: "CreateGenesis",
    note: `these validators may have signed before, so they sign only after the others have decided ten blocks: ${firstFaults(late).join(", ")}`,
  });
}

/** No proof covers the owner and the tier, so whoever wrote the genesis has chosen them. */
function bondsOf(genesis: Genesis, members: readonly GenesisValidatorFacts[]): readonly string[] {
  const { validators } = holdingsOf(genesis);
  const bonds = members.flatMap(({ name, publicKey }) =>
    validators
      .filter((each) => each.publicKey === publicKey)
      .map((each) => bondText({ ...each, name })),
  );
  return firstFaults(bonds);
}
