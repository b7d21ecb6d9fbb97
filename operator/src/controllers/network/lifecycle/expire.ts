/**
 * Deletes a network whose ttl has expired. The resourceVersion is a precondition, so a ttl that was just raised wins.
 */

import { isNotFound } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { isVoter } from "../../../plan/facts.ts";
import type { NetworkView } from "../../shared/build.ts";
import { wouldComeBack } from "../../shared/guards.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";

export async function expire(
  { http, events, backoff }: ReconcileOptions,
  { key, facts }: NetworkView,
  object: NetworkObject,
): Promise<void> {
  const { name, namespace, uid, resourceVersion, spec } = facts.network;
  const ref = { kind: KINDS.TimeCoinNetwork, namespace, name };
  try {
    await backoff.run({ what: `delete network ${key}`, intent: uid }, () =>
      http.delete(ref, { uid, resourceVersion, propagation: "Background" }),
    );
  } catch (error) {
    if (isNotFound(error)) return;
    throw error;
  }
  const note = `deleted the network: its ttl of ${spec.ttl} is over`;
  events.record({ regarding: object, type: "Normal", reason: "Expired", action: "Delete", note });
}

/** Whether no validator's pod has the last copy of something, by fresh reads. */
export async function losesNothing(options: ReconcileOptions, view: NetworkView): Promise<boolean> {
  for (const { member, pod } of view.facts.members.filter(isVoter)) {
    if (pod !== undefined && !(await wouldComeBack(options, view, member.name))) return false;
  }
  return true;
}
