/**
 * A validator keeps the image that it has until its own one (`validators.members[].image`) has passed the check. So no
 * workload and no pod of a task is built with an unchecked one. The record of a check is the check pod, and later the
 * StatefulSet that has the image.
 */
import type { TimeCoinNetwork } from "../api/network.ts";
import { checkName } from "../desired/check-pod.ts";
import { ownImageOf, pinned } from "../desired/member-image.ts";
import { type Member, podName, workloadName } from "../desired/names.ts";
import type { KubeObject } from "../kube/types.ts";
import { ownCheckOf } from "../plan/upgrade/own-image.ts";
import { checkFactsOf, nodeContainerIn, objectIn, podFactsOf, textIn } from "./object-facts.ts";

type Live = Readonly<Record<"pods" | "statefulSets", ReadonlyMap<string, KubeObject>>>;

export function withHeldImages(
  network: TimeCoinNetwork,
  members: readonly Member[],
  live: Live,
): TimeCoinNetwork {
  if (!network.spec.upgrade.prepare) return network;
  const held = members.flatMap((member) => {
    const image = heldImageOf(network, member, live);
    return image === undefined ? [] : [[member.name, image] as const];
  });
  return { ...network, heldImages: Object.fromEntries(held) };
}

function heldImageOf(network: TimeCoinNetwork, member: Member, live: Live): string | undefined {
  const own = ownImageOf(network.spec, member.name);
  if (own === undefined) return undefined;
  const pod = live.pods.get(podName(network.name, member.name));
  const podFacts = pod && podFactsOf(pod);
  const name = checkName(network, ownCheckOf({ member, pod: podFacts }, own));
  const check = checkFactsOf(live.pods.values()).find((each) => each.name === name);
  if (check?.hasPassed === true) return undefined;
  const statefulSet = live.statefulSets.get(workloadName(network.name, member.name));
  const template = objectIn(objectIn(statefulSet?.spec, "template"), "spec");
  // The first images of a network have no check.
  const { upgrade } = network.status;
  const first = upgrade === undefined ? own : pinned(network, upgrade.stable);
  const image = textIn(nodeContainerIn(template), "image") || podFacts?.image || first;
  return image === own ? undefined : image;
}
