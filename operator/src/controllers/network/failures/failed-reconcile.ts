/**
 * The condition message for a failed reconcile. action-backoff.ts covers single actions; this covers the rest: reads,
 * and bugs of the operator.
 */

import { reasonOf } from "@timecoin/protocol/types/errors";
import type { TimeCoinNetwork } from "../../../api/network.ts";
import { NETWORK_LABEL } from "../../../desired/labels.ts";
import { isConflict, KubeError } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { describeRefusal, isRefusal } from "../../../kube/refusal.ts";
import { CHILD_KINDS } from "../../../observe/stores.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

/** Undefined while the failure may still be transient. */
export async function describeFailedReconcile(
  { http, streaks }: ReconcileOptions,
  network: TimeCoinNetwork,
  error: unknown,
): Promise<string | undefined> {
  if (isRefusal(error)) return describeRefusal(error);
  if (isConflict(error)) return previousRefusal(network);
  const { name, namespace, uid } = network;
  // An outage of the whole API server cannot be reported while it lasts, and is irrelevant afterwards.
  const ref = { kind: KINDS.TimeCoinNetwork, namespace, name };
  const [response] = await Promise.allSettled([http.get(ref, { attempts: 1 })]);
  if (response.status === "fulfilled") streaks.failed(uid);
  else streaks.end(uid);
  if (!streaks.lasts(uid)) return previousRefusal(network);
  return error instanceof KubeError ? describeRefusal(error) : reasonOf(error);
}

/** A reconcile that ended early has not shown that a refusal is over. */
function previousRefusal({ status, generation }: TimeCoinNetwork): string | undefined {
  const reported = status.conditions?.find(({ type }) => type === "Accepted");
  const isReported = reported?.reason === "Refused" && reported.observedGeneration === generation;
  return isReported ? reported.message : undefined;
}

/**
 * A cache whose list request fails is stale, and nothing else would notice. So the reconcile repeats that request, and
 * reports its failure like that of any action. cordons.ts handles the Node cache, which is optional.
 */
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
