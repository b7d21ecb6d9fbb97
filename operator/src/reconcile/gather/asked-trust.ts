/**
 * A node without blocks refuses its start where the genesis is old. The operator then vouches for a block in the
 * member's StatefulSet, and replaces the pod (docs/adr/0062). This reads whether a member asks for that.
 */
import { DAEMON_EXITS } from "@timecoin/node/exit-codes";
import { TEMPLATE_ANNOTATION } from "../../desired/labels.ts";
import { podName, workloadName } from "../../desired/names.ts";
import { VOUCH_FLAG } from "../../desired/pod-template.ts";
import type { KubeObject } from "../../kube/types.ts";
import { hasEditedImage } from "../drift/drift.ts";
import { hasEndedWith, nodeContainerIn, objectIn, podFactsOf, textIn } from "./read.ts";

type Live = Readonly<Record<"pods" | "statefulSets", ReadonlyMap<string, KubeObject>>>;

export const lacksTrust = (pod: KubeObject): boolean =>
  hasEndedWith(pod, DAEMON_EXITS.untrusting.number);

/**
 * The member's workload, vouched for only if a pod of that very template has asked. Another template may have an older
 * image, which does not know the flags. Its pod asks for itself, if it needs them.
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

/** Its hash. Between the pod that has refused and the next one, the StatefulSet remembers it. */
function askingTemplate(network: string, member: string, live: Live): string | undefined {
  const pod = live.pods.get(podName(network, member));
  if (pod !== undefined && pod.metadata.deletionTimestamp === undefined)
    return lacksTrust(pod) && !hasEditedImage(pod) ? podFactsOf(pod).templateHash : undefined;
  const template = objectIn(live.statefulSets.get(workloadName(network, member))?.spec, "template");
  const args = nodeContainerIn(objectIn(template, "spec"))?.["args"];
  if (!Array.isArray(args) || !args.includes(VOUCH_FLAG)) return undefined;
  return textIn(objectIn(objectIn(template, "metadata"), "annotations"), TEMPLATE_ANNOTATION);
}
