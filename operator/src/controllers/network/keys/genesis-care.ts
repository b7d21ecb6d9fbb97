/**
 * Maintains an existing genesis. Its content never changes, but its labels, roster, revoked recipients and owner
 * (owners.ts) do. If it is deleted while its chain's data exists, an operator that has seen it recreates it.
 */

import { REVOKED_ANNOTATION } from "../../../api/stored-keys.ts";
import { genesisConfigMap } from "../../../desired/keys/genesis-config-map.ts";
import { withoutInstance } from "../../../desired/keys/prune-protection.ts";
import {
  GENESIS_HASH_ANNOTATION,
  networkLabels,
  ROSTER_ANNOTATION,
} from "../../../desired/labels.ts";
import { genesisName } from "../../../desired/names.ts";
import { isAlreadyExists } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { JsonObject, KubeObject } from "../../../kube/types.ts";
import { type Drift, driftAt } from "../../../observe/drift/drift.ts";
import { revocationsOf } from "../../../plan/backup/revoked-recipients.ts";
import type { NetworkView } from "../../shared/build.ts";
import { contextOf } from "../../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { reportRepair } from "../apply.ts";

export async function restoreGenesis(
  options: ReconcileOptions,
  view: NetworkView,
  object: NetworkObject,
): Promise<void> {
  const known = options.genesisReader.lastOf(view.facts.network);
  if (known === undefined) return;
  try {
    const configMap = genesisConfigMap(contextOf(options, view), known);
    await options.http.create(KINDS.ConfigMap, configMap);
  } catch (error) {
    if (isAlreadyExists(error)) return; // the user was first
    throw error;
  }
  options.events.record({
    regarding: object,
    type: "Warning",
    reason: "GenesisRestored",
    action: "RestoreGenesis",
    note: `ConfigMap ${genesisName(view.facts.network.name)} was deleted while its chain exists: it is restored unchanged, genesis ${known.hash}`,
  });
}

/** Repairs the labels, the roster and the revoked recipients. */
export async function keepGenesisMetadata(
  options: ReconcileOptions,
  view: NetworkView,
  object: NetworkObject,
): Promise<void> {
  const { genesis, network } = view.facts;
  if (genesis.state !== "Present" || genesis.deleting === true) return;
  const live = view.genesisObject;
  const roster = options.genesisReader.lastOf(network)?.rosterText;
  if (live === undefined || !options.pace.isDue(genesis.genesis.uid)) return;
  const annotations = {
    ...(roster === undefined ? {} : { [ROSTER_ANNOTATION]: roster }),
    ...inheritedRevocations(view, live),
  };
  const drift = driftOfGenesis(view, live, { [ROSTER_ANNOTATION]: undefined, ...annotations });
  if (drift.length === 0) return;
  const { namespace, name } = network;
  const metadata: JsonObject = {
    resourceVersion: live.metadata.resourceVersion,
    labels: withoutInstance(networkLabels(name)),
    annotations: { [GENESIS_HASH_ANNOTATION]: genesis.genesis.hash, ...annotations },
  };
  const ref = { kind: KINDS.ConfigMap, namespace, name: genesisName(name) };
  await options.http.mergePatch(ref, { metadata, immutable: true });
  options.pace.note(genesis.genesis.uid);
  reportRepair(options, object, { live, drift });
}

/** The annotation, if the ConfigMap lacks a recipient that its predecessor listed. */
function inheritedRevocations({ facts }: NetworkView, live: KubeObject): Record<string, string> {
  const revoked = revocationsOf(facts);
  if (revoked === undefined || revoked.genesisUID === live.metadata.uid) return {};
  return { [REVOKED_ANNOTATION]: revoked.recipients.join(",") };
}

function driftOfGenesis(
  { facts: { network } }: NetworkView,
  live: KubeObject,
  wanted: Readonly<Record<string, string | undefined>>,
): readonly Drift[] {
  const { labels = {}, annotations = {} } = live.metadata;
  const paths = [
    ...Object.entries(withoutInstance(networkLabels(network.name)))
      .filter(([name, value]) => labels[name] !== value)
      .map(([name]) => ["metadata", "labels", name]),
    ...Object.entries(wanted)
      .filter(([name, value]) => annotations[name] !== value)
      .map(([name]) => ["metadata", "annotations", name]),
    ...(live["immutable"] === true ? [] : [["immutable"]]),
  ];
  return paths.map((path) => driftAt(live, path));
}
