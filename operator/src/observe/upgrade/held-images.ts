/**
 * A validator keeps the image that it has until its own one (`validators.members[].image`) has passed the check. So no
 * workload and no pod of a task is built with an unchecked one. The record of a check is the check pod, and later the
 * StatefulSet that has the image.
 *
 * Any member also keeps its image if the one that it should have is known to lack the chain's rules. That covers the
 * changes which have no check: a reverted tag, a removed override, and `prepare: false`.
 */
import type { TimeCoinNetwork } from "../../api/network.ts";
import { type Member, podName, workloadName } from "../../desired/names.ts";
import { checkName } from "../../desired/upgrade/check-pod.ts";
import { imageOf, ownImageOf, pinned } from "../../desired/upgrade/member-image.ts";
import type { KubeObject } from "../../kube/types.ts";
import { newestOf, whyTooOld, withRulesVerdict } from "../../plan/rules/chain-rules.ts";
import { ownCheckOf } from "../../plan/upgrade/own-image.ts";
import { checkFactsOf, nodeContainerIn, objectIn, podFactsOf, textIn } from "../object-facts.ts";

type Live = Readonly<Record<"pods" | "statefulSets", ReadonlyMap<string, KubeObject>>>;

export function withHeldImages(
  network: TimeCoinNetwork,
  members: readonly Member[],
  live: Live,
): TimeCoinNetwork {
  const held = members.flatMap((member) => {
    const unchecked = network.spec.upgrade.prepare ? heldImageOf(network, member, live) : undefined;
    const image = unchecked ?? keptForRules(network, member, live);
    return image === undefined ? [] : [[member.name, image] as const];
  });
  return { ...network, heldImages: Object.fromEntries(held) };
}

/** "" if the member has neither a StatefulSet nor a pod. */
function currentImageOf({ name }: TimeCoinNetwork, member: Member, live: Live): string {
  const statefulSet = live.statefulSets.get(workloadName(name, member.name));
  const template = objectIn(objectIn(statefulSet?.spec, "template"), "spec");
  const pod = live.pods.get(podName(name, member.name));
  return textIn(nodeContainerIn(template), "image") || textIn(nodeContainerIn(pod?.spec), "image");
}

function keptForRules(network: TimeCoinNetwork, member: Member, live: Live): string | undefined {
  const wanted = imageOf(network, member.name);
  if (whyTooOld(network.status, newestOf(network.status, wanted)) === undefined) return undefined;
  const image = currentImageOf(network, member, live);
  return ["", wanted, pinned(network, wanted)].includes(image) ? undefined : image;
}

function heldImageOf(network: TimeCoinNetwork, member: Member, live: Live): string | undefined {
  const own = ownImageOf(network.spec, member.name);
  if (own === undefined) return undefined;
  const pod = live.pods.get(podName(network.name, member.name));
  const podFacts = pod && podFactsOf(pod);
  const name = checkName(network, ownCheckOf({ member, pod: podFacts }, own));
  const check = checkFactsOf(live.pods.values()).find((each) => each.name === name);
  if (check && withRulesVerdict(network.status, check).hasPassed) return undefined;
  // The first images of a network have no check.
  const { upgrade } = network.status;
  const first = upgrade === undefined ? own : pinned(network, upgrade.stable);
  const image = currentImageOf(network, member, live) || first;
  return image === own ? undefined : image;
}
