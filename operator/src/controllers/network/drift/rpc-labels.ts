/**
 * Gives running pods the label of spec.expose.rpc.groups, or removes it. The Service's selector changes at once, and
 * would select no pod until the rollout has replaced one.
 */

import { rpcLabels, SERVES_RPC_LABEL } from "../../../desired/access/rpc-servers.ts";
import { podName } from "../../../desired/names.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

export async function keepRpcLabels(
  { http, actionLog }: ReconcileOptions,
  { key, facts, live }: NetworkView,
): Promise<void> {
  const { name: network, namespace, spec } = facts.network;
  for (const { member } of facts.members) {
    const name = podName(network, member.name);
    const pod = live.pods.get(name)?.metadata;
    const wanted = rpcLabels(spec, member)[SERVES_RPC_LABEL];
    if (pod === undefined || pod.deletionTimestamp !== undefined) continue;
    if (pod.labels?.[SERVES_RPC_LABEL] === wanted) continue;
    const metadata = { uid: pod.uid, labels: { [SERVES_RPC_LABEL]: wanted ?? null } };
    await http.mergePatch({ kind: KINDS.Pod, namespace, name }, { metadata });
    const reason = wanted === undefined ? "it no longer serves RPC" : "it serves RPC";
    actionLog.did("labelled a pod", { network: key, member: member.name, reason });
  }
}
