/**
 * A cache whose list request fails is stale, and nothing else would notice. So the reconcile repeats that request, and
 * reports its failure like that of any action. cordons.ts handles the Node cache, which is optional.
 */
import { NETWORK_LABEL } from "../../../desired/labels.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { NetworkView } from "../../../observe/observe.ts";
import { CHILD_KINDS } from "../../../observe/stores.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

export async function checkCaches(
  { http, reflectors, backoff }: ReconcileOptions,
  { key, facts: { network } }: NetworkView,
): Promise<void> {
  const labelSelector = `${NETWORK_LABEL}=${network.name}`;
  const kinds = [...CHILD_KINDS, "TimeCoinKeyReservation"] as const;
  for (const kind of kinds.filter((each) => reflectors[each].listFails)) {
    const scope = KINDS[kind].clusterScoped ? {} : { namespace: network.namespace };
    await backoff.run({ what: `list ${kind} of network ${key}`, intent: network.uid }, () =>
      http.list({ kind: KINDS[kind], ...scope, labelSelector }),
    );
  }
}
