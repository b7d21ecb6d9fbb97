/**
 * A cache whose list request fails is stale, and nothing else would notice. So the reconcile repeats that request, and
 * reports its failure like that of any action. cordons.ts handles the Node cache, which is optional.
 */
import { NETWORK_LABEL } from "../../../desired/labels.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { Gathered } from "../../../observe/observe.ts";
import { CHILD_KINDS } from "../../../observe/stores.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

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
