/**
 * The digests that the operator has added to images, as workloads and pods show them (docs/design/rollouts.md#digests).
 */
import type { TimeCoinNetwork } from "../../api/network.ts";
import { imageName, unpinned } from "../../desired/upgrade/member-image.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { MemberFacts } from "../../plan/facts.ts";
import { nodeContainerIn, objectIn, textIn } from "../object-facts.ts";

type Children = ReadonlyMap<string, KubeObject>;

export interface ImageHolders {
  readonly statefulSets: Children;
  readonly pods: Children;
}

/** The node's image in each workload and pod. */
export function imagesIn({ statefulSets, pods }: ImageHolders): readonly string[] {
  const templates = [...statefulSets.values()].map((each) => objectIn(each.spec, "template"));
  return [
    ...templates.map((each) => objectIn(each, "spec")),
    ...[...pods.values()].map((pod) => pod.spec),
  ].map((podSpec) => textIn(nodeContainerIn(podSpec), "image"));
}

const tagged = (image: string) => image.replace(/@.*/, "");

/**
 * If the status is lost, the pins are recovered from the workloads and pods (a suspended network has only workloads).
 * Every digest that the spec does not name is a pin, including that of an image which an upgrade is about to replace.
 */
export function withKeptPins(network: TimeCoinNetwork, live: ImageHolders): TimeCoinNetwork {
  const { spec, status } = network;
  if (status.observedAt !== undefined) return network;
  const named = [imageName(spec.image), ...spec.validators.members.map(({ image }) => image)];
  const found = imagesIn(live).filter((image) => image.includes("@") && !named.includes(image));
  // A tag has one pin: the first.
  const pinnedImages = found.filter(
    (image, i) => found.findIndex((each) => tagged(each) === tagged(image)) === i,
  );
  return found.length === 0 ? network : { ...network, status: { ...status, pinnedImages } };
}

/** The plan knows images by the names that the spec gives them. */
export function withoutPin(network: TimeCoinNetwork, subject: MemberFacts): MemberFacts {
  const { pod, member } = subject;
  if (pod === undefined) return subject;
  return { ...subject, pod: { ...pod, image: unpinned(network, member.name, pod.image) } };
}
