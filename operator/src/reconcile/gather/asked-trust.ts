/**
 * A node without blocks refuses its start where the genesis is old. The operator then vouches for a block in the
 * member's StatefulSet, and replaces the pod (docs/adr/0062). This reads whether a member asks for that.
 */
import { DAEMON_EXITS } from "@timecoin/node/exit-codes";
import { podName, workloadName } from "../../desired/names.ts";
import { VOUCH_FLAG } from "../../desired/pod-template.ts";
import type { KubeObject } from "../../kube/types.ts";
import { hasEndedWith, nodeContainerIn, objectIn } from "./read.ts";

export const lacksTrust = (pod: KubeObject): boolean =>
  hasEndedWith(pod, DAEMON_EXITS.untrusting.number);

/** Between the pod that has refused and the next one, the StatefulSet remembers it. */
export function asksForTrust(
  network: string,
  member: string,
  live: Readonly<Record<"pods" | "statefulSets", ReadonlyMap<string, KubeObject>>>,
): boolean {
  const pod = live.pods.get(podName(network, member));
  if (pod !== undefined && pod.metadata.deletionTimestamp === undefined) return lacksTrust(pod);
  const template = objectIn(live.statefulSets.get(workloadName(network, member))?.spec, "template");
  const args = nodeContainerIn(objectIn(template, "spec"))?.["args"];
  return Array.isArray(args) && args.includes(VOUCH_FLAG);
}
