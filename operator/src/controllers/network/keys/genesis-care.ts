/**
 * Maintains an existing genesis. Its content never changes, but its labels, roster and owner (owners.ts) do. If it is
 * deleted while its chain's data exists, an operator that has seen it recreates it.
 */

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

/** Repairs the labels and the roster annotation. */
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
  const drift = driftOfGenesis(view, live, roster);
  if (drift.length === 0) return;
  const { namespace, name } = network;
  const metadata: JsonObject = {
    resourceVersion: live.metadata.resourceVersion,
    labels: withoutInstance(networkLabels(name)),
    annotations: {
      [GENESIS_HASH_ANNOTATION]: genesis.genesis.hash,
      ...(roster === undefined ? {} : { [ROSTER_ANNOTATION]: roster }),
    },
  };
  const ref = { kind: KINDS.ConfigMap, namespace, name: genesisName(name) };
  await options.http.mergePatch(ref, { metadata, immutable: true });
  options.pace.note(genesis.genesis.uid);
  reportRepair(options, object, { live, drift });
}

function driftOfGenesis(
  { facts: { network } }: NetworkView,
  live: KubeObject,
  roster: string | undefined,
): readonly Drift[] {
  const { labels = {}, annotations = {} } = live.metadata;
  const paths = [
    ...Object.entries(withoutInstance(networkLabels(network.name)))
      .filter(([name, value]) => labels[name] !== value)
      .map(([name]) => ["metadata", "labels", name]),
    ...(annotations[ROSTER_ANNOTATION] === roster
      ? []
      : [["metadata", "annotations", ROSTER_ANNOTATION]]),
    ...(live["immutable"] === true ? [] : [["immutable"]]),
  ];
  return paths.map((path) => driftAt(live, path));
}
