/** The digests that the operator has added to images, as the pods show them (docs/adr/0064). Called by gather.ts. */
import type { TimeCoinNetwork } from "../../api/network.ts";
import { imageName, unpinned } from "../../desired/member-image.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { MemberFacts } from "../../plan/facts.ts";
import { podFactsOf } from "./read.ts";

/** A network whose status is lost takes the pin of its image from its pods. Else they would all be replaced. */
export function withKeptPin(
  network: TimeCoinNetwork,
  pods: ReadonlyMap<string, KubeObject>,
): TimeCoinNetwork {
  const { spec, status } = network;
  if (status.observedAt !== undefined) return network;
  const images = [...pods.values()].map((pod) => podFactsOf(pod).image);
  const own = new Set(spec.validators.members.map(({ image }) => image));
  const pin = images.find(
    (image) => !own.has(image) && image.startsWith(`${imageName(spec.image)}@`),
  );
  return pin === undefined ? network : { ...network, status: { ...status, pinnedImages: [pin] } };
}

/** The plan knows images by the names that the spec gives them. */
export function withoutPin(network: TimeCoinNetwork, subject: MemberFacts): MemberFacts {
  const { pod, member } = subject;
  if (pod === undefined) return subject;
  return { ...subject, pod: { ...pod, image: unpinned(network, member.name, pod.image) } };
}
