/** The image that a member is to run: the spec's, unless an upgrade has not reached the member (docs/adr/0043). */
import type { TimeCoinNetwork } from "../api/network.ts";
import type { NetworkSpec } from "../api/network-spec.ts";

/** With a digest the runtime takes that image and ignores the tag, which then is for readers. */
export const imageName = ({ repository, tag, digest }: NetworkSpec["image"]): string =>
  digest === undefined ? `${repository}:${tag}` : `${repository}:${tag}@${digest}`;

export function imageOf(
  { spec, status: { upgrade } }: Pick<TimeCoinNetwork, "spec" | "status">,
  member: string,
): string {
  const wanted = imageName(spec.image);
  if (upgrade === undefined || upgrade.stable === wanted) return wanted;
  return upgrade.assigned?.find(({ members }) => members.includes(member))?.image ?? upgrade.stable;
}

/** The node's flag for `consensus.stopHeight`. It is an argument, because nobody can edit those of a pod. */
export const STOP_FLAG = "--consensus-stop-height=";

/** The height after which the member is to stop; undefined unless it waits for an upgrade at one (docs/adr/0055). */
export function stopHeightOf(
  network: Pick<TimeCoinNetwork, "spec" | "status">,
  member: string,
): number | undefined {
  const { stable, stopHeight } = network.status.upgrade ?? {};
  const waits = stable !== imageName(network.spec.image) && stable === imageOf(network, member);
  return waits ? stopHeight : undefined;
}

/** A promotion names the whole image: another repository or digest under the same tag is another image. */
export const isPromoted = ({ upgrade, image }: NetworkSpec): boolean =>
  upgrade.promoted === imageName(image) && upgrade.atHeight === undefined;
