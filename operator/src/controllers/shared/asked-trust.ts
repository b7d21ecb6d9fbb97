/**
 * A node without blocks refuses to start if the genesis is old. The operator then vouches for a block in the member's
 * StatefulSet, and replaces the pod (docs/adr/0062).
 */
import { DAEMON_EXITS } from "@timecoin/sdk/node/daemon-exit-codes";
import { TEMPLATE_ANNOTATION } from "../../desired/labels.ts";
import { podName, workloadName } from "../../desired/names.ts";
import { VOUCH_FLAG } from "../../desired/pod-template.ts";
import type { KubeObject } from "../../kube/types.ts";
import { hasEditedImage } from "../../observe/drift.ts";
import {
  hasEndedWith,
  nodeContainerIn,
  objectIn,
  podFactsOf,
  textIn,
} from "../../observe/object-facts.ts";

type Live = Readonly<Record<"pods" | "statefulSets", ReadonlyMap<string, KubeObject>>>;

export const lacksTrust = (pod: KubeObject): boolean =>
  hasEndedWith(pod, DAEMON_EXITS.untrusting.number);

/**
 * The member's workload, with a vouched block only if a pod of this same template needed one. Another template may have
 * an older image that does not know the flags.
 */
export function vouchedIfAsked<T extends { readonly templateHash: string }>(
  network: string,
  member: string,
  live: Live,
  build: (asksForTrust: boolean) => T,
): T {
  const plain = build(false);
  return askingTemplate(network, member, live) === plain.templateHash ? build(true) : plain;
}

/** The hash of the template whose pod needed a trusted block. Between two pods, the StatefulSet records it. */
function askingTemplate(network: string, member: string, live: Live): string | undefined {
  const pod = live.pods.get(podName(network, member));
  if (pod !== undefined && pod.metadata.deletionTimestamp === undefined)
    return lacksTrust(pod) && !hasEditedImage(pod) ? podFactsOf(pod).templateHash : undefined;
  const template = objectIn(live.statefulSets.get(workloadName(network, member))?.spec, "template");
  const args = nodeContainerIn(objectIn(template, "spec"))?.["args"];
  if (!Array.isArray(args) || !args.includes(VOUCH_FLAG)) return undefined;
  return textIn(objectIn(objectIn(template, "metadata"), "annotations"), TEMPLATE_ANNOTATION);
}
