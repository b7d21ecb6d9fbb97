/** Stops a member without a key. Its StatefulSet cannot be built, so only the number of replicas is patched. */

import { workloadName } from "../../desired/names.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { NetworkView } from "./build.ts";
import { wouldLoseClaim } from "./guards.ts";
import type { ReconcileOptions } from "./options.ts";

export async function stopKeyless(
  { options, view }: { readonly options: ReconcileOptions; readonly view: NetworkView },
  member: string,
): Promise<string | undefined> {
  if (await wouldLoseClaim(options, view, member)) return undefined;
  const { name: network, namespace } = view.facts.network;
  const ref = { kind: KINDS.StatefulSet, namespace, name: workloadName(network, member) };
  await options.http.mergePatch(ref, { spec: { replicas: 0 } });
  return `stopped ${member}, whose key is lost`;
}
