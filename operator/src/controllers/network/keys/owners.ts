/**
 * Claims and the genesis are deleted with the network if it owns them. So their owner references follow
 * `storage.deletionPolicy` before any other action, even during a pause. This is a separate patch, because an apply may
 * be refused for another field.
 */

import { ownerOf } from "../../../api/network.ts";
import { claimName } from "../../../desired/names.ts";
import { eachLimited } from "../../../kube/each-limited.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { KubeObject, ResourceKind } from "../../../kube/types.ts";
import { isApplied } from "../../../observe/drift/drift.ts";
import { mayHaveForeignClaims } from "../../../plan/keys/custody.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

const PARALLEL_WRITES = 8;

interface Subject {
  readonly kind: ResourceKind;
  readonly object: KubeObject;
  /** Only an object in use gets an owner. A claim that was retained when its member left is not in use. */
  readonly isInUse: boolean;
}

export async function keepOwners(
  { http, backoff, actionLog }: ReconcileOptions,
  view: NetworkView,
): Promise<void> {
  const { network } = view.facts;
  const { namespace } = network;
  const policy = network.spec.template.storage.deletionPolicy;
  await eachLimited(subjectsOf(view), PARALLEL_WRITES, async ({ kind, object, isInUse }) => {
    const { name = "", resourceVersion, deletionTimestamp, ownerReferences = [] } = object.metadata;
    const others = ownerReferences.filter(({ uid }) => uid !== network.uid);
    const isOwned = others.length < ownerReferences.length;
    if (deletionTimestamp !== undefined || isOwned === (policy === "Delete")) return;
    if (!isOwned && (!isInUse || others.some(({ controller }) => controller === true))) return;
    const owners = isOwned ? others : [...others, ownerOf(network)];
    const metadata = { resourceVersion, ownerReferences: owners.length === 0 ? null : owners };
    const action = { what: `set the owner of ${kind.kind} ${namespace}/${name}`, intent: policy };
    await backoff.run(action, () => http.mergePatch({ kind, namespace, name }, { metadata }));
    const reason = `the deletion policy is ${policy}`;
    actionLog.did("set the owner", { network: view.key, object: `${kind.kind} ${name}`, reason });
  });
}

function subjectsOf({ facts, live, genesisObject }: NetworkView): readonly Subject[] {
  const used = new Set(
    facts.members.map(({ member }) => claimName(facts.network.name, member.name)),
  );
  const claims = [...live.claims].map(([name, object]) => ({
    kind: KINDS.PersistentVolumeClaim,
    object,
    isInUse: used.has(name) && isApplied(object) && !mayHaveForeignClaims(facts),
  }));
  if (genesisObject === undefined) return claims;
  const isInUse = facts.genesis.state === "Present";
  return [...claims, { kind: KINDS.ConfigMap, object: genesisObject, isInUse }];
}
