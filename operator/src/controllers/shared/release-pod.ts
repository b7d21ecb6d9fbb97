/** Lets a pod run that is bound to its UID (desired/task/bound-pod.ts). */

import { releaseOf } from "../../desired/task/bound-pod.ts";
import { KINDS } from "../../kube/kinds.ts";
import { listIn } from "../../observe/object-facts.ts";
import type { NetworkView } from "./build.ts";
import type { ReconcileOptions } from "./options.ts";

export async function releasePod(
  { http }: ReconcileOptions,
  { facts: { network }, live }: NetworkView,
  { name, uid }: { readonly name: string; readonly uid: string },
): Promise<void> {
  const gates = listIn(live.pods.get(name)?.spec, "schedulingGates");
  const ref = { kind: KINDS.Pod, namespace: network.namespace, name };
  await http.mergePatch(ref, releaseOf(uid, gates));
}
