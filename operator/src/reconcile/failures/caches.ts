/**
 * A cache whose list fails shows the past, and nothing else in a reconcile would notice. So the reconcile asks for that
 * list itself, and its failure is reported like that of any action. A network can do without the cache of nodes, and
 * drain/cordons.ts tells of that one.
 */
import { NETWORK_LABEL } from "../../desired/labels.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { Gathered } from "../gather/gather.ts";
import type { ReconcileOptions } from "../options.ts";
import { CHILD_KINDS } from "../stores.ts";

export async function checkCaches(
  { http, reflectors, attempts }: ReconcileOptions,
  { key, facts: { network } }: Gathered,
): Promise<void> {
  const labelSelector = `${NETWORK_LABEL}=${network.name}`;
  const kinds = [...CHILD_KINDS, "TimeCoinKeyReservation"] as const;
  for (const kind of kinds.filter((each) => reflectors[each].listFails)) {
    const scope = KINDS[kind].clusterScoped ? {} : { namespace: network.namespace };
    await attempts.run({ what: `list ${kind} of network ${key}`, intent: network.uid }, () =>
      http.list({ kind: KINDS[kind], ...scope, labelSelector }),
    );
  }
}
