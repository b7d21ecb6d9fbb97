/**
 * A digest decides what runs, whatever tag is beside it. So a digest keeps the tag with which the network first had it,
 * and a new tag beside it is ignored until it is promoted: no member restarts for it, and no status reports it.
 */
import type { TimeCoinNetwork } from "../../api/network.ts";
import { digestIn, imageName, pinned, tagIn } from "../../desired/upgrade/member-image.ts";
import { type ImageHolders, imagesIn } from "./pins.ts";

/** The network with the tag that its digest is known by. The status may be lost, so the workloads count too. */
export function withKnownTag(network: TimeCoinNetwork, live: ImageHolders): TimeCoinNetwork {
  const { spec, status } = network;
  const { tag, digest } = spec.image;
  if (digest === undefined || spec.upgrade.promoted === imageName(spec.image)) return network;
  const { stable, target, assigned = [] } = status.upgrade ?? {};
  const planned = [stable, target, ...assigned.map(({ image }) => image)].flatMap((image) =>
    image === undefined ? [] : pinned(network, image),
  );
  const overrides = new Set(spec.validators.members.map(({ image }) => image));
  const tags = [...planned, ...imagesIn(live).filter((image) => !overrides.has(image))]
    .filter((image) => digestIn(image) === digest)
    .map(tagIn)
    .filter((each) => each !== "");
  const [known] = tags;
  if (known === undefined || tags.includes(tag)) return network;
  return { ...network, spec: { ...spec, image: { ...spec.image, tag: known } }, ignoredTag: tag };
}
