/** Publishes this party's entry while the network awaits its genesis (docs/adr/0094). */

import { partyEntryConfigMap, specVersionOf } from "../../../desired/party-entry.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { partyEntryOf } from "../../../observe/party-entry.ts";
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
  if (!entry.ok) throw new TerminalError(`the entry of this spec is invalid: ${entry.reason}`);
  const configMap = partyEntryConfigMap(context, entry.value, specVersionOf(view.facts.network));
  await applyOne(options, object, configMap);
}
