/** The image that a member is to run: its own, or the spec's, unless an upgrade has not reached the member (docs/adr/0043). */
import type { TimeCoinNetwork } from "../api/network.ts";
import type { NetworkSpec } from "../api/network-spec.ts";
import type { UpgradeStatus } from "../api/upgrade-status.ts";

/** With a digest the runtime takes that image and ignores the tag, which then is for readers. */
export const imageName = ({ repository, tag, digest }: NetworkSpec["image"]): string =>
  digest === undefined ? `${repository}:${tag}` : `${repository}:${tag}@${digest}`;

/** Who has been given which image in an upgrade at a height; undefined before the first. */
export const switchedIn = (upgrade: UpgradeStatus | undefined) =>
  upgrade?.stopHeight === undefined ? undefined : upgrade.assigned?.[0];

/** A tag that is set back ends an upgrade at once. After a switch at a height, only the plan may end it. */
const isOver = (upgrade: UpgradeStatus, wanted: string) =>
  upgrade.stable === wanted && switchedIn(upgrade) === undefined;

/** The image that `validators.members` gives this member; undefined for none. */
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

/** An image with the digest that its check pods resolved; the image itself where none is known (docs/adr/0064). */
export const pinned = ({ status: { pinnedImages = [] } }: WithStatus, image: string): string =>
  pinnedImages.find((each) => each.startsWith(`${image}@`)) ?? image;

/** What stands in the member's pod. An image of its own is never pinned, and stands there only once it is checked. */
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

/** The node's flag for `consensus.stopHeight`. It is an argument, because nobody can edit those of a pod. */
export const STOP_FLAG = "--consensus-stop-height=";

/** The height after which the member is to stop; undefined unless it waits for an upgrade at one (docs/adr/0055). */
export function stopHeightOf(
  network: Pick<TimeCoinNetwork, "spec" | "status">,
  member: string,
): number | undefined {
  const { upgrade } = network.status;
  if (upgrade === undefined || isOver(upgrade, imageName(network.spec.image))) return undefined;
  return upgrade.stable === imageOf(network, member) ? upgrade.stopHeight : undefined;
}

/** A promotion names the whole image: another repository or digest under the same tag is another image. */
export const isPromoted = ({ upgrade, image }: NetworkSpec): boolean =>
  upgrade.promoted === imageName(image) && upgrade.atHeight === undefined;
