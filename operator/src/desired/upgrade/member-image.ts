/**
 * The image that a member should run: its override, or else the spec's once the upgrade has reached it
 * (docs/design/rollouts.md#upgrades).
 */
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import type { UpgradeStatus } from "../../api/upgrade-status.ts";

/** With a digest, the container runtime ignores the tag, which is then only informative. */
export const imageName = ({ repository, tag, digest }: NetworkSpec["image"]): string =>
  digest === undefined ? `${repository}:${tag}` : `${repository}:${tag}@${digest}`;

/** "" if the image has none. */
export function tagIn(reference: string): string {
  const [image = ""] = reference.split("@", 1);
  const colon = image.lastIndexOf(":");
  return colon > image.lastIndexOf("/") ? image.slice(colon + 1) : "";
}

export const digestIn = (reference: string): string | undefined => reference.split("@")[1];

/** The image and members of the switch in an upgrade at a height; undefined before the switch. */
export const switchedIn = (upgrade: UpgradeStatus | undefined) =>
  upgrade?.stopHeight === undefined ? undefined : upgrade.assigned?.[0];

/** Reverting the tag ends an upgrade immediately. After a switch at a height, only the plan may end it. */
const isOver = (upgrade: UpgradeStatus, wanted: string) =>
  upgrade.stable === wanted && switchedIn(upgrade) === undefined;

/** The member's image override in `validators.members`, if any. */
export const ownImageOf = ({ validators }: NetworkSpec, member: string): string | undefined =>
  validators.members.find(({ name }) => name === member)?.image;

export function imageOf(
  { spec, status: { upgrade } }: Pick<TimeCoinNetwork, "spec" | "status">,
  member: string,
): string {
  const own = ownImageOf(spec, member);
  if (own !== undefined) return own;
  const wanted = imageName(spec.image);
  if (upgrade === undefined || isOver(upgrade, wanted)) return wanted;
  return upgrade.assigned?.find(({ members }) => members.includes(member))?.image ?? upgrade.stable;
}

type WithStatus = Pick<TimeCoinNetwork, "status">;

/**
 * The image with the digest that its check pods resolved, or unchanged if none is known
 * (docs/design/rollouts.md#digests).
 */
export const pinned = ({ status: { pinnedImages = [] } }: WithStatus, image: string): string =>
  pinnedImages.find((each) => each.startsWith(`${image}@`)) ?? image;

/** The image in the member's pod. An override is never pinned, and is used only once it has passed its check. */
export const pinnedImageOf = (
  network: Pick<TimeCoinNetwork, "spec" | "status" | "heldImages">,
  member: string,
) =>
  network.heldImages?.[member] ??
  ownImageOf(network.spec, member) ??
  pinned(network, imageOf(network, member));

/** The image of a member's pod as the spec names it: without a digest that the operator has added. */
export function unpinned(network: TimeCoinNetwork, member: string, image: string): string {
  const isPin = network.status.pinnedImages?.includes(image) === true;
  return isPin && image !== imageOf(network, member) ? image.replace(/@.*/, "") : image;
}

/** The node's flag for `consensus.stopHeight`. It is passed as an argument, because a pod's arguments are immutable. */
export const STOP_FLAG = "--consensus-stop-height=";

/**
 * The height after which the member should stop, during an upgrade at a height (docs/design/rollouts.md#at-a-height).
 */
export function stopHeightOf(
  network: Pick<TimeCoinNetwork, "spec" | "status">,
  member: string,
): number | undefined {
  const { upgrade } = network.status;
  if (upgrade === undefined || isOver(upgrade, imageName(network.spec.image))) return undefined;
  return upgrade.stable === imageOf(network, member) ? upgrade.stopHeight : undefined;
}

/** A promotion names the full image, because the same tag with another repository or digest is a different image. */
export const isPromoted = ({ upgrade, image }: NetworkSpec): boolean =>
  upgrade.promoted === imageName(image) && upgrade.atHeight === undefined;
