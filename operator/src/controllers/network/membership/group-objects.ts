/**
 * Keeps the TimeCoinGroup of each group of full nodes (docs/design/rollouts.md#groups). It is patched and never
 * applied: the number may be someone else's, and each patch is guarded by the version that it was read from.
 */

import { GROUP_KIND } from "../../../api/group.ts";
import { API_VERSION, ownerOf } from "../../../api/network.ts";
import { MEMBER_LABEL, NETWORK_LABEL, networkLabels } from "../../../desired/labels.ts";
import { groupName } from "../../../desired/names.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { refuseUnowned } from "../../../observe/by-name.ts";
import { scaleOf } from "../../../observe/membership/found-members.ts";
import type { Facts } from "../../../plan/facts.ts";
import { sameJson } from "../../../status/worth-writing.ts";
import { applyStatus } from "../../shared/apply-status.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

const KIND = KINDS.TimeCoinGroup;
const TYPE = { apiVersion: API_VERSION, kind: GROUP_KIND };

export async function keepGroupObjects(
  { http, actionLog }: ReconcileOptions,
  { key, facts, live }: NetworkView,
): Promise<void> {
  const { network } = facts;
  const own = { labels: networkLabels(network.name), ownerReferences: [ownerOf(network)] };
  for (const { name: group, replicas: fixedReplicas } of network.spec.fullNodes) {
    const place = { name: groupName(network.name, group), namespace: network.namespace };
    const manifest = { ...TYPE, metadata: { ...place, ...own } };
    const object = live.groups.get(place.name) ?? (await refuseUnowned(http, manifest));
    const groups = new Map(object === undefined ? [] : [[place.name, object]]);
    const replicas = fixedReplicas ?? scaleOf(network, group, { ...live, groups });
    const spec = { replicas, fixedReplicas };
    const did = (what: string, reason: string) =>
      actionLog.did(what, { network: key, object: `${GROUP_KIND} ${place.name}`, reason });
    if (object === undefined) {
      await http.create(KIND, { ...manifest, spec });
      did("made an object", "it was missing");
    } else if (!sameJson(object.spec, spec) || !hasMetadata(object, own)) {
      const metadata = { ...own, resourceVersion: object.metadata.resourceVersion };
      const patch = { metadata, spec: { replicas, fixedReplicas: fixedReplicas ?? null } };
      await http.mergePatch({ kind: KIND, ...place }, patch);
      did("patched an object", "it did not fit the network");
    }
    const status = statusOf(facts, group);
    if (!sameJson(object?.status, status))
      await applyStatus(http, KIND, { ...TYPE, metadata: place, status });
  }
}

function hasMetadata({ metadata }: KubeObject, own: KubeObject["metadata"]): boolean {
  const { labels = {}, ownerReferences } = metadata;
  return (
    sameJson(labels, { ...labels, ...own.labels }) && sameJson(ownerReferences, own.ownerReferences)
  );
}

/** The selector names the members: a new label on their pods would restart them. */
function statusOf({ network, members }: Facts, group: string) {
  const own = members.filter(({ member }) => member.group === group);
  const names = own.map(({ member }) => member.name).join();
  return {
    replicas: own.filter(({ pod }) => pod !== undefined).length,
    readyReplicas: own.filter(({ pod }) => pod?.ready === true).length,
    selector: `${NETWORK_LABEL}=${network.name},${MEMBER_LABEL} in (${names})`,
  };
}
